package org.larchmq.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.X509TrustManager;

/** Trusts the certificates that another trust manager trusts and that pass a {@link PeerCheck}. */
record CheckedTrust(X509TrustManager signed, PeerCheck peers, X509Certificate own) implements X509TrustManager {
    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        signed.checkClientTrusted(chain, authType);
        peers.check(own, chain[0]);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        signed.checkServerTrusted(chain, authType);
        peers.check(own, chain[0]);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return signed.getAcceptedIssuers();
    }
}
