package org.larchmq.broker.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.larchmq.tls.TlsFiles;

class TlsSettingsTest {
    private static final TlsFiles WITHOUT_TRUST = TlsFiles.of(Path.of("broker.pem"), Path.of("broker.key"), null);

    @ParameterizedTest
    @CsvSource({"0.0.0.0, false, 127.0.0.1", "::, false, 127.0.0.1", "0.0.0.0, true, 0.0.0.0", "::1, false, ::1"})
    void withTlsThePlainPortIsLocalUnlessDeclaredInsecure(String host, boolean insecure, String plainHost) {
        BrokerSettings settings = BrokerSettings.defaults(Path.of("data"))
                .with(new BrokerSettings.Network(host, 0, 1, 1, 100, 0, 1 << 20, 0, LoopTuning.DEFAULT))
                .with(new TlsSettings(0, WITHOUT_TRUST, TlsSettings.ClientCertificates.NO, insecure));
        assertThat(settings.plainHost()).isEqualTo(plainHost);
    }

    @ParameterizedTest
    @EnumSource(names = {"ASKED", "REQUIRED"})
    void clientCertificatesNeverFallBackOnTheSystemsTrust(TlsSettings.ClientCertificates wanted) {
        assertThatThrownBy(() -> new TlsSettings(0, WITHOUT_TRUST, wanted, false))
                .hasMessageContaining("tls.trust");
        assertThatThrownBy(() -> new TlsSettings(0, null, wanted, false)).hasMessageContaining("tls.trust");
    }
}
