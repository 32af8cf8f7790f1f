package org.larchmq.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Keys and certificates as the openssl command writes them. */
@Tag("integration")
class OpenSslFormatsTest {
    @TempDir
    static Path directory;

    @BeforeAll
    static void createKeys() throws Exception {
        Files.writeString(directory.resolve("password"), "größe-" + UUID.randomUUID());
        Files.writeString(directory.resolve("ascii"), UUID.randomUUID().toString());
        openssl("genrsa -out rsa.key 2048");
        openssl("ecparam -genkey -name prime256v1 -out ec.key");
        openssl("genpkey -algorithm ed25519 -out ed.key");
        for (String name : List.of("rsa", "ec", "ed")) {
            openssl("req -x509 -key %s.key -out %<s.crt -subj /CN=%<s -addext subjectAltName=IP:127.0.0.1"
                    .formatted(name));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "rsa, rsa -traditional, password",
        "rsa, rsa -traditional -outform der, password",
        "rsa, rsa -traditional -aes256, password",
        "rsa, rsa -traditional -des3, password",
        "rsa, pkcs8 -topk8, password",
        "rsa, pkcs8 -topk8 -v2 des3, password",
        "rsa, pkcs8 -topk8 -v2 aes192 -v2prf hmacWithSHA1, password",
        "rsa, pkcs8 -topk8 -v1 PBE-SHA1-3DES, ascii",
        "rsa, pkcs8 -topk8 -outform der, password",
        "ec, ec -aes128, password",
        "ec, ec -outform der, password",
        "ed, pkcs8 -topk8, password"
    })
    void convertedKeyMakesAConnection(String name, String conversion, String password) throws Exception {
        openssl(conversion + " -in " + name + ".key -out converted -passout file:" + password);
        assertConnects(load(name + ".crt", "converted", password));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "x509 -text -in",
                "x509 -outform der -in",
                "crl2pkcs7 -nocrl -certfile",
                "crl2pkcs7 -nocrl -outform der -certfile",
                "pkcs12 -export -inkey ec.key -passout file:ascii -in"
            })
    void convertedCertificateMakesAConnection(String conversion) throws Exception {
        openssl(conversion + " ec.crt -out converted");
        assertConnects(load("converted", "ec.key", "ascii"));
    }

    @Test
    void keyOfAnotherAlgorithmIsReportedAsAMismatch() throws Exception {
        Files.writeString(
                directory.resolve("chain.crt"),
                Files.readString(directory.resolve("ec.crt")) + Files.readString(directory.resolve("rsa.crt")));
        Map.of("rsa.crt", "ec.key", "chain.crt", "rsa.key", "ec.crt", "ed.key")
                .forEach((certificate, key) -> assertThatThrownBy(() -> load(certificate, key, "ascii"))
                        .hasMessageContainingAll(key, "does not match the first certificate"));
    }

    @ParameterizedTest
    @CsvSource({
        "pkcs8 -topk8 -scrypt, encrypted with scrypt",
        "rsa -traditional -camellia128, CAMELLIA-128-CBC",
        "rsa -traditional -aes256, does not decrypt",
        "pkcs8 -topk8 -v2 des3, does not decrypt"
    })
    void unsupportedEncryptionAndWrongPasswordAreNamed(String conversion, String message) throws Exception {
        openssl(conversion + " -in rsa.key -out converted -passout file:password");
        assertThatThrownBy(() -> load("rsa.crt", "converted", "ascii")).hasMessageContaining(message);
    }

    private static void assertConnects(Tls tls) throws Exception {
        assertThat(CurrentTlsTest.exchange(tls.context(), tls.context())).isEqualTo("TLSv1.3");
    }

    private static Tls load(String certificate, String key, String passwordFile) throws TlsException {
        Password password = Password.inFile(directory.resolve(passwordFile));
        Path chain = directory.resolve(certificate);
        return new CurrentTls(new TlsFiles(chain, directory.resolve(key), password, chain, password)).read();
    }

    private static void openssl(String arguments) throws Exception {
        Process process = new ProcessBuilder(("openssl " + arguments).split(" "))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }
}
