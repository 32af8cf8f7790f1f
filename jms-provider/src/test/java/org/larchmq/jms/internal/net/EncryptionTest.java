package org.larchmq.jms.internal.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.EOFException;
import java.security.cert.CertificateExpiredException;
import java.util.List;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;

class EncryptionTest {

    @Test
    void anExpiredCertificateIsNamedWithTheRemedy() {
        SSLException failure = new SSLException(new CertificateExpiredException("NotAfter: yesterday"));
        assertThat(new Encryption(null, "broker").explained(failure))
                .hasMessage(
                        "the broker's certificate has expired (NotAfter: yesterday). Remedy: replace its tls.certificate, which"
                                + " needs no restart");
    }

    @Test
    void endsWithoutACommonVersionOrCipherAreToldWhatTheBrokerSpeaks() {
        for (String said : List.of(
                "Received fatal alert: protocol_version",
                "Received fatal alert: handshake_failure",
                "Received fatal alert: insufficient_security",
                "No appropriate protocol (protocol is disabled or cipher suites are inappropriate)",
                "The server selected protocol version TLS10 is not accepted by client preferences [TLS13]")) {
            assertThat(explained(new SSLException(said))).contains(said, "in common", "Remedy: ", "TLS 1.3 or 1.2");
        }
    }

    @Test
    void aRefusedCertificateOfTheClientIsNamedWithTheRemedy() {
        for (String alert : List.of("certificate_unknown", "certificate_expired", "unknown_ca")) {
            String sentence = explained(new SSLException("Received fatal alert: " + alert));
            assertThat(sentence).contains("does not accept the client's certificate", "Remedy: ", "expired");
        }
    }

    @Test
    void everyOtherFailureHasARemedyToo() {
        assertThat(explained(new SSLException("closed", new EOFException()))).contains("aborted", "Remedy: ");
        assertThat(explained(new SSLException("odd"))).contains("odd", "Remedy: ");
    }

    private static String explained(SSLException failure) {
        return new Encryption(null, "broker").explained(failure).getMessage();
    }
}
