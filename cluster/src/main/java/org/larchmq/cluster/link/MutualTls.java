package org.larchmq.cluster.link;

import java.security.cert.CertificateException;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.larchmq.tls.CurrentTls;
import org.larchmq.tls.TlsException;
import org.larchmq.tls.TlsFiles;

/** TLS 1.3 between brokers: both ends show a certificate, which has to be trusted and that of a member. Safe from any thread. */
public final class MutualTls {
    private final CurrentTls files;

    /**
     * Reads the files.
     *
     * @param members see {@link MemberNames}
     * @throws TlsException when the files cannot be used
     */
    public MutualTls(TlsFiles named, List<String> members) throws TlsException {
        files = new CurrentTls(named, new MemberNames(List.copyOf(members)));
        files.read();
    }

    /** Takes up files that were replaced, for the next connections. Blocks. */
    void reload() throws TlsException {
        files.read();
    }

    /** Whether the own certificate is valid for a host. */
    public boolean isFor(String host) {
        try {
            return MemberNames.has(MemberNames.namesOf(files.last().certificate()), host);
        } catch (CertificateException e) {
            return false;
        }
    }

    /** The context for the next connection, which also needs {@link #parameters}. */
    public SSLContext context() {
        return files.last().context();
    }

    public static SSLParameters parameters() {
        String[] ciphers = {"TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384"};
        SSLParameters parameters = new SSLParameters(ciphers, new String[] {"TLSv1.3"});
        parameters.setNeedClientAuth(true);
        return parameters;
    }

    SSLEngine engine(boolean isDialing) {
        SSLEngine engine = context().createSSLEngine();
        engine.setUseClientMode(isDialing);
        engine.setSSLParameters(parameters());
        return engine;
    }
}
