package org.larchmq.protocol.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OpenFilesTest {
    @ParameterizedTest
    @CsvSource({
        "1024, 100, 796", // an eighth is kept
        "100, 10, 42", // 48 at least
        "1000000, 1000, 998488", // 512 at most
        "64, 60, 1",
        "1024, -1, 896", // not known
        "0, 0, 2147483647",
        "-1, 5, 2147483647",
        "9223372036854775807, 5, 2147483647",
        "9223372036854775806, 5, 2147483647"
    })
    void connectionsGetWhatTheStoreDoesNotNeed(long most, long open, int connections) {
        assertThat(new OpenFiles(most, open).connections()).isEqualTo(connections);
    }

    @Test
    void thisProcessHasFilesOpen() {
        OpenFiles now = OpenFiles.ofThisProcess();
        assertThat(now.open()).isLessThan(now.most());
        assertThat(now.connections()).isPositive();
    }

    @Test
    void linuxSaysWhatAProcessHas(@TempDir Path process) throws IOException {
        Files.createDirectory(process.resolve("fd"));
        for (int i = 0; i < 3; i++) Files.createFile(process.resolve("fd").resolve("" + i));
        limits(process, "1024                 524288               files");
        OpenFiles files = OpenFiles.in(process);
        assertThat(files.most()).isEqualTo(1024);
        assertThat(files.open()).isEqualTo(3);
        limits(process, "unlimited            unlimited            files");
        assertThat(OpenFiles.in(process).connections()).isEqualTo(Integer.MAX_VALUE);
    }

    @Test
    void whatCannotBeReadIsAskedOfJava(@TempDir Path process) throws IOException {
        assertThat(OpenFiles.in(process)).isNull();
        Files.createDirectory(process.resolve("fd"));
        assertThat(OpenFiles.in(process)).isNull();
        limits(process, "many");
        assertThat(OpenFiles.in(process)).isNull();
        limits(process, "many of them");
        assertThat(OpenFiles.in(process)).isNull();
    }

    private static void limits(Path process, String openFiles) throws IOException {
        String text = "Limit                     Soft Limit           Hard Limit           Units     \n"
                + "Max processes             15000                15000                processes \n"
                + "Max open files            " + openFiles + "\n";
        Files.writeString(process.resolve("limits"), text);
    }
}
