package org.larchmq.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Records a class data sharing archive, which makes the JVMs of {@link LarchProcess} start faster. Recording takes some
 * seconds, so only test classes that start many JVMs ask for it. All forks of a build share the file.
 *
 * <p>The JVM archives classes from jars only. The file's name depends on those jars, so an archive is never stale.
 */
public final class ClassDataArchive implements BeforeAllCallback {
    private static final List<String> JARS =
            LarchProcess.CLASS_PATH.stream().filter(LarchProcess::isJar).toList();
    private static final Path DIRECTORY = Path.of("target/class-data").toAbsolutePath();
    private static final Path ARCHIVE = DIRECTORY.resolve(fingerprint() + ".jsa");

    /** Returns the JVM options that select the archive; none if it has not been recorded. */
    static List<String> options() {
        return Files.exists(ARCHIVE) ? List.of("-XX:SharedArchiveFile=" + ARCHIVE, "-Xlog:cds*=off") : List.of();
    }

    @Override
    public void beforeAll(ExtensionContext context) throws Exception {
        Files.createDirectories(DIRECTORY);
        try (FileChannel channel = FileChannel.open(DIRECTORY.resolve("lock"), CREATE, WRITE);
                FileLock lock = channel.lock()) {
            if (Files.exists(ARCHIVE)) return;
            for (File outdated : DIRECTORY.toFile().listFiles((parent, name) -> name.endsWith(".jsa"))) {
                outdated.delete();
            }
            Path scratch = Files.createTempDirectory(DIRECTORY, "recording");
            dump(listClassesOfABroker(scratch), scratch);
        }
    }

    private static Path listClassesOfABroker(Path scratch) throws Exception {
        Path classes = scratch.resolve("classes.list");
        String data = "--data=" + scratch.resolve("data");
        try (LarchProcess broker = LarchProcess.mainWithOptions(
                scratch,
                List.of("-XX:DumpLoadedClassList=" + classes),
                "start",
                "--cluster=test",
                "--bootstrap",
                "--port=0",
                "--set=store.segmentSize=8MiB",
                "--set=store.reserved=1MiB",
                data)) {
            broker.awaitReady();
            broker.awaitError("This broker is the leader");
            assertThat(AdministeredBroker.run("send", "orders", "x", data).err())
                    .isEmpty();
            assertThat(AdministeredBroker.run("stop", "--force", data).err()).isEmpty();
        }
        return classes;
    }

    private static void dump(Path classes, Path scratch) throws Exception {
        Path incomplete = scratch.resolve("incomplete.jsa");
        ProcessBuilder builder = new ProcessBuilder(
                LarchProcess.JAVA,
                "-Xshare:dump",
                "-XX:+UseSerialGC",
                "-XX:SharedClassListFile=" + classes,
                "-XX:SharedArchiveFile=" + incomplete,
                "-cp",
                String.join(File.pathSeparator, JARS));
        try (LarchProcess dump = LarchProcess.start(scratch, builder)) {
            assertThat(dump.awaitExit()).as(dump::errors).isZero();
        }
        Files.move(incomplete, ARCHIVE, StandardCopyOption.ATOMIC_MOVE);
    }

    private static UUID fingerprint() {
        String jars = JARS.stream()
                .map(jar -> jar + " " + new File(jar).lastModified())
                .collect(Collectors.joining("\n"));
        return UUID.nameUUIDFromBytes((Runtime.version() + jars).getBytes(UTF_8));
    }
}
