package org.larchmq.scram;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Remembers salted passwords, as RFC 5802 allows a client to, so that only its first login is slow. A connection factory has one;
 * it loads no cryptography before its first use. Safe from any thread.
 */
public final class SaltedPasswords {
    private static final int MAX_ENTRIES = 256;

    private final Map<String, byte[]> byDigest = new ConcurrentHashMap<>();
    private byte[] key; // guarded by this

    /** Threads that ask for the same value at once wait for one computation. */
    byte[] of(String password, byte[] salt, int iterations) {
        if (byDigest.size() >= MAX_ENTRIES) byDigest.clear();
        byte[] digest = ScramCrypto.hmac(key(), iterations + "," + ScramCrypto.base64(salt) + "," + password);
        return byDigest.computeIfAbsent(
                ScramCrypto.base64(digest), absent -> ScramCrypto.saltedPassword(password, salt, iterations));
    }

    private synchronized byte[] key() {
        if (key == null) key = ScramCrypto.random(ScramCrypto.KEY_BYTES);
        return key;
    }
}
