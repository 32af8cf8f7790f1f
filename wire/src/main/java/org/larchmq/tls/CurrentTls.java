package org.larchmq.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.UnrecoverableKeyException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Has the certificates and keys of files that may change: connections that are made after a change use what the files hold
 * then. Safe from any thread.
 */
public final class CurrentTls {
    private static final long LARGEST_FILE_BYTES = 4 << 20;
    private static final int JKS_MAGIC = 0xFEEDFEED;
    private static final char[] IN_MEMORY = "in memory".toCharArray();

    private final TlsFiles files;
    private final PeerCheck peers;
    private final ReentrantLock lock = new ReentrantLock();
    private Contents contents;
    private volatile Tls last;
    private volatile RenewalCheck renewals = candidate -> {};

    public CurrentTls(TlsFiles files) {
        this(files, null);
    }

    /** @param peers checks each trusted certificate of another end; null lets all of them in */
    public CurrentTls(TlsFiles files, PeerCheck peers) {
        this.files = files;
        this.peers = peers;
    }

    /** What the files held when they were read. */
    private record Contents(byte[] certificate, byte[] key, String keyPassword, byte[] trust, String trustPassword) {
        boolean isSame(Contents other) {
            return other != null
                    && Arrays.equals(certificate, other.certificate)
                    && Arrays.equals(key, other.key)
                    && Arrays.equals(trust, other.trust)
                    && keyPassword.equals(other.keyPassword)
                    && trustPassword.equals(other.trustPassword);
        }
    }

    /** A certificate with its key, and those that it is signed with. */
    private record Identity(PrivateKey key, X509Certificate[] chain) {
        X509Certificate firstToExpire() {
            X509Certificate first = chain[0];
            for (X509Certificate each : chain) {
                if (each.getNotAfter().before(first.getNotAfter())) first = each;
            }
            return first;
        }
    }

    /** Subjects every change after the first {@link #read} to a check. */
    public void checkRenewalsWith(RenewalCheck check) {
        renewals = check;
    }

    /** What {@link #read} has returned last; null before. */
    public Tls last() {
        return last;
    }

    /**
     * Reads the files, and returns the same as before unless they have changed.
     *
     * @throws TlsException when they cannot be used, or would replace a valid certificate by one that is out of date;
     *     {@link #last} stays as it is
     */
    public Tls read() throws TlsException {
        lock.lock();
        try {
            Contents now = new Contents(
                    bytes(files.certificate(), "certificate"),
                    bytes(files.key(), "key"),
                    password(files.keyPassword()),
                    bytes(files.trust(), "trusted certificates"),
                    password(files.trustPassword()));
            if (now.isSame(contents)) return last;
            Identity own = files.certificate() == null ? null : identity(now);
            if (own != null && last != null) checkReplacement(last.certificate(), own.chain[0]);
            Tls candidate;
            try {
                SSLContext context = SSLContext.getInstance("TLS");
                X509Certificate shown = own == null ? null : own.chain[0];
                var trust = trustManagers(now);
                trust[0] = new CheckedTrust((X509ExtendedTrustManager) trust[0], peers, shown);
                context.init(own == null ? null : keyManagers(own), trust, null);
                candidate = new Tls(
                        context,
                        shown,
                        own == null ? null : own.firstToExpire(),
                        List.of(((CheckedTrust) trust[0]).getAcceptedIssuers()));
            } catch (GeneralSecurityException | IOException e) {
                throw new TlsException("TLS cannot be used: " + e.getMessage(), e);
            }
            if (last != null) renewals.check(candidate);
            last = candidate;
            contents = now;
            return last;
        } finally {
            lock.unlock();
        }
    }

    /** Keeps a valid certificate in use: the other ends would refuse one that is out of date. */
    private void checkReplacement(X509Certificate old, X509Certificate next) throws TlsException {
        Instant now = Instant.now();
        if (!isValid(old, now) || isValid(next, now)) return;
        Instant from = next.getNotBefore().toInstant();
        Instant until = next.getNotAfter().toInstant();
        String why = now.isBefore(from)
                ? "is not valid before " + from + ". Remedy: wait until then, or correct the clock"
                : "expired at " + until + ". Remedy: replace it with a valid one";
        throw unusable(files.certificate(), new GeneralSecurityException("has a certificate that " + why));
    }

    private static boolean isValid(X509Certificate certificate, Instant now) {
        Instant from = certificate.getNotBefore().toInstant();
        Instant until = certificate.getNotAfter().toInstant();
        return !now.isBefore(from) && !now.isAfter(until);
    }

    private static KeyManager[] keyManagers(Identity own) throws GeneralSecurityException, IOException {
        KeyStore store = emptyStore();
        store.setKeyEntry("own", own.key, IN_MEMORY, own.chain);
        KeyManagerFactory managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        managers.init(store, IN_MEMORY);
        return managers.getKeyManagers();
    }

    private javax.net.ssl.TrustManager[] trustManagers(Contents now) throws GeneralSecurityException, IOException {
        KeyStore store = null; // those that the JVM trusts
        if (now.trust != null) {
            store = emptyStore();
            List<X509Certificate> trusted = trusted(now);
            for (int i = 0; i < trusted.size(); i++) store.setCertificateEntry("trusted " + i, trusted.get(i));
        }
        TrustManagerFactory managers = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        managers.init(store);
        return managers.getTrustManagers();
    }

    private List<X509Certificate> trusted(Contents now) throws TlsException {
        try {
            List<X509Certificate> found = certificates(now.trust);
            if (found.isEmpty() && !Pem.isPem(now.trust)) found = certificatesIn(trustStore(now));
            if (!found.isEmpty()) return found;
            throw new GeneralSecurityException("has no certificate");
        } catch (GeneralSecurityException | IllegalArgumentException | IOException e) {
            throw unusable(files.trust(), e);
        }
    }

    /** The certificates of a JKS store, unlike those of most PKCS12 stores, can be read without its password. */
    private static KeyStore trustStore(Contents now) throws GeneralSecurityException, IOException {
        boolean isJks =
                now.trust.length >= Integer.BYTES && ByteBuffer.wrap(now.trust).getInt() == JKS_MAGIC;
        String password = isJks && now.trustPassword.isEmpty() ? null : now.trustPassword;
        return store(now.trust, password, "tls.trustPasswordFile on a broker, or trustPassword");
    }

    private static List<X509Certificate> certificatesIn(KeyStore store) throws GeneralSecurityException {
        List<X509Certificate> found = new ArrayList<>();
        for (String alias : Collections.list(store.aliases())) {
            if (store.getCertificate(alias) instanceof X509Certificate certificate) found.add(certificate);
        }
        return found;
    }

    private Identity identity(Contents now) throws TlsException {
        Path at = files.certificate();
        try {
            X509Certificate[] chain = certificates(now.certificate).toArray(X509Certificate[]::new);
            if (chain.length == 0 && !Pem.isPem(now.certificate)) {
                KeyStore store =
                        store(now.certificate, now.keyPassword, "tls.keyPasswordFile on a broker, or keyPassword");
                return identityIn(store, now.keyPassword);
            }
            if (chain.length == 0) throw new GeneralSecurityException("has no certificate");
            at = files.key() == null ? at : files.key();
            byte[] keyFile = now.key == null ? now.certificate : now.key;
            return new Identity(PrivateKeys.read(keyFile, chain[0].getPublicKey(), now.keyPassword), chain);
        } catch (GeneralSecurityException | IllegalArgumentException | IOException e) {
            throw unusable(at, e);
        }
    }

    private static Identity identityIn(KeyStore store, String password) throws GeneralSecurityException {
        for (String alias : Collections.list(store.aliases())) {
            if (!store.entryInstanceOf(alias, KeyStore.PrivateKeyEntry.class)) continue;
            PrivateKey key = privateKey(store, alias, password);
            var chain = Arrays.copyOf(
                    store.getCertificateChain(alias), store.getCertificateChain(alias).length, X509Certificate[].class);
            return new Identity(key, chain);
        }
        throw new GeneralSecurityException("is a store without a private key");
    }

    private static PrivateKey privateKey(KeyStore store, String alias, String password)
            throws GeneralSecurityException {
        try {
            return (PrivateKey) store.getKey(alias, password.toCharArray());
        } catch (UnrecoverableKeyException e) {
            throw new GeneralSecurityException(
                    "has a key whose password differs from the store's. Remedy: make them equal with 'keytool"
                            + " -keypasswd', or use a PEM file",
                    e);
        }
    }

    private static KeyStore store(byte[] file, String password, String passwordSetting)
            throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        try {
            store.load(
                    new ByteArrayInputStream(file), password == null ? null : password.toCharArray()); // also reads JKS
        } catch (IOException e) {
            if (e.getCause() instanceof UnrecoverableKeyException) {
                throw new IOException(
                        "is a key store whose password is missing or wrong. Remedy: set " + passwordSetting
                                + " on a client, or use a PEM file",
                        e);
            }
            throw new IOException("is not in PEM, DER, PKCS12 or JKS format", e);
        }
        return store;
    }

    private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        return store;
    }

    /** Reads certificates and PKCS#7 bundles in PEM or DER. Returns none for other binary files, such as key stores. */
    private static List<X509Certificate> certificates(byte[] file) throws GeneralSecurityException {
        if (!Pem.isPem(file)) return derCertificates(file);
        List<X509Certificate> found = new ArrayList<>();
        for (Pem.Block block : Pem.blocks(file)) {
            if (!block.label().equals("CERTIFICATE") && !block.label().equals("PKCS7")) continue;
            List<X509Certificate> inBlock = derCertificates(block.bytes());
            if (inBlock.isEmpty()) throw new GeneralSecurityException("has a corrupt " + block.label() + " block");
            found.addAll(inBlock);
        }
        return found;
    }

    private static List<X509Certificate> derCertificates(byte[] der) throws CertificateException {
        CertificateFactory factory = CertificateFactory.getInstance("X.509");
        try {
            return factory.generateCertificates(new ByteArrayInputStream(der)).stream()
                    .map(X509Certificate.class::cast)
                    .toList();
        } catch (CertificateException otherFormat) {
            return List.of();
        }
    }

    private static byte[] bytes(Path file, String what) throws TlsException {
        if (file == null) return null;
        try {
            if (Files.size(file) > LARGEST_FILE_BYTES) {
                throw new IOException("it is larger than " + LARGEST_FILE_BYTES + " bytes");
            }
            return Files.readAllBytes(file);
        } catch (IOException e) {
            throw new TlsException("the file " + file + " for the " + what + " " + unreadable(e), e);
        }
    }

    private static String password(Password password) throws TlsException {
        try {
            return Objects.requireNonNull(password.read());
        } catch (IOException e) {
            throw new TlsException(e.getMessage(), e);
        }
    }

    static String unreadable(IOException e) {
        if (e instanceof NoSuchFileException) return "does not exist";
        if (e instanceof AccessDeniedException) return "may not be read by this process";
        return "cannot be read: " + e.getMessage();
    }

    private static TlsException unusable(Path file, Exception e) {
        return new TlsException("the file " + file + " cannot be used, it " + e.getMessage(), e);
    }
}
