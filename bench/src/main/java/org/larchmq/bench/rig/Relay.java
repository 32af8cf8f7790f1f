package org.larchmq.bench.rig;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;

/** Passes one connection on to a broker. When it is closed, the broker sees what it sees of a killed client. Any thread. */
final class Relay implements AutoCloseable {
    private final Socket broker;
    private final ServerSocket entrance;

    /** @throws IOException when the broker cannot be reached */
    Relay(int brokerPort) throws IOException {
        InetAddress loopback = InetAddress.getByName("127.0.0.1");
        broker = new Socket(loopback, brokerPort);
        entrance = new ServerSocket(0, 1, loopback);
        start(this::accept);
    }

    String url() {
        return "tcp://127.0.0.1:" + entrance.getLocalPort();
    }

    private void accept() {
        try (Socket client = entrance.accept()) {
            start(() -> copy(client, broker));
            copy(broker, client);
        } catch (IOException e) {
            close();
        }
    }

    private void copy(Socket from, Socket to) {
        try {
            to.setTcpNoDelay(true);
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException e) {
            close();
        }
    }

    private static void start(Runnable work) {
        Thread thread = new Thread(work, "relay");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() {
        try (entrance) {
            broker.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
