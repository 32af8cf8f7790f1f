package org.larchmq.jms;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.larchmq.wire.FrameType;

/** A wire between client and broker that can be cut, or lose what goes one way, or spoil it, at any moment. */
final class CutWire implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();

    /** Sockets that were open when the wire stopped losing: nothing passes them until they are cut. */
    private final Set<Socket> dead = ConcurrentHashMap.newKeySet();

    private final CountDownLatch requestLost = new CountDownLatch(1);
    private volatile int brokerPort;
    private volatile boolean losesRequests;
    private volatile boolean losesAnswers;
    private volatile boolean refuses;
    private volatile CountDownLatch refused = new CountDownLatch(1);
    private volatile byte[] marker;
    private volatile String unanswered;
    private volatile int spoiledBefore;
    private volatile Tap tap;

    /** Sees each request frame, from its type on, before the broker does. */
    interface Tap {
        /** Returns what to run before the connection's next REPLY is passed on; null for nothing. */
        Runnable request(ByteBuffer frame);
    }

    CutWire(int brokerPort) throws IOException {
        this.brokerPort = brokerPort;
        start(this::accept);
    }

    int port() {
        return listener.getLocalPort();
    }

    /** New connections reach another broker: two behind one name. */
    void redirect(int toBrokerPort) {
        brokerPort = toBrokerPort;
    }

    /** From now on what the broker says does not arrive. */
    void loseAnswers() {
        losesAnswers = true;
    }

    /** What the broker says does not arrive, from the moment in which a client says this text. */
    void loseAnswersAfter(String text) {
        unanswered = text;
    }

    private void watchForUnanswered(byte[] bytes, int count) {
        String text = unanswered;
        if (text != null && new String(bytes, 0, count, StandardCharsets.ISO_8859_1).contains(text)) loseAnswers();
    }

    /** From now on what clients say does not arrive. */
    void loseRequests() {
        losesRequests = true;
    }

    /** Waits until something that a client said has been lost. */
    void awaitLostRequest() throws InterruptedException {
        if (!requestLost.await(30, TimeUnit.SECONDS)) throw new AssertionError("no request was lost");
    }

    /** From now on the byte so far before this text arrives as 127, wherever clients say it. */
    void spoil(String text, int before) {
        spoiledBefore = before;
        marker = text.getBytes(StandardCharsets.UTF_8);
    }

    private void spoil(byte[] bytes, int count) {
        byte[] wanted = marker;
        if (wanted == null) return;
        for (int at = spoiledBefore; at <= count - wanted.length; at++) {
            if (Arrays.equals(bytes, at, at + wanted.length, wanted, 0, wanted.length)) bytes[at - spoiledBefore] = 127;
        }
    }

    /** New connections are refused. */
    void refuse() {
        refused = new CountDownLatch(1);
        refuses = true;
    }

    /** A client has been refused, so it knows that it has lost its connection. */
    void awaitRefused() throws InterruptedException {
        if (!refused.await(30, TimeUnit.SECONDS)) throw new AssertionError("nobody was refused");
    }

    /** New connections are taken, and lose nothing. Open ones that were losing pass nothing any more. */
    void heal() {
        if (losesRequests || losesAnswers) dead.addAll(sockets);
        losesRequests = false;
        losesAnswers = false;
        refuses = false;
    }

    /** Every connection is lost. */
    void cut() throws IOException {
        List<Socket> open = List.copyOf(sockets); // a client may connect again before the last one is closed
        open.forEach(sockets::remove);
        for (Socket socket : open) socket.close();
    }

    private void accept() {
        try {
            while (true) {
                Socket client = listener.accept();
                if (refuses) {
                    client.close();
                    refused.countDown();
                    continue;
                }
                connect(client);
            }
        } catch (IOException e) {
            // closed
        }
    }

    private void connect(Socket client) throws IOException {
        try {
            Socket broker = new Socket(InetAddress.getLoopbackAddress(), brokerPort);
            client.setTcpNoDelay(true);
            broker.setTcpNoDelay(true);
            sockets.add(client);
            sockets.add(broker);
            if (tap == null) {
                start(() -> pump(client, broker, true));
                start(() -> pump(broker, client, false));
            } else {
                AtomicReference<Runnable> beforeReply = new AtomicReference<>();
                start(() -> pumpFrames(client, broker, frame -> beforeReply.compareAndSet(null, tap.request(frame))));
                start(() -> pumpFrames(broker, client, frame -> {
                    if (frame.get(0) == FrameType.REPLY.code() && beforeReply.get() != null)
                        beforeReply.getAndSet(null).run();
                }));
            }
        } catch (IOException e) {
            client.close(); // no broker there
        }
    }

    /** Passes whole frames on new connections, which can then only be cut. */
    void tap(Tap next) {
        tap = next;
    }

    private static void pumpFrames(Socket from, Socket to, Consumer<ByteBuffer> before) {
        try (from;
                to;
                DataInputStream in = new DataInputStream(from.getInputStream())) {
            while (true) {
                byte[] frame = new byte[in.readInt()];
                in.readFully(frame);
                before.accept(ByteBuffer.wrap(frame));
                to.getOutputStream()
                        .write(ByteBuffer.allocate(Integer.BYTES + frame.length)
                                .putInt(frame.length)
                                .put(frame)
                                .array());
            }
        } catch (IOException e) {
            // cut
        }
    }

    private void pump(Socket from, Socket to, boolean requests) {
        byte[] bytes = new byte[8192];
        try (from;
                to;
                InputStream in = from.getInputStream();
                OutputStream out = to.getOutputStream()) {
            int count;
            while ((count = in.read(bytes)) >= 0) {
                if ((requests ? losesRequests : losesAnswers) || dead.contains(from)) {
                    if (requests) requestLost.countDown();
                    continue;
                }
                if (requests) spoil(bytes, count);
                if (requests) watchForUnanswered(bytes, count);
                out.write(bytes, 0, count);
            }
        } catch (IOException e) {
            // cut
        }
    }

    private static void start(Runnable work) {
        Thread thread = new Thread(work, "cut-wire");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        listener.close();
        cut();
    }
}
