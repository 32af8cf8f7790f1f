package org.larchmq.store.io;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalizedFailuresTest {
    @Test
    void anUnknownMessageMeansAFullDiskOnlyIfTheWriteDidNotFit(@TempDir Path directory) {
        String file = directory.resolve("log").toString();
        IOException unknown = new IOException("Nicht genug Speicherplatz");
        assertThat(NioFailures.ofWrite(unknown, file, 0, Long.MAX_VALUE).error())
                .isEqualTo(StoreError.DISK_FULL);
        assertThat(NioFailures.ofWrite(unknown, file, 0, 1).error()).isEqualTo(StoreError.IO_ERROR);
        assertThat(NioFailures.ofWrite(new IOException("Input/output error"), file, 0, Long.MAX_VALUE)
                        .error())
                .isEqualTo(StoreError.IO_ERROR);
    }

    @Test
    void catalogsAreFoundByLanguageAndReadInTheirCharset(@TempDir Path root) throws IOException {
        ByteBuffer catalog = ByteBuffer.allocate(256)
                .putInt(0x950412de)
                .putInt(0)
                .putInt(2)
                .putInt(20)
                .putInt(36);
        int at = 52;
        for (String text : List.of("", "Disk quota exceeded", "charset=ISO-8859-1\n", "Quota überschritten")) {
            catalog.putInt(text.length()).putInt(at).put(at, text.getBytes(StandardCharsets.ISO_8859_1));
            at += text.length();
        }
        Files.write(Files.createDirectories(root.resolve("de/LC_MESSAGES")).resolve("libc.mo"), catalog.array());
        Files.writeString(
                Files.createDirectories(root.resolve("de_DE/LC_MESSAGES")).resolve("libc.mo"), "x");

        SystemMessages messages = new SystemMessages(Map.of("LANG", "de_DE.UTF-8"), List.of(root));

        assertThat(messages.toEnglish("Quota überschritten")).isEqualTo("Disk quota exceeded");
    }

    @Test
    void aFullDiskIsRecognizedByAProcessThatRunsInGerman() throws Exception {
        Assumptions.assumeTrue(Files.isWritable(Path.of("/dev/full")), "needs /dev/full");
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        ProcessBuilder builder =
                new ProcessBuilder(java, "-cp", System.getProperty("java.class.path"), FullDisk.class.getName());
        builder.environment().putAll(Map.of("LC_ALL", "C.UTF-8", "LANGUAGE", "de"));
        String locales = System.getenv("LARCHMQ_TEST_LOCALES"); // see .ci/setup.d/locale.sh
        if (locales != null) builder.environment().putAll(Map.of("LOCPATH", locales, "LC_ALL", "de_DE.UTF-8"));
        Process child = builder.redirectErrorStream(true).start();
        String output = new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        Assumptions.assumeFalse(output.contains("No space left"), "this C library does not answer in German");
        assertThat(output).contains("DISK_FULL", "Speicherplatz");
    }

    static final class FullDisk {
        private FullDisk() {}

        public static void main(String[] arguments) {
            try (DiskFile full = new NioDisk(Path.of("/dev")).open("full", false)) {
                full.write(ByteBuffer.allocate(1), 0);
            }
        }
    }
}
