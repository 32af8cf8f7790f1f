package org.larchmq.tls;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * Makes a certificate that is signed with its own key, for trying out and for tests: whoever is to trust it needs a copy. The
 * JDK's keytool makes it, since the JDK has no such method.
 */
public final class SelfSigned {
    private static final String ALIAS = "larchmq";
    private static final String ADDRESS = "[0-9.]+|.*:.*";
    private static final String PASSWORD = "LARCHMQ_KEYTOOL_PASSWORD";

    private SelfSigned() {}

    /**
     * Writes certificate.pem and key.pem, which only its owner may read.
     *
     * @param directory is created; it must have neither file
     * @param names     host names and addresses that the certificate is valid for
     * @throws IOException also when one of the files is there
     */
    public static TlsFiles write(Path directory, List<String> names, int days) throws IOException {
        return write(directory, names, 0, days);
    }

    /**
     * Writes a certificate that is valid from another day than today; see {@link #write(Path, List, int)}.
     *
     * @param startsInDays negative for a day in the past
     */
    public static TlsFiles write(Path directory, List<String> names, int startsInDays, int days) throws IOException {
        Path certificate = directory.resolve("certificate.pem");
        Path key = directory.resolve("key.pem");
        for (Path file : List.of(certificate, key)) {
            if (Files.exists(file)) throw new IOException(file + " already exists, and is not overwritten");
        }
        Files.createDirectories(directory);
        Path made = directory.resolve("keytool-" + UUID.randomUUID() + ".p12");
        String password = UUID.randomUUID().toString();
        try {
            keytool(made, password, names, startsInDays, days);
            KeyStore store = KeyStore.getInstance("PKCS12");
            try (InputStream in = Files.newInputStream(made)) {
                store.load(in, password.toCharArray());
            }
            byte[] secret = store.getKey(ALIAS, password.toCharArray()).getEncoded();
            create(key, "PRIVATE KEY", secret, "rw-------");
            create(certificate, "CERTIFICATE", store.getCertificate(ALIAS).getEncoded(), "rw-r--r--");
        } catch (GeneralSecurityException e) {
            throw new IOException("the output of keytool cannot be read: " + e.getMessage(), e);
        } finally {
            Files.deleteIfExists(made);
        }
        return TlsFiles.of(certificate, key, certificate);
    }

    private static void keytool(Path store, String password, List<String> names, int startsInDays, int days)
            throws IOException {
        List<String> alternatives = new ArrayList<>();
        for (String name : names) alternatives.add((name.matches(ADDRESS) ? "ip:" : "dns:") + name);
        Path program = Path.of(System.getProperty("java.home"), "bin", "keytool");
        ProcessBuilder builder = new ProcessBuilder(List.of(
                        program.toString(),
                        "-J-XX:TieredStopAtLevel=1",
                        // the store is temporary, and its random password needs no stretching
                        "-J-Dkeystore.pkcs12.keyPbeIterationCount=1",
                        "-J-Dkeystore.pkcs12.certPbeIterationCount=1",
                        "-J-Dkeystore.pkcs12.macIterationCount=1",
                        "-genkeypair",
                        "-alias",
                        ALIAS,
                        "-keyalg",
                        "EC",
                        "-groupname",
                        "secp256r1",
                        "-startdate",
                        (startsInDays < 0 ? "" : "+") + startsInDays + "d",
                        "-validity",
                        "" + days,
                        "-dname",
                        "CN=" + names.get(0).replaceAll("[^A-Za-z0-9.:_-]", "_"),
                        "-ext",
                        "san=" + String.join(",", alternatives),
                        "-storetype",
                        "PKCS12",
                        "-keystore",
                        store.toString(),
                        "-storepass:env",
                        PASSWORD))
                .redirectErrorStream(true);
        builder.environment().put(PASSWORD, password); // arguments can be seen by every user of the machine
        Process keytool = builder.start();
        String said = new String(keytool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        try {
            if (keytool.waitFor() != 0) throw new IOException("keytool has failed: " + said.strip());
        } catch (InterruptedException e) {
            keytool.destroy();
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while keytool made a certificate", e);
        }
    }

    private static void create(Path file, String label, byte[] bytes, String permissions) throws IOException {
        String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(bytes);
        String text = "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";
        boolean isPosix = FileSystems.getDefault().supportedFileAttributeViews().contains("posix");
        FileAttribute<?>[] access = isPosix
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
                }
                : new FileAttribute<?>[0];
        var options = Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        try (var out = Files.newByteChannel(file, options, access)) {
            out.write(ByteBuffer.wrap(text.getBytes(StandardCharsets.US_ASCII)));
        }
    }
}
