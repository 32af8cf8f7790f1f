package org.larchmq.protocol.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.broker.settings.TlsSettings;
import org.larchmq.broker.settings.TlsSettings.ClientCertificates;
import org.larchmq.tls.SelfSigned;
import org.larchmq.tls.TlsException;
import org.larchmq.tls.TlsFiles;

class TlsEndTest {
    @TempDir
    Path directory;

    private static TlsSettings settings(TlsFiles files) {
        return new TlsSettings(0, files, ClientCertificates.NO, false);
    }

    @Test
    @Tag("slow")
    void theNextClientIsShownAReplacedCertificate() throws Exception {
        TlsFiles first = SelfSigned.write(directory.resolve("first"), List.of("localhost"), 2);
        TlsFiles second = SelfSigned.write(directory.resolve("second"), List.of("localhost"), 2);
        try (TlsEnd end = TlsEnd.open(settings(first))) {
            var before = end.certificate();
            Files.write(first.certificate(), Files.readAllBytes(second.certificate()));
            end.look(); // the key is still that of the old certificate
            end.look();
            assertThat(end.certificate()).isSameAs(before);

            Files.write(first.key(), Files.readAllBytes(second.key()));
            end.look();
            assertThat(end.certificate()).isNotEqualTo(before);
        }
    }

    @Test
    void filesThatCannotBeUsedAreRefusedAtTheStart() {
        Path none = directory.resolve("none.pem");
        assertThatThrownBy(() -> TlsEnd.open(settings(TlsFiles.of(none, none, null))))
                .isInstanceOf(TlsException.class)
                .hasMessageContaining("none.pem");
    }
}
