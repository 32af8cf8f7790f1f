package org.larchmq.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Trusts the certificates that another trust manager trusts, that are valid now, and that pass a {@link PeerCheck}. The JDK
 * checks no dates of a certificate that is itself among the trusted ones.
 */
final class CheckedTrust extends X509ExtendedTrustManager {
    private final X509ExtendedTrustManager signed;
    private final PeerCheck peers; // null lets all in
    private final X509Certificate own; // null for none

    CheckedTrust(X509ExtendedTrustManager signed, PeerCheck peers, X509Certificate own) {
        this.signed = signed;
        this.peers = peers;
        this.own = own;
    }

    private void check(X509Certificate peer) throws CertificateException {
        peer.checkValidity();
        if (peers != null) peers.check(own, peer);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        signed.checkClientTrusted(chain, authType);
        check(chain[0]);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        signed.checkClientTrusted(chain, authType, socket);
        check(chain[0]);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        signed.checkClientTrusted(chain, authType, engine);
        check(chain[0]);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        signed.checkServerTrusted(chain, authType);
        check(chain[0]);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        signed.checkServerTrusted(chain, authType, socket);
        check(chain[0]);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        signed.checkServerTrusted(chain, authType, engine);
        check(chain[0]);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return signed.getAcceptedIssuers();
    }
}
