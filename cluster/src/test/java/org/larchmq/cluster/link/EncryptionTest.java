package org.larchmq.cluster.link;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.cert.CertificateExpiredException;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;

class EncryptionTest {
    @Test
    void anExpiredCertificateOfAMemberIsNamedWithTheRemedy() {
        var failure = new SSLException("NotAfter: yesterday", new CertificateExpiredException());
        assertThat(Encryption.explain("b:5682", failure))
                .contains("of b:5682 has expired", "NotAfter: yesterday", "Remedy: replace its tls.certificate");
    }
}
