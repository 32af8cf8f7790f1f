package org.larchmq.tls;

import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.PKCS8EncodedKeySpec;

/** Reads PKCS#8, PKCS#1 and SEC 1 private keys (PEM or DER, plain or encrypted) and checks them against a certificate. */
final class PrivateKeys {
    private PrivateKeys() {}

    /**
     * @param publicKey of the certificate that the key belongs to
     * @param password  for an encrypted key
     * @throws GeneralSecurityException saying what is wrong, without a subject
     */
    static PrivateKey read(byte[] file, PublicKey publicKey, String password) throws GeneralSecurityException {
        Der encoded = Pem.isPem(file) ? firstKey(file, password) : Der.parse(file);
        boolean isEncrypted = encoded.child(0).tag() == Der.SEQUENCE;
        if (isEncrypted && encoded.child(1).tag() != Der.OCTET_STRING)
            throw new GeneralSecurityException("has no private key");
        Der pkcs8 = asPkcs8(isEncrypted ? KeyDecryption.pkcs8(encoded, password) : encoded, publicKey);
        KeyFactory factory = KeyFactory.getInstance(publicKey.getAlgorithm());
        try {
            PrivateKey key = factory.generatePrivate(new PKCS8EncodedKeySpec(pkcs8.encoded()));
            if (belongTogether(key, publicKey)) return key;
        } catch (GeneralSecurityException otherAlgorithm) {
            throw mismatch(publicKey, otherAlgorithm);
        }
        throw mismatch(publicKey, null);
    }

    private static Der firstKey(byte[] pem, String password) throws GeneralSecurityException {
        for (Pem.Block block : Pem.blocks(pem)) {
            if (!block.label().endsWith("PRIVATE KEY")) continue;
            return block.dekInfo().isEmpty() ? Der.parse(block.bytes()) : KeyDecryption.traditional(block, password);
        }
        throw new GeneralSecurityException("has no private key");
    }

    /** PKCS#8 wraps a PKCS#1 or SEC 1 key with an algorithm identifier, which is the same as in the public key. */
    private static Der asPkcs8(Der key, PublicKey publicKey) {
        if (key.child(1).tag() == Der.SEQUENCE) return key;
        Der algorithm = Der.parse(publicKey.getEncoded()).child(0);
        return Der.sequence(new Der(Der.INTEGER, new byte[] {0}), algorithm, new Der(Der.OCTET_STRING, key.encoded()));
    }

    private static GeneralSecurityException mismatch(PublicKey publicKey, Exception cause) {
        return new GeneralSecurityException(
                "has a key that does not match the first certificate (" + publicKey.getAlgorithm()
                        + "). Remedy: use the key of that certificate; in a chain, put the leaf certificate first",
                cause);
    }

    private static boolean belongTogether(PrivateKey key, PublicKey publicKey) throws GeneralSecurityException {
        String algorithm = switch (publicKey.getAlgorithm()) {
            case "RSA" -> "SHA256withRSA";
            case "EC" -> "SHA256withECDSA";
            case "EdDSA" -> "EdDSA";
            default -> null;
        };
        if (algorithm == null) return true; // the handshake will find out
        byte[] anything = {1, 2, 3};
        Signature signature = Signature.getInstance(algorithm);
        signature.initSign(key);
        signature.update(anything);
        byte[] signed = signature.sign();
        signature.initVerify(publicKey);
        signature.update(anything);
        return signature.verify(signed);
    }
}
