package org.larchmq.server.monitor;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.settings.TlsSettings;
import org.larchmq.server.config.AdminSettings;
import org.larchmq.tls.CurrentTls;
import org.larchmq.tls.SelfSigned;
import org.larchmq.tls.TlsFiles;

@Tag("slow")
class MonitorTest {
    @Test
    void aCertificateThatIsNotValidYetShowsInCheckAndMetric(@TempDir Path data) throws Exception {
        TlsFiles early = SelfSigned.write(data.resolve("tls"), List.of("localhost"), 5, 300);
        TlsSettings tls = new TlsSettings(0, early, TlsSettings.ClientCertificates.NO, false);
        Node node = new Node(BrokerSettings.defaults(data).with(tls));
        Monitor monitor = new Monitor(node, new AdminSettings.Thresholds(10, 10, 10));

        Reading reading = monitor.read();
        List<Check> checks = monitor.checks(reading);
        Check certificate = checks.stream()
                .filter(check -> check.name() == Check.Name.CERTIFICATE)
                .findFirst()
                .orElseThrow();
        assertThat(certificate.status()).isEqualTo(Check.Status.CRITICAL);
        assertThat(certificate.detail()).contains("is not valid before");
        assertThat(new String(Metrics.ofBroker(reading, checks), UTF_8)).contains("larchmq_certificate_unusable 1.0");
        assertThat(monitor.readCertificate()).isPresent(); // HTTPS starts with it all the same
    }

    @Test
    void aSignerThatExpiresFirstShowsInCheckAndMetric(@TempDir Path data) throws Exception {
        // equal names make a chain of the two: only the other end checks signatures
        TlsFiles own = SelfSigned.write(data.resolve("own"), List.of("localhost"), 300);
        TlsFiles signer = SelfSigned.write(data.resolve("signer"), List.of("localhost"), 3);
        Files.write(own.certificate(), Files.readAllBytes(signer.certificate()), StandardOpenOption.APPEND);
        Instant end = new CurrentTls(signer).read().certificate().getNotAfter().toInstant();
        TlsSettings tls = new TlsSettings(0, own, TlsSettings.ClientCertificates.NO, false);
        Node node = new Node(BrokerSettings.defaults(data).with(tls));
        Monitor monitor = new Monitor(node, new AdminSettings.Thresholds(10, 10, 10));

        Reading reading = monitor.read();
        assertThat(reading.certificate().orElseThrow().expires()).isEqualTo(end);
        Check certificate = monitor.checks(reading).stream()
                .filter(check -> check.name() == Check.Name.CERTIFICATE)
                .findFirst()
                .orElseThrow();
        assertThat(certificate.status()).isEqualTo(Check.Status.WARNING);
        assertThat(certificate.detail()).contains("until " + end, "CN=localhost in its chain");
    }
}
