package org.larchmq.jms.internal.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.cert.CertificateExpiredException;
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
}
