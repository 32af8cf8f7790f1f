package shop;

import java.nio.file.Files;
import java.nio.file.Path;
import org.larchmq.embedded.EmbeddedLarchMQ;

/** Passes a message through an embedded broker, and prints whether the JVM has loaded Netty's native transport. */
public final class Embedded {
    public static void main(String[] arguments) throws Exception {
        Path data = Files.createTempDirectory(Path.of("."), "embedded");
        try (EmbeddedLarchMQ broker = EmbeddedLarchMQ.builder().directory(data).user("shop", "secret").start()) {
            RoundTrip.main(new String[] {"tcp://127.0.0.1:" + broker.port(), "shop", "secret"});
        }
        boolean loaded = Files.readString(Path.of("/proc/self/maps")).contains("netty_transport_native_epoll");
        System.out.println("epoll loaded: " + loaded);
    }
}
