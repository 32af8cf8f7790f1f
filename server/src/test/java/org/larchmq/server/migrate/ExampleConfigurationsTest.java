package org.larchmq.server.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.larchmq.server.AdministeredBroker;
import org.larchmq.server.Golden;
import org.larchmq.server.security.PrivateFile;

@Tag("slow")
class ExampleConfigurationsTest {
    private static final Path EXAMPLES = Path.of("src/test/migrate");

    @TempDir
    Path output;

    static List<Path> examples() throws IOException {
        try (Stream<Path> files = Files.walk(EXAMPLES)) {
            return files.filter(file -> file.endsWith("broker.xml") || file.endsWith("activemq.xml"))
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("examples")
    void translatesIntoFilesThatTheBrokerAccepts(Path file) throws IOException {
        var ran = AdministeredBroker.run("migrate", file.toString(), "--out", output.toString());

        List<String> problems =
                ran.out().lines().filter(line -> line.startsWith("unsupported")).toList();
        assertThat(ran.exitCode()).as(ran.err()).isEqualTo(problems.isEmpty() ? 0 : 10);
        assertThat(AdministeredBroker.run(
                                "config",
                                "--config",
                                output.resolve("larchmq.yaml").toString())
                        .exitCode())
                .isZero();
        assertThat(PrivateFile.isOpenToOthers(output.resolve("users.yaml"))).isFalse();
        List<String> lines = new ArrayList<>(problems);
        ran.out().lines().filter(line -> line.startsWith("check")).forEach(lines::add);
        for (String name : List.of("larchmq.yaml", "users.yaml", "destinations.sh", "old.properties")) {
            lines.add("--- " + name);
            Files.readAllLines(output.resolve(name)).stream()
                    .filter(line -> !line.startsWith("#"))
                    .forEach(line -> lines.add(line.replaceFirst("SCRAM-SHA-256.*", "SCRAM")));
        }
        String text = String.join("\n", lines) + "\n";
        assertThat(text + ran.out() + Files.readString(output.resolve("report.txt")))
                .doesNotContain("secret");
        Golden.assertFile(file.resolveSibling("expected.txt").toString(), text);
    }
}
