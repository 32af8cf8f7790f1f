package org.larchmq.scram;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Remembers salted passwords, as RFC 5802 allows a client to, so that only its first login is slow. Safe from any thread. */
final class SaltedPasswords {
    private static final int MAX_ENTRIES = 256;

    private final byte[] key = ScramCrypto.random(ScramCrypto.KEY_BYTES);
    private final Map<String, byte[]> byDigest = new ConcurrentHashMap<>();

    /** Threads that ask for the same value at once wait for one computation. */
    byte[] of(String password, byte[] salt, int iterations) {
        if (byDigest.size() >= MAX_ENTRIES) byDigest.clear();
        byte[] digest = ScramCrypto.hmac(key, iterations + "," + ScramCrypto.base64(salt) + "," + password);
        return byDigest.computeIfAbsent(
                ScramCrypto.base64(digest), absent -> ScramCrypto.saltedPassword(password, salt, iterations));
    }
}
