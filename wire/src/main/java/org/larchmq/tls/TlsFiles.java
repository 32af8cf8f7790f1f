package org.larchmq.tls;

import java.nio.file.Path;
import java.util.Objects;

/**
 * Names the files that one end of TLS connections has. Each is in PEM, DER, PKCS12 or JKS format.
 *
 * @param certificate   own certificate, followed by those that it is signed with; null for none
 * @param key           private key of that certificate; null when the certificate's file has it, too
 * @param keyPassword   for an encrypted key or a store
 * @param trust         certificates that the other end's must be, or be signed with; null for those that the JVM trusts
 * @param trustPassword for a store
 */
public record TlsFiles(Path certificate, Path key, Password keyPassword, Path trust, Password trustPassword) {
    public TlsFiles {
        Objects.requireNonNull(keyPassword, "keyPassword");
        Objects.requireNonNull(trustPassword, "trustPassword");
        if (key != null && certificate == null) {
            throw new IllegalArgumentException("there is a key and no certificate for it");
        }
    }

    /** With PEM files whose key is not encrypted. */
    public static TlsFiles of(Path certificate, Path key, Path trust) {
        return new TlsFiles(certificate, key, Password.NONE, trust, Password.NONE);
    }
}
