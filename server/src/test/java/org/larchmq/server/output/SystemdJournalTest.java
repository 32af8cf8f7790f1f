package org.larchmq.server.output;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class SystemdJournalTest {
    @Test
    void everyLineOfAStackTraceGetsThePriority() {
        assertThat(SystemdJournal.prefixLines("<3>", "failed\n\tat a\n")).isEqualTo("<3>failed\n<3>\tat a\n");
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void redirectedOutputIsNotTheJournal(@TempDir Path directory) throws IOException {
        Path stream = Files.createFile(directory.resolve("stream"));
        String variable = Files.getAttribute(stream, "unix:dev") + ":" + Files.getAttribute(stream, "unix:ino");

        assertThat(SystemdJournal.isStream(variable, stream)).isTrue();
        assertThat(SystemdJournal.isStream(variable, Files.createFile(directory.resolve("log"))))
                .isFalse();
        assertThat(SystemdJournal.isStream(null, stream)).isFalse();
    }
}
