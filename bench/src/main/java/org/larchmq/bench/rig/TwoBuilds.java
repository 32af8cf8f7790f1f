package org.larchmq.bench.rig;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;

/**
 * Two distributions that differ by one type of entry, as two releases would. Each is a copy of the one under test in which one
 * class is compiled anew from its source, with one line changed. The type is DELAY_CANCELLED, since a client can cause it at will.
 *
 * @param before cannot read that type, and has the current feature level. It still has the code that writes it, so nobody may ask for that
 * @param after  has that type at the next feature level
 */
record TwoBuilds(Path before, Path after) {
    private static final String JOURNAL = "org/larchmq/broker/journal";
    private static final Path SOURCES = Path.of("broker-core/src/main/java", JOURNAL);
    private static final Path JAVAC = Path.of(System.getProperty("java.home"), "bin", "javac");

    static void checkMachine() {
        if (!Files.isExecutable(JAVAC)) throw new RigSkipped("UPGRADE needs " + JAVAC + "; run the rig with a JDK");
        if (!Files.isDirectory(SOURCES))
            throw new RigSkipped("UPGRADE needs the broker's sources; run the rig at the root of a checkout");
    }

    static TwoBuilds of(Path home, Path work) throws IOException, InterruptedException {
        var builds = new TwoBuilds(work.resolve("build-before"), work.resolve("build-after"));
        build(home, builds.before, "EntryKinds", "ALL.sort(", "ALL.remove(ScheduleEntry.DELAY_CANCELLED); ALL.sort(");
        build(
                home,
                builds.after,
                "EntryKind",
                "decoder, 1);",
                "decoder, name.equals(\"DELAY_CANCELLED\") ? FeatureLevel.LATEST + 1 : 1);");
        return builds;
    }

    private static void build(Path home, Path copy, String className, String text, String replacement)
            throws IOException, InterruptedException {
        String source = Files.readString(SOURCES.resolve(className + ".java"));
        if (!source.contains(text))
            throw new RigException(className + ".java no longer contains '" + text + "'. Adapt TwoBuilds to it");
        Shell.mustRun("cp", "-RL", home.toString(), copy.toString());
        Path lib = copy.resolve("lib");
        for (Path archive : list(lib, "*.jsa*")) Files.delete(archive); // they have the classes as they were
        Path changed = Files.writeString(copy.resolve(className + ".java"), source.replace(text, replacement));
        Path classes = copy.resolve("classes");
        List<String> jars = list(lib, "*.jar").stream().map(Path::toString).toList();
        Shell.mustRun(
                JAVAC.toString(),
                "-proc:none",
                "-encoding",
                "UTF-8",
                "-cp",
                String.join(":", jars),
                "-d",
                classes.toString(),
                changed.toString());
        try (FileSystem jar =
                FileSystems.newFileSystem(list(lib, "larchmq-broker-core-*.jar").get(0))) {
            for (Path compiled : list(classes.resolve(JOURNAL), "*.class")) {
                Path target = jar.getPath(JOURNAL, compiled.getFileName().toString());
                Files.copy(compiled, target, StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    private static List<Path> list(Path directory, String glob) throws IOException {
        List<Path> files = new ArrayList<>();
        try (DirectoryStream<Path> found = Files.newDirectoryStream(directory, glob)) {
            found.forEach(files::add);
        }
        return files;
    }
}
