package org.larchmq.servers.process;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.larchmq.wire.FrameType;

/**
 * Stands between the application server and the broker, and stops a connection at a {@link Moment}, so that a test can
 * kill the server there. Safe from any thread.
 */
public final class FrameGate implements AutoCloseable {
    private static final int HEADER_BYTES = 4;

    private final List<ServerSocket> listeners = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicInteger connections = new AtomicInteger();
    private final AtomicReference<Trap> trap = new AtomicReference<>();

    /** When the broker has prepared a branch. */
    public enum Moment {
        /** The server does not know it yet: it has not decided, and its recovery rolls back. */
        PREPARED(FrameType.XA_PREPARE),
        /** The server has decided to commit, and the broker does not know it: its recovery commits. */
        DECIDED(FrameType.XA_COMMIT);

        private final FrameType request;

        Moment(FrameType request) {
            this.request = request;
        }
    }

    /** Stops the connection that brings the last of these requests. */
    private record Trap(Moment moment, AtomicInteger requestsLeft, CountDownLatch stopped) {
        boolean stopsAt(FrameType request) {
            return request == moment.request && requestsLeft.decrementAndGet() == 0;
        }
    }

    /** Opens a port that leads to a broker, and returns it. */
    int open(int brokerPort) throws IOException {
        ServerSocket listener = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());
        listeners.add(listener);
        threads.execute(() -> accept(listener, brokerPort));
        return listener.getLocalPort();
    }

    /** Returns how many connections the server has to the broker. */
    public int connections() {
        return connections.get();
    }

    /**
     * Stops the next connection that gets there: the server waits for an answer that does not come.
     *
     * @param branch which branch counts, from 1
     * @return what tells that the moment is there; the broker may still be working on the request
     */
    public CountDownLatch stopAt(Moment moment, int branch) {
        CountDownLatch stopped = new CountDownLatch(1);
        trap.set(new Trap(moment, new AtomicInteger(branch), stopped));
        return stopped;
    }

    private void accept(ServerSocket listener, int brokerPort) {
        while (!listener.isClosed()) {
            try {
                Socket client = listener.accept();
                connect(client, brokerPort);
            } catch (IOException e) {
                // closed, or there is no broker now
            }
        }
    }

    private void connect(Socket client, int brokerPort) throws IOException {
        try {
            Socket broker = new Socket(InetAddress.getLoopbackAddress(), brokerPort);
            client.setTcpNoDelay(true);
            broker.setTcpNoDelay(true);
            connections.incrementAndGet();
            AtomicBoolean isStopped = new AtomicBoolean();
            threads.execute(() -> {
                pass(client, broker, (from, to) -> passRequests(from, to, isStopped));
                connections.decrementAndGet();
            });
            threads.execute(() -> pass(broker, client, (from, to) -> passAnswers(from, to, isStopped)));
        } catch (IOException e) {
            client.close();
            throw e;
        }
    }

    /** Passes bytes on until one side closes. */
    private interface Passing {
        void run(InputStream from, OutputStream to) throws IOException;
    }

    private static void pass(Socket from, Socket to, Passing passing) {
        try (from;
                to) {
            passing.run(from.getInputStream(), to.getOutputStream());
        } catch (IOException e) {
            // one of them is gone
        }
    }

    private void passRequests(InputStream from, OutputStream to, AtomicBoolean isStopped) throws IOException {
        DataInputStream in = new DataInputStream(from);
        while (true) {
            int length = in.readInt();
            byte[] frame = new byte[HEADER_BYTES + length];
            ByteBuffer.wrap(frame).putInt(length);
            in.readFully(frame, HEADER_BYTES, length);
            Trap set = trap.get();
            if (set == null || !set.stopsAt(FrameType.of(frame[HEADER_BYTES]))) {
                to.write(frame);
                continue;
            }
            isStopped.set(true);
            if (set.moment == Moment.PREPARED) to.write(frame);
            set.stopped.countDown();
            from.transferTo(OutputStream.nullOutputStream()); // until the server is dead
            return;
        }
    }

    private static void passAnswers(InputStream from, OutputStream to, AtomicBoolean isStopped) throws IOException {
        byte[] some = new byte[8192];
        for (int length = from.read(some); length >= 0; length = from.read(some)) {
            if (!isStopped.get()) to.write(some, 0, length);
        }
    }

    @Override
    public void close() {
        try {
            for (ServerSocket listener : listeners) listener.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        threads.shutdownNow();
        try {
            threads.awaitTermination(1, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
