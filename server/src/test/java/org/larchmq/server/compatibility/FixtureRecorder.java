package org.larchmq.server.compatibility;

import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Records a data directory with the release on the class path, and what that same release reads from it. See
 * {@code src/test/releases/README.md}.
 */
final class FixtureRecorder {
    private final Path data = Files.createTempDirectory("larchmq-fixture");
    private final boolean isMember;
    private Process broker;

    private FixtureRecorder(boolean isMember) throws IOException {
        this.isMember = isMember;
    }

    /** Takes the output directory, and one of clean, killed and member. */
    public static void main(String[] arguments) throws Exception {
        String kind = arguments[1];
        FixtureRecorder recorder = new FixtureRecorder(kind.equals("member"));
        try {
            recorder.fill();
            recorder.stop(kind.equals("clean"));
            recorder.zip(Path.of(arguments[0], kind + ".zip"));
            FixtureClient client = recorder.start("1h");
            Thread.sleep(FixtureClient.SHORT_DELAY.toMillis());
            Files.writeString(Path.of(arguments[0], kind + ".txt"), client.drain());
        } finally {
            if (recorder.broker != null) recorder.stop(false);
        }
    }

    private void fill() throws Exception {
        run("user", "add", FixtureClient.USER);
        FixtureClient client = start("100ms");
        client.writeBacklog("old");
        for (int round = 0; Files.exists(data.resolve("commitlog/00000000000000000000.log")); round++) {
            if (round == 50) throw new IllegalStateException("the broker does not delete its first segment");
            client.churn();
            Thread.sleep(200);
        }
        client.consumeSome("old");
        client.writeBranches();
        client.writeDelayed("late", Duration.ofSeconds(1));
        client.writeNonPersistent("old");
        for (int i = 0; i < 3; i++) client.churn(); // puts the branches into a segment head
        stop(true);

        client = start("1h"); // leaves the rest after the last checkpoint
        client.writeBacklog("new");
        client.consumeSome("new");
        client.writeNonPersistent("new");
        if (hasAdministration()) {
            run("transactions", "rollback", "1:03:01", "--yes");
            run("transactions", "commit", "1:04:01", "--yes");
            run("destination", "set", "orders", "limit.messages", "5000");
        } else {
            run("transactions", "rollback", "1:03:01");
            run("transactions", "commit", "1:04:01");
        }
        client.beginTransaction();
        client.writeDelayed("later", FixtureClient.SHORT_DELAY);
    }

    private static boolean hasAdministration() {
        return FixtureRecorder.class.getResource("/org/larchmq/server/operation/Operations.class") != null;
    }

    private FixtureClient start(String checkpointInterval) throws IOException {
        List<String> words = new ArrayList<>(List.of(
                "start",
                "--port=0",
                "--set=store.segmentSize=1MiB",
                "--set=redelivery.maxDeliveries=3",
                "--set=store.checkpointInterval=" + checkpointInterval));
        if (isMember) words.addAll(List.of("--cluster=test", "--set=cluster.replicas=1"));
        if (isMember && broker == null) words.add("--bootstrap");
        broker = launch(words);
        String ready = broker.inputReader().readLine();
        return new FixtureClient(Integer.parseInt(ready.substring(ready.lastIndexOf(':') + 1)));
    }

    private void stop(boolean gracefully) throws InterruptedException {
        if (gracefully) broker.toHandle().destroy();
        else broker.destroyForcibly();
        broker.waitFor();
    }

    private void run(String... words) throws IOException, InterruptedException {
        Process command = launch(List.of(words));
        try (Writer password = command.outputWriter()) {
            password.write(FixtureClient.USER + "\n");
        }
        if (command.waitFor() != 0) throw new IOException(List.of(words) + " failed");
    }

    private Process launch(List<String> words) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                "java",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                "org.larchmq.server.Main"));
        command.addAll(words);
        command.add("--data=" + data);
        return new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    /** Leaves out the files that describe the process and its machine. */
    private void zip(Path target) throws IOException {
        try (var zip = new ZipOutputStream(Files.newOutputStream(target));
                Stream<Path> files = Files.walk(data)) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                String name = data.relativize(file).toString();
                if (!name.matches("(commitlog|queues|catalog|cluster)/.*|format|stopped|id|users.yaml")) continue;
                zip.putNextEntry(new ZipEntry(name));
                Files.copy(file, zip);
            }
        }
    }
}
