package org.larchmq.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.larchmq.tls.TlsFiles;

/** Makes an RSA certificate for localhost as an authority would: a root signs an intermediate, which signs the certificate. */
final class SignedChain {
    private static final String PASSWORD = "for-this-test";

    private SignedChain() {}

    /** Returns PEM files: the certificate with the intermediate, its key, and the root alone to trust. */
    static TlsFiles write(Path directory) throws Exception {
        Path made = Files.createDirectories(directory).resolve("all.p12");
        keytool(made, "root", "-ext", "bc:c");
        keytool(made, "intermediate", "-signer", "root", "-ext", "bc:c");
        keytool(made, "broker", "-signer", "intermediate", "-ext", "san=dns:localhost");
        KeyStore store = KeyStore.getInstance(made.toFile(), PASSWORD.toCharArray());
        String chain = pem(store.getCertificate("broker")) + pem(store.getCertificate("intermediate"));
        byte[] key = store.getKey("broker", PASSWORD.toCharArray()).getEncoded();
        return TlsFiles.of(
                Files.writeString(directory.resolve("chain.pem"), chain),
                Files.writeString(directory.resolve("key.pem"), pem("PRIVATE KEY", key)),
                Files.writeString(directory.resolve("root.pem"), pem(store.getCertificate("root"))));
    }

    private static void keytool(Path store, String name, String... options) throws Exception {
        Path program = Path.of(System.getProperty("java.home"), "bin", "keytool");
        List<String> command = new ArrayList<>(List.of(program.toString(), "-genkeypair", "-alias", name));
        command.addAll(List.of("-dname", "CN=" + name, "-keyalg", "RSA", "-keysize", "2048", "-validity", "2"));
        command.addAll(List.of("-storetype", "PKCS12", "-keystore", store.toString(), "-storepass", PASSWORD));
        command.addAll(List.of(options));
        Process keytool = new ProcessBuilder(command).redirectErrorStream(true).start();
        keytool.getOutputStream().close(); // a question must not wait for an answer
        String said = new String(keytool.getInputStream().readAllBytes(), UTF_8);
        assertThat(keytool.waitFor()).as(said).isZero();
    }

    private static String pem(Certificate certificate) throws Exception {
        return pem("CERTIFICATE", certificate.getEncoded());
    }

    private static String pem(String label, byte[] bytes) {
        String body = Base64.getMimeEncoder().encodeToString(bytes);
        return "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";
    }
}
