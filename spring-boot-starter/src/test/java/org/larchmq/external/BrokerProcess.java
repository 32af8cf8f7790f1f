package org.larchmq.external;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;

/** A broker of the distribution that can be killed and restarted on the same port and data. */
final class BrokerProcess implements AutoCloseable {
    private final ProcessBuilder command;
    private final int port;
    private volatile Process process;

    BrokerProcess(String launcher, Path directory) throws IOException {
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        command = new ProcessBuilder(
                        launcher,
                        "start",
                        "--data",
                        directory.resolve("data").toString(),
                        "--port",
                        Integer.toString(port),
                        "--set",
                        "admin.port=off")
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        directory.resolve("broker.log").toFile()));
        command.environment().put("LARCHMQ_JAVA_OPTS", "-XX:TieredStopAtLevel=1");
        Runtime.getRuntime().addShutdownHook(new Thread(this::kill));
    }

    String url() {
        return "tcp://127.0.0.1:" + port;
    }

    void start() throws IOException {
        process = command.start();
    }

    void kill() {
        if (process != null) process.destroyForcibly().onExit().join(); // the launcher has replaced itself with the JVM
    }

    @Override
    public void close() {
        kill();
    }
}
