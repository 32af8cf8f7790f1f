package org.larchmq.cluster.link;

import java.security.cert.CertificateException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.larchmq.tls.CurrentTls;
import org.larchmq.tls.Tls;
import org.larchmq.tls.TlsException;
import org.larchmq.tls.TlsFiles;

/** TLS 1.3 between brokers: both ends show a certificate, which has to be trusted and that of a member. Safe from any thread. */
public final class MutualTls {
    private static final List<String> SERVER_AND_CLIENT_AUTH = List.of("1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2");
    private static final String ANY_USAGE = "2.5.29.37.0";

    private final CurrentTls files;
    private final Set<String> advertisedHosts = ConcurrentHashMap.newKeySet();

    /**
     * Reads the files.
     *
     * @param members see {@link MemberNames}
     * @throws TlsException when the files cannot be used
     */
    public MutualTls(TlsFiles named, List<String> members) throws TlsException {
        files = new CurrentTls(named, new MemberNames(List.copyOf(members)));
        files.read();
        files.checkRenewalsWith(this::checkRenewal);
    }

    /**
     * Open links survive a bad renewal, so it would show only at the next reconnect. The files in use stand in for those of the
     * other brokers.
     */
    private void checkRenewal(Tls candidate) throws TlsException {
        for (String host : advertisedHosts) {
            if (!isFor(candidate, host)) throw rejected("the certificate is not valid for " + host, "add that name");
        }
        if (!permitsBothRoles(candidate)) {
            throw rejected(
                    "brokers need the extended key usages serverAuth and clientAuth", "issue a certificate with both");
        }
        boolean hasExpired =
                files.last().firstToExpire().getNotAfter().toInstant().isBefore(Instant.now());
        Tls peer = hasExpired ? candidate : files.last();
        // tls.trust or cluster.members may list only the other brokers, and then nothing can be concluded
        if (!hasExpired && HandshakeRehearsal.failure(peer, peer).isPresent()) return;
        Optional<String> failure =
                HandshakeRehearsal.failure(peer, candidate).or(() -> HandshakeRehearsal.failure(candidate, peer));
        if (failure.isEmpty()) return;
        throw rejected(
                failure.get(),
                "if the other brokers already use such files, restart this broker. To change the CA or a self-signed"
                        + " certificate, first add it to tls.trust on all brokers, with their old certificates in place, and"
                        + " replace the certificates a minute later; a broker that started with the new files recovers at"
                        + " that second step. If the old files are lost, restart all brokers with the new ones."
                        + " To change names, list them in cluster.members");
    }

    private static boolean permitsBothRoles(Tls tls) {
        try {
            List<String> usages = tls.certificate().getExtendedKeyUsage();
            return usages == null || usages.contains(ANY_USAGE) || usages.containsAll(SERVER_AND_CLIENT_AUTH);
        } catch (CertificateException e) {
            return false;
        }
    }

    private static TlsException rejected(String why, String remedy) {
        return new TlsException(
                "the changed TLS files would disconnect this broker from its cluster: " + why + ". Remedy: " + remedy,
                null);
    }

    /** Lets the broker's other ports load a renewal only together with the links; see {@link org.larchmq.tls.RenewalCheck}. */
    public void approve(Tls candidate) throws TlsException {
        if (!files.read().certificate().equals(candidate.certificate())) {
            throw new TlsException("the TLS files changed while they were being read", null);
        }
    }

    /** Rejects renewals that are not valid for a host. */
    public void requireName(String host) {
        advertisedHosts.add(host);
    }

    /** Takes up files that were replaced, for the next connections. Blocks. */
    void reload() throws TlsException {
        files.read();
    }

    /** Whether the own certificate is valid for a host. */
    public boolean isFor(String host) {
        return isFor(files.last(), host);
    }

    private static boolean isFor(Tls tls, String host) {
        try {
            return MemberNames.has(MemberNames.namesOf(tls.certificate()), host);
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
        return engine(context(), isDialing);
    }

    static SSLEngine engine(SSLContext context, boolean isDialing) {
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(isDialing);
        engine.setSSLParameters(parameters());
        return engine;
    }
}
