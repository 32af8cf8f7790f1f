package org.larchmq.scram;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * Remembers salted passwords, as RFC 5802 allows a client to, so that only its first login is slow. A connection factory has one;
 * it loads no cryptography before its first use. Safe from any thread.
 */
public final class SaltedPasswords {
    private static final int MAX_ENTRIES = 256;

    private final Map<String, LazyBytes> byDigest = new ConcurrentHashMap<>();
    private final LazyBytes key = new LazyBytes();

    /** Threads that ask for the same value at once wait for one computation. */
    byte[] of(String password, byte[] salt, int iterations) {
        if (byDigest.size() >= MAX_ENTRIES) byDigest.clear();
        byte[] digestKey = key.get(() -> ScramCrypto.random(ScramCrypto.KEY_BYTES));
        byte[] digest = ScramCrypto.hmac(digestKey, iterations + "," + ScramCrypto.base64(salt) + "," + password);
        return byDigest.computeIfAbsent(ScramCrypto.base64(digest), absent -> new LazyBytes())
                .get(() -> ScramCrypto.saltedPassword(password, salt, iterations));
    }

    /** A value that is computed once, outside the map's monitors: a security provider may block. */
    private static final class LazyBytes {
        private final ReentrantLock lock = new ReentrantLock();
        private byte[] value; // guarded by lock

        byte[] get(Supplier<byte[]> computation) {
            lock.lock();
            try {
                if (value == null) value = computation.get();
                return value;
            } finally {
                lock.unlock();
            }
        }
    }
}
