package org.larchmq.peerbench;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The processes and data directory of one target. Closing kills the former and deletes the latter. */
@NullMarked
final class BrokerProcesses implements AutoCloseable {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(3);

    private final Target target;
    private final Path directory;
    private final Path log;
    private final List<Process> processes = new ArrayList<>();

    BrokerProcesses(Target target, Path log) throws IOException {
        this.target = target;
        this.directory = Files.createDirectories(Path.of(target.get("work")));
        this.log = log;
    }

    void start() throws IOException, InterruptedException {
        for (int port : target.ports()) requireFree(port);
        target.writeTemplates(directory);
        if (target.has("prepare")) {
            Processes.run(List.of("bash", "-c", target.get("prepare")), directory, log, START_TIMEOUT);
        }
        for (int i = 1; target.has("start." + i); i++) {
            Process process =
                    Processes.start(List.of("bash", "-c", "exec " + target.get("start." + i)), directory, log);
            processes.add(process);
            awaitReady(process, target.get("ready." + i));
        }
    }

    List<Long> pids() {
        return processes.stream().map(Process::pid).toList();
    }

    @Override
    public void close() throws IOException, InterruptedException {
        for (Process process : processes) Processes.kill(process);
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) Files.delete(file);
        }
    }

    /** Otherwise the load would go to whatever already listens there. */
    private static void requireFree(int port) throws IOException {
        try {
            new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
        } catch (IOException e) {
            throw new IOException("port " + port + " is in use; change it in the target's properties", e);
        }
    }

    private void awaitReady(Process process, String check) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        while (!isReady(check)) {
            if (process.waitFor(200, TimeUnit.MILLISECONDS)
                    || System.nanoTime() - startNanos > START_TIMEOUT.toNanos()) {
                throw new IOException("the broker did not start; see " + log);
            }
        }
    }

    private boolean isReady(String check) throws IOException {
        String argument = check.substring(check.indexOf(':') + 1);
        if (check.startsWith("log:"))
            return Pattern.compile(argument).matcher(Files.readString(log)).find();
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), Integer.parseInt(argument))) {
            return socket.isConnected();
        } catch (ConnectException notListeningYet) {
            return false;
        }
    }
}
