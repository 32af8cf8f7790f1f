package org.larchmq.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.server.AdministeredBroker;
import org.larchmq.server.Golden;

/** The commands about users, roles and permissions say the same whether the broker runs or not. */
class RuleCommandsTest {
    private static final String TRANSCRIPT = "src/test/resources/rule-commands.txt";

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void everyCommandAndMistakeGetsItsExactText(boolean isRunning, @TempDir Path data) throws Exception {
        StringBuilder transcript = new StringBuilder();
        try (AdministeredBroker broker = isRunning ? new AdministeredBroker(data).start() : null) {
            for (String line : Files.readAllLines(Path.of(TRANSCRIPT))) {
                if (line.startsWith(" ")) continue;
                var ran = AdministeredBroker.run(
                        Stream.concat(Stream.of(line.split(" ")), Stream.of("--data", data.toString()))
                                .toArray(String[]::new));
                String end = ran.exitCode() == 0 ? "" : "exit code " + ran.exitCode();
                transcript.append(line).append('\n').append((ran.out() + ran.err() + end).indent(2));
            }
        }
        Golden.assertFile(TRANSCRIPT, transcript.toString());
        assertThat(Files.readString(data.resolve("audit.jsonl")))
                .contains("user.remove", isRunning ? "\"http\"" : "\"file\"");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "user list --host=far",
                "role add shop --port=1",
                "permission list --config=a.yaml",
                "user list --set=a=b"
            })
    void settingsWithoutADataDirectoryAreAUsageError(String command) {
        var ran = AdministeredBroker.run(command.split(" "));
        assertThat(ran.err()).contains("do not choose a broker", "Remedy:", "--context");
        assertThat(ran.exitCode()).isEqualTo(2);
    }
}
