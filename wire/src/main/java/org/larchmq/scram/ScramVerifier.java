package org.larchmq.scram;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a broker stores in place of a password: enough to check a login, but not to make one. Its text is that of RFC 5803,
 * {@code SCRAM-SHA-256$ITERATIONS:SALT$STORED_KEY:SERVER_KEY}. Immutable.
 */
public final class ScramVerifier {
    /** The name of the mechanism. */
    public static final String MECHANISM = "SCRAM-SHA-256";

    /** The lowest count that RFC 7677 accepts. */
    public static final int MIN_ITERATIONS = 4096;

    /** Bounds the work that a false broker can make a client do. */
    static final int MAX_ITERATIONS = 2_000_000;

    /** The client does this work, and one with a fraction of a processor must finish within the handshake timeout. */
    private static final int DEFAULT_ITERATIONS = 100_000;

    private static final int SALT_BYTES = 16;
    private static final Pattern TEXT = Pattern.compile(MECHANISM + "\\$(\\d{1,8}):([^$]{24})\\$([^:]{44}):(.{44})");

    private final int iterations;
    private final byte[] salt;
    private final byte[] storedKey;
    private final byte[] serverKey;

    private ScramVerifier(int iterations, byte[] salt, byte[] storedKey, byte[] serverKey) {
        if (iterations < MIN_ITERATIONS || iterations > MAX_ITERATIONS) {
            throw new IllegalArgumentException(
                    "a verifier must have from " + MIN_ITERATIONS + " to " + MAX_ITERATIONS + " iterations");
        }
        if (salt.length != SALT_BYTES
                || storedKey.length != ScramCrypto.KEY_BYTES
                || serverKey.length != ScramCrypto.KEY_BYTES) {
            throw new IllegalArgumentException("a verifier must have a salt of 16 bytes and keys of 32");
        }
        this.iterations = iterations;
        this.salt = salt.clone();
        this.storedKey = storedKey;
        this.serverKey = serverKey;
    }

    /** Makes the verifier of a password with a random salt. Slow. @throws IllegalArgumentException for an unusable password */
    public static ScramVerifier of(String password) {
        return of(password, DEFAULT_ITERATIONS);
    }

    /** Makes a verifier with another cost; see {@link #of(String)}. */
    public static ScramVerifier of(String password, int iterations) {
        if (password.isEmpty())
            throw new IllegalArgumentException("the password must not be empty; choose a long random one");
        byte[] salt = ScramCrypto.random(SALT_BYTES);
        return ofSaltedPassword(ScramCrypto.saltedPassword(password, salt, iterations), salt, iterations);
    }

    /** Makes the verifier from a PBKDF2-HMAC-SHA256 hash, without the password. */
    public static ScramVerifier ofSaltedPassword(byte[] hash, byte[] salt, int iterations) {
        return new ScramVerifier(
                iterations, salt, ScramCrypto.hash(ScramCrypto.clientKey(hash)), ScramCrypto.serverKey(hash));
    }

    /** Returns a verifier that no password matches. */
    public static ScramVerifier ofNobody() {
        return ofSaltedPassword(
                ScramCrypto.random(ScramCrypto.KEY_BYTES), ScramCrypto.random(SALT_BYTES), DEFAULT_ITERATIONS);
    }

    /** Returns a key for {@link #decoyFor} that is the same for the same secret, which must be random and not empty. */
    public static ScramVerifier ofSecret(String secret) {
        return ofSaltedPassword(secret.getBytes(StandardCharsets.UTF_8), new byte[SALT_BYTES], DEFAULT_ITERATIONS);
    }

    /** @throws IllegalArgumentException says what is wrong, without quoting the text */
    public static ScramVerifier parse(String text) {
        Matcher parts = TEXT.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException(
                    "a verifier must have the form " + MECHANISM + "$iterations:salt$storedKey:serverKey");
        }
        Base64.Decoder base64 = Base64.getDecoder();
        return new ScramVerifier(
                Integer.parseInt(parts.group(1)),
                base64.decode(parts.group(2)),
                base64.decode(parts.group(3)),
                base64.decode(parts.group(4)));
    }

    /**
     * Returns a stand-in for a user who does not exist. No password matches it, it costs as much as this verifier, and its
     * salt is the same at every login, as that of a real user is.
     *
     * @param key the secret from which the salt derives
     */
    public ScramVerifier decoyFor(String user, ScramVerifier key) {
        byte[] decoySalt = Arrays.copyOf(ScramCrypto.hmac(key.serverKey, "decoy " + user), SALT_BYTES);
        return new ScramVerifier(
                iterations, decoySalt, new byte[ScramCrypto.KEY_BYTES], new byte[ScramCrypto.KEY_BYTES]);
    }

    /** Checks a password. Slow, and equally so for a right and a wrong one. */
    public boolean matches(String password) {
        return isClientKey(ScramCrypto.clientKey(ScramCrypto.saltedPassword(password, salt, iterations)));
    }

    boolean acceptsProof(byte[] proof, String authMessage) {
        return isClientKey(ScramCrypto.xor(proof, ScramCrypto.hmac(storedKey, authMessage)));
    }

    private boolean isClientKey(byte[] key) {
        return MessageDigest.isEqual(storedKey, ScramCrypto.hash(key));
    }

    String sign(String authMessage) {
        return ScramCrypto.base64(ScramCrypto.hmac(serverKey, authMessage));
    }

    /** Returns the attributes from which a client derives its keys. */
    String saltAndIterations() {
        return "s=" + ScramCrypto.base64(salt) + ",i=" + iterations;
    }

    /** Returns the form that is stored. */
    public String text() {
        return MECHANISM + "$" + iterations + ":" + ScramCrypto.base64(salt) + "$" + ScramCrypto.base64(storedKey) + ":"
                + ScramCrypto.base64(serverKey);
    }
}
