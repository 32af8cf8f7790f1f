package org.larchmq.cluster.group;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLSocket;
import org.larchmq.cluster.link.MutualTls;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts only connections that have shown a member's certificate. Each handshake has a thread of its own: on the one accepting
 * thread of JGroups, a stranger who sends a byte now and then would keep all members out. Safe from any thread.
 */
final class TlsListener extends ServerSocket {
    private static final Logger LOG = LoggerFactory.getLogger(Group.class);
    private static final int MOST_WAITING = 32, SILENCE_MILLIS = 30_000;
    /** Between two connections: bounds the work for strangers, and gives a handshake time before it is displaced. */
    private static final long PAUSE_NANOS = 25_000_000;

    private final MutualTls tls;
    private final ThreadFactory threads = new DefaultThreadFactory("larchmq-group-tls", true);
    private final Object lock = new Object(); // guards the fields below
    private final Deque<Socket> strangers = new ArrayDeque<>(); // the oldest first
    private final Deque<Admitted> members = new ArrayDeque<>();
    private boolean isStarted;

    /** @param plain what to close when JGroups never takes the connection, since that does not block */
    private record Admitted(Socket plain, Socket encrypted) {}

    TlsListener(MutualTls tls) throws IOException {
        this.tls = tls;
    }

    @Override
    public Socket accept() throws IOException {
        synchronized (lock) {
            if (!isStarted) threads.newThread(this::takeConnections).start();
            isStarted = true;
            try {
                while (members.isEmpty() && !isClosed()) lock.wait();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("the wait for a connection was interrupted");
            }
            if (isClosed()) throw new SocketException("the port is closed");
            return members.remove().encrypted();
        }
    }

    private void takeConnections() {
        while (!isClosed()) {
            try {
                begin(super.accept());
            } catch (IOException e) {
                LOG.debug("JGroups has not accepted a connection", e);
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    private void begin(Socket plain) {
        synchronized (lock) {
            if (isClosed()) {
                drop(plain);
                return;
            }
            if (strangers.size() >= MOST_WAITING) drop(strangers.remove());
            strangers.add(plain);
        }
        threads.newThread(() -> shakeHands(plain)).start();
    }

    private void shakeHands(Socket plain) {
        Socket shaken = null;
        try {
            plain.setSoTimeout(SILENCE_MILLIS);
            SSLSocket encrypted = (SSLSocket) tls.context().getSocketFactory().createSocket(plain, null, true);
            encrypted.setSSLParameters(MutualTls.parameters());
            encrypted.startHandshake();
            plain.setSoTimeout(0);
            shaken = encrypted;
        } catch (IOException e) {
            LOG.debug("The handshake of JGroups with {} has failed", plain.getRemoteSocketAddress(), e);
        } finally {
            end(plain, shaken);
        }
    }

    /** @param encrypted null when the handshake has failed */
    private void end(Socket plain, Socket encrypted) {
        synchronized (lock) {
            boolean isAwaited = strangers.remove(plain) && members.size() < MOST_WAITING;
            if (isAwaited && encrypted != null) members.add(new Admitted(plain, encrypted));
            else drop(plain);
            lock.notifyAll();
        }
    }

    /** Also ends the handshakes that are under way, and with them their threads. */
    @Override
    public void close() throws IOException {
        super.close();
        synchronized (lock) {
            while (!strangers.isEmpty()) drop(strangers.remove());
            while (!members.isEmpty()) drop(members.remove().plain());
            lock.notifyAll();
        }
    }

    private static void drop(Socket plain) {
        try {
            plain.close();
        } catch (IOException e) {
            LOG.debug("A connection of JGroups could not be closed", e);
        }
    }
}
