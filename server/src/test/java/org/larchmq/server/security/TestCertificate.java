package org.larchmq.server.security;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import javax.naming.ldap.Rdn;
import javax.security.auth.x500.X500Principal;
import org.larchmq.message.ByteWriter;

/** A certificate with its key and chain. It is made in memory, because keytool needs a process for each one. */
record TestCertificate(KeyPair keys, List<X509Certificate> chain) {
    private static final HexFormat HEX = HexFormat.of();
    private static final byte[] VERSION_3 = HEX.parseHex("a003020102");
    private static final byte[] ECDSA_WITH_SHA_256 = HEX.parseHex("300a06082a8648ce3d040302");
    private static final byte[] IS_CA = HEX.parseHex("300f0603551d130101ff040530030101ff");
    /** The alternative names localhost and 127.0.0.1. */
    private static final byte[] LOOPBACK = HEX.parseHex("301a0603551d110413301182096c6f63616c686f737487047f000001");

    private static final int INTEGER = 0x02,
            BIT_STRING = 0x03,
            UTC_TIME = 0x17,
            GENERALIZED_TIME = 0x18,
            SEQUENCE = 0x30,
            EXTENSIONS = 0xA3;

    /** All certificates but those of CAs share it, which makes a large fleet cheap. */
    private static final KeyPair LEAF_KEYS = newKeys();

    static TestCertificate root(String subject) {
        KeyPair keys = newKeys();
        return new TestCertificate(keys, List.of()).sign(subject, keys, IS_CA);
    }

    TestCertificate subordinate(String subject) {
        return sign(subject, newKeys(), IS_CA);
    }

    TestCertificate issue(String name) {
        return sign("CN=" + Rdn.escapeValue(name), LEAF_KEYS, LOOPBACK);
    }

    X509Certificate certificate() {
        return chain.get(0);
    }

    private TestCertificate sign(String subject, KeyPair subjectKeys, byte[] extension) {
        byte[] name = new X500Principal(subject).getEncoded();
        byte[] content = der(
                SEQUENCE,
                VERSION_3,
                der(
                        INTEGER,
                        BigInteger.valueOf(1 + Integer.toUnsignedLong(subject.hashCode()))
                                .toByteArray()),
                ECDSA_WITH_SHA_256,
                chain.isEmpty() ? name : certificate().getSubjectX500Principal().getEncoded(),
                der(
                        SEQUENCE,
                        der(UTC_TIME, "200101000000Z".getBytes(US_ASCII)),
                        der(GENERALIZED_TIME, "21200101000000Z".getBytes(US_ASCII))),
                name,
                subjectKeys.getPublic().getEncoded(),
                der(EXTENSIONS, der(SEQUENCE, extension)));
        try {
            Signature signature = Signature.getInstance("SHA256withECDSA");
            signature.initSign(keys.getPrivate());
            signature.update(content);
            byte[] signed = der(SEQUENCE, content, ECDSA_WITH_SHA_256, der(BIT_STRING, new byte[1], signature.sign()));
            List<X509Certificate> longer = new ArrayList<>(chain);
            longer.add(0, (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(signed)));
            return new TestCertificate(subjectKeys, longer);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static byte[] der(int tag, byte[]... parts) {
        int length = Stream.of(parts).mapToInt(part -> part.length).sum();
        ByteWriter out = new ByteWriter(length + 4).putByte(tag);
        if (length < 0x80) out.putByte(length);
        else if (length < 0x100) out.putByte(0x81).putByte(length);
        else out.putByte(0x82).putShort(length);
        for (byte[] part : parts) out.putBytes(part);
        return out.toByteArray();
    }

    private static KeyPair newKeys() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(256);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    String certificatePem() throws GeneralSecurityException {
        return pem("CERTIFICATE", certificate().getEncoded());
    }

    /** Writes the chain and the key. */
    Path write(Path file) throws IOException, GeneralSecurityException {
        StringBuilder text = new StringBuilder();
        for (X509Certificate each : chain) text.append(pem("CERTIFICATE", each.getEncoded()));
        return Files.writeString(
                file, text + pem("PRIVATE KEY", keys.getPrivate().getEncoded()));
    }

    private static String pem(String label, byte[] der) {
        return "-----BEGIN " + label + "-----\n" + Base64.getMimeEncoder().encodeToString(der) + "\n-----END " + label
                + "-----\n";
    }
}
