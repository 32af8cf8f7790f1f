package org.larchmq.broker.access;

import java.security.SecureRandom;
import java.util.HexFormat;
import org.jspecify.annotations.NullMarked;

/** Credentials for a protocol that signs its requests. Checking an HMAC takes the secret itself, so it is never the password. */
@NullMarked
public record AccessKey(String id, String secret) {
    public AccessKey {
        if (!id.matches("[\\w.-]{1,128}"))
            throw new IllegalArgumentException("an access key must have 1 to 128 letters, digits, '_', '.' or '-'");
        if (!secret.matches("\\p{Graph}{6,256}"))
            throw new IllegalArgumentException(
                    "the secret of an access key must have 6 to 256 ASCII characters, without spaces");
    }

    public static AccessKey generate() {
        return new AccessKey("LK" + randomHex(8), randomHex(20));
    }

    private static String randomHex(int count) {
        byte[] bytes = new byte[count];
        new SecureRandom().nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    /** Omits the secret. */
    @Override
    public String toString() {
        return id;
    }
}
