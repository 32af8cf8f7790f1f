package org.larchmq.server.trial;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;

/**
 * Records which classes a start needs in an archive of the JVM (class data sharing), from which later starts take them.
 * The archive fits one build of Java, these jars and this place of the distribution; {@code bin/larchmq} names it to the
 * JVM, which does without when it does not fit.
 */
public final class ClassArchive {
    private static final int ORDERS = 20;
    private static final String JAVA_OPTIONS = "LARCHMQ_JAVA_OPTS";
    private static final String RECORDED = "classes.jsa";
    private static final String CLASS_LIST = "classes.list";
    /** Ends the name of a second archive, for the commands that ask a broker. */
    private static final String OF_COMMANDS = ".commands";

    private ClassArchive() {}

    /**
     * Makes the archive, in place of an earlier one. Takes some seconds, in which a broker runs in a temporary directory.
     *
     * @param home    the distribution
     * @param archive the file that {@code bin/larchmq} looks for
     * @throws TrialException when the broker does not do what it should, or the file cannot be written
     */
    public static void make(Path home, Path archive) throws InterruptedException {
        delete(archive); // a JVM that uses an archive cannot record another one
        Path ofCommands = Path.of(archive + OF_COMMANDS);
        delete(ofCommands);
        try (Sandbox sandbox = new Sandbox(home, "classes")) {
            String options = System.getenv().getOrDefault(JAVA_OPTIONS, "") + " -XX:ArchiveClassesAtExit=" + RECORDED;
            ChildProcess recorded = sandbox.startBroker(Map.of(JAVA_OPTIONS, options));
            String url = Sandbox.awaitReady(recorded);
            sandbox.sample("SendOrders", url, ORDERS);
            sandbox.sample("ReceiveOrders", url, ORDERS);
            sandbox.command("overview", Map.of("JDK_JAVA_OPTIONS", "-XX:DumpLoadedClassList=" + CLASS_LIST));
            recorded.stop(Sandbox.PATIENCE_SECONDS);
            // Java 17 leaves picocli's old class files out of an archive that is recorded at an exit
            sandbox.java(
                            "the recording of classes",
                            List.of(
                                    "-Xshare:dump",
                                    "-Xlog:disable",
                                    "-XX:SharedClassListFile=" + CLASS_LIST,
                                    "-XX:SharedArchiveFile=" + RECORDED + OF_COMMANDS,
                                    "--enable-native-access=ALL-UNNAMED",
                                    "-cp",
                                    home.resolve("lib") + "/*"))
                    .awaitSuccess(Sandbox.PATIENCE_SECONDS);
            keep(sandbox.directory().resolve(RECORDED), archive);
            keep(sandbox.directory().resolve(RECORDED + OF_COMMANDS), ofCommands);
        }
    }

    private static void delete(Path archive) {
        try {
            Files.deleteIfExists(archive);
        } catch (IOException e) {
            throw cannotWrite(archive, e);
        }
    }

    /** A start at the same time sees no archive or the whole one. */
    private static void keep(Path recorded, Path archive) {
        if (!Files.exists(recorded)) {
            throw new TrialException("this version of Java has recorded no classes; starts work as before");
        }
        Path incomplete = archive.resolveSibling(archive.getFileName() + ".incomplete");
        try {
            Files.copy(recorded, incomplete, StandardCopyOption.REPLACE_EXISTING);
            Files.move(incomplete, archive, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw cannotWrite(archive, e);
        }
    }

    private static TrialException cannotWrite(Path archive, IOException cause) {
        return new TrialException(
                archive + " cannot be written: " + cause.getMessage()
                        + ". Remedy: run this command as the owner of the distribution",
                cause);
    }
}
