package org.larchmq.server.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.server.LarchProcess;

/** The archive is complete without a checkout. {@code .ci/checks.d/packages} also builds applications against it. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "uses tar and the shell script")
class UnpackedDistributionIT {
    /** Group 1 is the artifact, and group 2 the rest of its declaration. */
    private static final Pattern OUR_ARTIFACT = Pattern.compile(
            "(?s)<(?:dependency|parent)>\\s*<groupId>org.larchmq</groupId>\\s*<artifactId>(.*?)</artifactId>"
                    + "(.*?)</(?:dependency|parent)>");

    @TempDir
    private static Path directory;

    private static Path home;

    @BeforeAll
    static void unpack() throws Exception {
        home = Archive.unpackInto(directory);
    }

    @Test
    void everyLinkAndAnchorResolves() {
        List<Path> pages = Checkout.files(home, ".md");
        assertThat(pages).contains(home.resolve("README.md"), home.resolve("samples/README.md"));
        assertThat(pages.stream()
                        .flatMap(
                                page -> Page.read(page).brokenLinks().map(link -> home.relativize(page) + ": " + link)))
                .as("links to files that only a checkout has")
                .isEmpty();
    }

    @Test
    void theRepositoryHasEveryArtifactOfTheBomAndWhatTheyDependOn() {
        List<String> artifacts = neededBy("larchmq-bom");
        assertThat(artifacts).contains("larchmq-jms-provider", "larchmq-embedded", "larchmq-spring-boot-starter");
        assertThat(artifacts).allSatisfy(artifact -> {
            assertThat(published(artifact, artifact.startsWith("larchmq-ra-adapter") ? "rar" : "jar"))
                    .isNotEmptyFile();
            assertThat(neededBy(artifact))
                    .isNotEmpty()
                    .allSatisfy(needed -> assertThat(published(needed, "pom")).isNotEmptyFile());
        });
    }

    @Test
    void everyArtifactOfTheRepositoryHasItsSources() throws IOException {
        for (String artifact : neededBy("larchmq-bom")) {
            Path sources = published(artifact, "pom").resolveSibling(artifact + "-" + Archive.VERSION + "-sources.jar");
            try (ZipFile zip = new ZipFile(sources.toFile())) {
                assertThat(zip.stream().map(ZipEntry::getName)).as(artifact).anyMatch(name -> name.endsWith(".java"));
            }
        }
    }

    @Test
    void everyFileOfTheRepositoryHasItsChecksum() throws IOException {
        try (Stream<Path> files = Files.walk(home.resolve("repository"))) {
            assertThat(files.filter(file ->
                            Files.isRegularFile(file) && !file.toString().endsWith(".sha1")))
                    .isNotEmpty()
                    .allSatisfy(file -> {
                        byte[] digest = MessageDigest.getInstance("SHA-1").digest(Files.readAllBytes(file));
                        assertThat(Files.readString(Path.of(file + ".sha1")).strip())
                                .isEqualTo(HexFormat.of().formatHex(digest));
                    });
        }
    }

    @Test
    void theBrokersJarsHaveNoRigsAndNoChecker() throws IOException {
        List<Path> jars = Checkout.files(home.resolve("lib"), ".jar");
        assertThat(jars).isNotEmpty();
        for (Path jar : jars) {
            try (ZipFile zip = new ZipFile(jar.toFile())) {
                assertThat(zip.stream().map(ZipEntry::getName))
                        .as("%s", jar)
                        .noneMatch(
                                name -> name.startsWith("org/larchmq/bench") || name.startsWith("org/larchmq/checker"));
            }
        }
    }

    @Test
    @Tag("slow")
    void theHelpListsTheLoadGeneratorButNotTheRigs() throws Exception {
        assertThat(output("--help"))
                .anyMatch(line -> line.startsWith("  perf "))
                .noneMatch(line -> line.startsWith("  rig"));
    }

    @Test
    @Tag("slow")
    void theRigsHaveTheirOwnHelpAndNeedTheTools() throws Exception {
        assertThat(output("rig", "--help")).first().asString().startsWith("Usage: larchmq rig [");
        Path aside = Files.move(home.resolve("tools"), directory.resolve("tools"));
        try (LarchProcess perf = larchmq("perf", "--rate", "1", "--help")) {
            assertThat(perf.awaitExit()).isEqualTo(1);
            perf.awaitError("'perf' needs the jars in tools/");
        } finally {
            Files.move(aside, home.resolve("tools"));
        }
    }

    @Test
    @Tag("slow")
    void theLoadGeneratorRuns() throws Exception {
        try (LarchProcess broker = larchmq("start", "--data", "data", "--port", "0")) {
            String url = "tcp://127.0.0.1:" + broker.awaitReady();
            assertThat(output("perf", "--url", url, "--rate", "100", "--warm-up", "0s", "--duration", "1s"))
                    .anyMatch(line -> line.contains("latency"));
        }
    }

    private static Path published(String artifact, String type) {
        String file = artifact + "-" + Archive.VERSION + "." + type;
        return home.resolve(Path.of("repository/org/larchmq", artifact, Archive.VERSION, file));
    }

    /** The parent, and the LarchMQ dependencies outside tests. */
    private static List<String> neededBy(String artifact) {
        return OUR_ARTIFACT
                .matcher(Checkout.read(published(artifact, "pom")))
                .results()
                .filter(match -> !match.group(2).contains("<scope>test</scope>"))
                .map(match -> match.group(1))
                .toList();
    }

    private static List<String> output(String... arguments) throws Exception {
        try (LarchProcess command = larchmq(arguments)) {
            List<String> lines = new ArrayList<>();
            for (String line = command.nextLine(); !line.equals("(end of output)"); line = command.nextLine()) {
                lines.add(line);
            }
            assertThat(command.awaitExit()).as("%s%s", lines, command.errors()).isZero();
            return lines;
        }
    }

    private static LarchProcess larchmq(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(arguments));
        command.add(0, home.resolve("bin/larchmq").toString());
        return LarchProcess.start(directory, new ProcessBuilder(command).directory(directory.toFile()));
    }
}
