package org.larchmq.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.AlgorithmParameters;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class CurrentTlsTest {
    @TempDir
    static Path shared;

    @TempDir
    Path directory;

    private static TlsFiles files;

    @BeforeAll
    static void makeCertificate() throws IOException {
        files = SelfSigned.write(shared.resolve("one"), List.of("localhost", "127.0.0.1"), 2);
    }

    @Test
    void pemFilesMakeAConnection() throws Exception {
        SSLContext context = new CurrentTls(files).read().context();
        assertThat(exchange(context, context)).isEqualTo("TLSv1.3");
    }

    @Test
    void anEncryptedKeyIsReadWithItsPassword() throws Exception {
        Path key = Files.writeString(directory.resolve("key.pem"), encrypted(keyBytes(), "s3cret"));
        Path password = Files.writeString(directory.resolve("password"), "s3cret\n");
        var own = new TlsFiles(files.certificate(), key, Password.inFile(password), files.trust(), Password.NONE);
        SSLContext context = new CurrentTls(own).read().context();
        assertThat(exchange(context, context)).isEqualTo("TLSv1.3");

        var wrong = new TlsFiles(files.certificate(), key, Password.of("other"), files.trust(), Password.NONE);
        refuses(wrong, key + " cannot be used, it has a key that the given password does not decrypt");
        var none = TlsFiles.of(files.certificate(), key, files.trust());
        refuses(none, "has an encrypted key, but no password is set. Remedy: set tls.keyPasswordFile");
    }

    @Test
    void aStoreHasCertificateAndKeyAndIsTrusted() throws Exception {
        Path store = directory.resolve("store.p12");
        KeyStore made = KeyStore.getInstance("PKCS12");
        made.load(null, null);
        var certificate = new CurrentTls(files).read().certificate();
        var key = java.security.KeyFactory.getInstance("EC")
                .generatePrivate(new java.security.spec.PKCS8EncodedKeySpec(keyBytes()));
        made.setKeyEntry("x", key, "pw".toCharArray(), new java.security.cert.Certificate[] {certificate});
        try (var out = Files.newOutputStream(store)) {
            made.store(out, "pw".toCharArray());
        }
        Password password = Password.of("pw");
        SSLContext context = new CurrentTls(new TlsFiles(store, null, password, store, password))
                .read()
                .context();
        assertThat(exchange(context, context)).isEqualTo("TLSv1.3");
        refuses(
                new TlsFiles(store, null, Password.of("no"), null, Password.NONE),
                store + " cannot be used, it is a key store whose password is missing or wrong");

        made.setKeyEntry("x", key, "other".toCharArray(), new java.security.cert.Certificate[] {certificate});
        try (var out = Files.newOutputStream(store)) {
            made.store(out, "pw".toCharArray());
        }
        refuses(
                new TlsFiles(store, null, password, null, Password.NONE),
                "it has a key whose password differs from the store's. Remedy:");
    }

    @Test
    void sec1KeyDerCertificateAndJksTrustStoreMakeAConnection() throws Exception {
        var certificate = new CurrentTls(files).read().certificate();
        Path der = Files.write(directory.resolve("certificate.der"), certificate.getEncoded());
        Path key = Files.writeString(
                directory.resolve("key.pem"),
                pem("EC PRIVATE KEY", Der.parse(keyBytes()).child(2).content()));
        KeyStore jks = KeyStore.getInstance("JKS");
        jks.load(null, null);
        jks.setCertificateEntry("ca", certificate);
        Path trust = directory.resolve("trust.jks");
        try (var out = Files.newOutputStream(trust)) {
            jks.store(out, "pw".toCharArray());
        }
        for (Password password : List.of(Password.NONE, Password.of("pw"))) {
            SSLContext context = new CurrentTls(new TlsFiles(der, key, Password.NONE, trust, password))
                    .read()
                    .context();
            assertThat(exchange(context, context)).isEqualTo("TLSv1.3");
        }
        refuses(new TlsFiles(der, key, Password.NONE, trust, Password.of("other")), "tls.trustPasswordFile");
    }

    @Test
    void passwordFileMayHaveAByteOrderMarkButMustBeUtf8() throws Exception {
        Path file = Files.writeString(directory.resolve("password"), (char) 0xFEFF + "pw\r\n");
        assertThat(Password.inFile(file).read()).isEqualTo("pw");
        Files.writeString(file, "pw", StandardCharsets.UTF_16);
        refuses(
                new TlsFiles(files.certificate(), files.key(), Password.inFile(file), null, Password.NONE),
                file + " is not UTF-8");
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "symbolic links need a privilege")
    void changedFilesCountForTheNextConnection() throws Exception {
        Path link = directory.resolve("current");
        Files.createSymbolicLink(link, files.certificate().getParent());
        TlsFiles linked = TlsFiles.of(link.resolve("certificate.pem"), link.resolve("key.pem"), null);
        CurrentTls tls = new CurrentTls(linked);
        Tls first = tls.read();
        assertThat(tls.read()).isSameAs(first);

        TlsFiles next = SelfSigned.write(directory.resolve("next"), List.of("localhost"), 2);
        Files.delete(link);
        Files.createSymbolicLink(link, next.certificate().getParent());
        assertThat(tls.read().certificate()).isNotEqualTo(first.certificate());

        Files.delete(link);
        Tls second = tls.last();
        assertThatThrownBy(tls::read).hasMessageContaining("does not exist");
        assertThat(tls.last()).isSameAs(second);
    }

    @Test
    @Tag("slow")
    void aValidCertificateIsNotReplacedByOneThatIsOutOfDate() throws Exception {
        TlsFiles expired = SelfSigned.write(directory.resolve("expired"), List.of("localhost"), -5, 2);
        TlsFiles future = SelfSigned.write(directory.resolve("future"), List.of("localhost"), 5, 2);
        CurrentTls tls = new CurrentTls(show(expired));
        Tls atTheStart = tls.read(); // there is no better one yet
        show(files);
        Tls valid = tls.read();
        assertThat(valid).isNotSameAs(atTheStart);

        show(expired);
        assertThatThrownBy(tls::read).isInstanceOf(TlsException.class).hasMessageContainingAll("expired at", "Remedy");
        show(future);
        assertThatThrownBy(tls::read).isInstanceOf(TlsException.class).hasMessageContaining("not valid before");
        assertThat(tls.last()).isSameAs(valid);
    }

    /** Copies a certificate and its key to the same file each time. */
    private TlsFiles show(TlsFiles shown) throws IOException {
        String both = Files.readString(shown.certificate()) + Files.readString(shown.key());
        return TlsFiles.of(Files.writeString(directory.resolve("shown.pem"), both), null, null);
    }

    @Test
    void whatCannotBeUsedIsNamedWithTheRemedy() throws Exception {
        Path certificate = files.certificate();
        Path other = directory.resolve("other.pem");
        KeyPair foreign = KeyPairGenerator.getInstance("EC").generateKeyPair();
        Files.writeString(other, pem("PRIVATE KEY", foreign.getPrivate().getEncoded()));
        refuses(
                TlsFiles.of(certificate, other, null),
                other + " cannot be used, it has a key that does not match the first certificate");

        Files.writeString(other, pem("RSA PRIVATE KEY", new byte[] {1}));
        refuses(TlsFiles.of(certificate, other, null), "has no valid private key");

        Files.writeString(other, "Proc-Type: 4,ENCRYPTED\n" + pem("EC PRIVATE KEY", new byte[] {1}));
        refuses(TlsFiles.of(certificate, other, null), "has no valid private key");

        refuses(TlsFiles.of(certificate, certificate, null), "has no private key");
        refuses(TlsFiles.of(files.key(), files.key(), null), "has no certificate");
        refuses(TlsFiles.of(null, null, files.key()), files.key() + " cannot be used, it has no certificate");
        refuses(TlsFiles.of(directory.resolve("none.pem"), files.key(), null), "none.pem for the certificate does not");

        String text = Files.readString(certificate);
        Files.writeString(other, text.substring(0, text.length() / 2));
        refuses(TlsFiles.of(other, files.key(), null), "it has a truncated CERTIFICATE block");
        Files.writeString(other, "-----BEGIN CERTIFICATE");
        refuses(TlsFiles.of(other, files.key(), null), "ends within the first line of a block");
        Files.writeString(other, pem("CERTIFICATE", new byte[] {1, 2, 3}));
        refuses(TlsFiles.of(other, files.key(), null), other + " cannot be used");
    }

    @Test
    void aSelfSignedCertificateReplacesNothing() {
        Path there = files.certificate().getParent();
        assertThatThrownBy(() -> SelfSigned.write(there, List.of("localhost"), 2))
                .hasMessageContaining("already exists, and is not overwritten");
    }

    private static void refuses(TlsFiles files, String... said) {
        assertThatThrownBy(() -> new CurrentTls(files).read())
                .isInstanceOf(TlsException.class)
                .hasMessageContainingAll(said);
    }

    private static byte[] keyBytes() throws IOException {
        return Pem.blocks(Files.readAllBytes(files.key())).get(0).bytes();
    }

    private static String pem(String label, byte[] bytes) {
        String body = Base64.getMimeEncoder().encodeToString(bytes);
        return "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";
    }

    /** As {@code openssl pkcs8 -topk8} does. */
    private static String encrypted(byte[] key, String password) throws Exception {
        String algorithm = "PBEWithHmacSHA256AndAES_256";
        var secret = SecretKeyFactory.getInstance(algorithm).generateSecret(new PBEKeySpec(password.toCharArray()));
        Cipher cipher = Cipher.getInstance(algorithm);
        cipher.init(Cipher.ENCRYPT_MODE, secret);
        AlgorithmParameters parameters = AlgorithmParameters.getInstance("PBES2");
        parameters.init(cipher.getParameters().getEncoded());
        return pem("ENCRYPTED PRIVATE KEY", new EncryptedPrivateKeyInfo(parameters, cipher.doFinal(key)).getEncoded());
    }

    /** Returns the version that two ends agree on. */
    static String exchange(SSLContext server, SSLContext client) throws Exception {
        InetAddress here = InetAddress.getLoopbackAddress();
        try (var listener = (SSLServerSocket) server.getServerSocketFactory().createServerSocket(0, 1, here)) {
            var received = CompletableFuture.supplyAsync(() -> {
                try (Socket accepted = listener.accept()) {
                    return accepted.getInputStream().read();
                } catch (IOException e) {
                    throw new java.io.UncheckedIOException(e);
                }
            });
            try (var socket = (javax.net.ssl.SSLSocket)
                    client.getSocketFactory().createSocket("127.0.0.1", listener.getLocalPort())) {
                var parameters = socket.getSSLParameters();
                parameters.setEndpointIdentificationAlgorithm("HTTPS");
                socket.setSSLParameters(parameters);
                socket.getOutputStream().write(7);
                socket.getOutputStream().flush();
                assertThat(received.get()).isEqualTo(7);
                return socket.getSession().getProtocol();
            }
        }
    }
}
