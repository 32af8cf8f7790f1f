package org.larchmq.tls;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.NullMarked;

/** Decrypts password-protected private keys with the JDK's ciphers. Exception messages have no subject. */
@NullMarked
final class KeyDecryption {
    // DER-encoded object identifiers of RFC 8018 and RFC 7914
    private static final String PBES2 = "2a864886f70d01050d";
    private static final String PBKDF2 = "2a864886f70d01050c";
    private static final String SCRYPT = "2b06010401da47040b";
    private static final Map<String, String> HMACS = Map.of(
            "2a864886f70d0207", "HmacSHA1",
            "2a864886f70d0208", "HmacSHA224",
            "2a864886f70d0209", "HmacSHA256",
            "2a864886f70d020a", "HmacSHA384",
            "2a864886f70d020b", "HmacSHA512");
    private static final List<CbcCipher> CIPHERS = List.of(
            new CbcCipher("DES-EDE3-CBC", "2a864886f70d0307", "DESede", 24),
            new CbcCipher("AES-128-CBC", "608648016503040102", "AES", 16),
            new CbcCipher("AES-192-CBC", "608648016503040116", "AES", 24),
            new CbcCipher("AES-256-CBC", "60864801650304012a", "AES", 32));
    private static final int MAX_ITERATIONS = 10_000_000;
    private static final int PEM_SALT_BYTES = 8;

    private record CbcCipher(String pemName, String oid, String algorithm, int keyBytes) {
        Der decrypt(byte[] key, byte[] iv, byte[] encrypted) throws GeneralSecurityException {
            Cipher cipher = Cipher.getInstance(algorithm + "/CBC/PKCS5Padding");
            try {
                cipher.init(
                        Cipher.DECRYPT_MODE, new SecretKeySpec(key, 0, keyBytes, algorithm), new IvParameterSpec(iv));
                Der decrypted = Der.parse(cipher.doFinal(encrypted));
                decrypted.child(1); // a wrong password yields valid padding once in 256 times
                return decrypted;
            } catch (GeneralSecurityException | IllegalArgumentException e) {
                throw wrongPassword(e);
            }
        }
    }

    private KeyDecryption() {}

    /** Decrypts an EncryptedPrivateKeyInfo. The JDK's own PBES2 parser rejects 3DES and non-ASCII passwords. */
    static Der pkcs8(Der info, String password) throws GeneralSecurityException {
        requirePassword(password);
        Der scheme = info.child(0);
        if (!scheme.child(0).hex().equals(PBES2)) return pbes1(info, password);
        Der encryption = scheme.child(1).child(1);
        CbcCipher cipher = CIPHERS.stream()
                .filter(known -> known.oid.equals(encryption.child(0).hex()))
                .findFirst()
                .orElseThrow(() -> unsupported("a cipher other than AES-CBC or 3DES"));
        byte[] key = deriveKey(scheme.child(1).child(0), password, cipher.keyBytes);
        return cipher.decrypt(key, encryption.child(1).content(), info.child(1).content());
    }

    private static byte[] deriveKey(Der function, String password, int keyBytes) throws GeneralSecurityException {
        String oid = function.child(0).hex();
        if (!oid.equals(PBKDF2))
            throw unsupported(oid.equals(SCRYPT) ? "scrypt" : "an unknown key derivation function");
        Der parameters = function.child(1);
        int iterations = new BigInteger(1, parameters.child(1).content()).intValue();
        if (iterations < 1 || iterations > MAX_ITERATIONS) throw unsupported(iterations + " PBKDF2 iterations");
        Der last = parameters.child(parameters.children().size() - 1);
        String hmac = last.tag() == Der.SEQUENCE ? HMACS.get(last.child(0).hex()) : "HmacSHA1";
        if (hmac == null) throw unsupported("an unknown PBKDF2 hash function");
        var spec = new PBEKeySpec(password.toCharArray(), parameters.child(0).content(), iterations, 8 * keyBytes);
        return SecretKeyFactory.getInstance("PBKDF2With" + hmac)
                .generateSecret(spec)
                .getEncoded();
    }

    private static Der pbes1(Der encrypted, String password) throws GeneralSecurityException {
        try {
            var info = new EncryptedPrivateKeyInfo(encrypted.encoded());
            var keys = SecretKeyFactory.getInstance(info.getAlgName());
            return Der.parse(info.getKeySpec(keys.generateSecret(new PBEKeySpec(password.toCharArray())))
                    .getEncoded());
        } catch (IOException | NoSuchAlgorithmException e) {
            throw unsupported("an unknown scheme");
        } catch (GeneralSecurityException e) {
            throw wrongPassword(e);
        }
    }

    /** Decrypts OpenSSL's traditional PEM encryption, whose key is a chain of MD5 hashes of password and salt. */
    static Der traditional(Pem.Block block, String password) throws GeneralSecurityException {
        requirePassword(password);
        String[] cipherAndIv = block.dekInfo().split(",", 2);
        CbcCipher cipher = CIPHERS.stream()
                .filter(known -> known.pemName.equals(cipherAndIv[0]))
                .findFirst()
                .orElseThrow(() -> unsupported(cipherAndIv[0]));
        byte[] iv = HexFormat.of().parseHex(cipherAndIv[1]);
        MessageDigest md5 = MessageDigest.getInstance("MD5");
        var key = new ByteArrayOutputStream();
        byte[] hash = {};
        while (key.size() < cipher.keyBytes) {
            md5.update(hash);
            md5.update(password.getBytes(StandardCharsets.UTF_8));
            hash = md5.digest(Arrays.copyOf(iv, PEM_SALT_BYTES));
            key.writeBytes(hash);
        }
        return cipher.decrypt(key.toByteArray(), iv, block.bytes());
    }

    private static void requirePassword(String password) throws GeneralSecurityException {
        if (!password.isEmpty()) return;
        throw new GeneralSecurityException(
                "has an encrypted key, but no password is set. Remedy: set tls.keyPasswordFile"
                        + " on a broker, or keyPassword on a client");
    }

    private static GeneralSecurityException wrongPassword(Exception cause) {
        return new GeneralSecurityException("has a key that the given password does not decrypt", cause);
    }

    private static GeneralSecurityException unsupported(String scheme) {
        return new GeneralSecurityException("has a key encrypted with " + scheme + ", which is not supported. Remedy:"
                + " convert it with `openssl pkcs8 -topk8 -v2 aes-256-cbc -in OLD -out NEW`");
    }
}
