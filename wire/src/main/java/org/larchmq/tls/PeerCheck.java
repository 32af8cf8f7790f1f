package org.larchmq.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;

/** Decides whether the other end of a connection is let in, after its certificate was found to be trusted. */
@FunctionalInterface
public interface PeerCheck {
    /**
     * @param own the certificate of this end; null for none
     * @throws CertificateException to end the handshake
     */
    void check(X509Certificate own, X509Certificate peer) throws CertificateException;
}
