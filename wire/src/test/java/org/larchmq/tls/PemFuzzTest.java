package org.larchmq.tls;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.api.FuzzedDataProvider;
import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/**
 * Any damage to a PEM file, in its text or in what it encodes: the file is read, or refused with a {@link TlsException}.
 * To fuzz: {@code JAZZER_FUZZ=1 mvn -o -B -pl wire surefire:test -Dtest=PemFuzzTest}.
 */
class PemFuzzTest {
    @TempDir
    static Path directory;

    private static TlsFiles good;

    @BeforeAll
    static void makeCertificate() throws IOException {
        good = SelfSigned.write(directory, List.of("localhost"), 2);
    }

    @FuzzTest(maxDuration = "60s")
    void aDamagedFileIsReadOrRefused(FuzzedDataProvider data) throws IOException {
        boolean isKey = data.consumeBoolean();
        String text = Files.readString(isKey ? good.key() : good.certificate());
        Path damaged = directory.resolve("damaged.pem");
        if (data.consumeBoolean()) {
            Files.write(damaged, splice(text.getBytes(StandardCharsets.US_ASCII), data));
        } else {
            String encoded = text.split("-----")[2].strip();
            String changed = text.replace(
                    encoded,
                    Base64.getEncoder()
                            .encodeToString(splice(Base64.getMimeDecoder().decode(encoded), data)));
            Files.writeString(damaged, changed);
        }
        try {
            new CurrentTls(TlsFiles.of(isKey ? good.certificate() : damaged, isKey ? damaged : good.key(), null))
                    .read();
        } catch (TlsException refused) {
            assertThat(refused).hasMessageContaining(".pem");
        }
    }

    private static byte[] splice(byte[] bytes, FuzzedDataProvider data) {
        int from = data.consumeInt(0, bytes.length);
        boolean keepsLength = data.consumeBoolean();
        int removed = data.consumeInt(0, bytes.length);
        byte[] inserted = data.consumeRemainingAsBytes();
        int to = Math.min(bytes.length, from + (keepsLength ? inserted.length : removed));
        return ByteBuffer.allocate(from + inserted.length + bytes.length - to)
                .put(bytes, 0, from)
                .put(inserted)
                .put(bytes, to, bytes.length - to)
                .array();
    }
}
