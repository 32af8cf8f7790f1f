package org.larchmq.server.security;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.larchmq.scram.ScramVerifier;

/**
 * Temporary messaging logins for the owners of other members' data directories, whose own secrets only their brokers know.
 * Only verifiers are kept, in memory. Thread safe.
 */
@NullMarked
public final class OwnerLogins {
    /** No user's name can begin with this. */
    public static final String PREFIX = LocalSecret.USER + ":";

    /** A command connects to a shard only when it first needs it. */
    static final Duration LIFETIME = Duration.ofHours(1);

    static final int MAX_LOGINS = 10_000;

    private record Admitted(ScramVerifier verifier, long endNanos) {}

    private final Map<String, Admitted> byName = new LinkedHashMap<>();
    private final LongSupplier nanoTime;

    OwnerLogins(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Admits the login name {@link #PREFIX} + id. At the limit, it replaces the oldest one. */
    public synchronized void admit(String id, ScramVerifier verifier) {
        if (byName.size() >= MAX_LOGINS)
            byName.remove(byName.keySet().iterator().next());
        byName.put(PREFIX + id, new Admitted(verifier, nanoTime.getAsLong() + LIFETIME.toNanos()));
    }

    synchronized Optional<ScramVerifier> verifierOf(String name) {
        return Optional.ofNullable(byName.get(name))
                .filter(login -> nanoTime.getAsLong() - login.endNanos() < 0)
                .map(Admitted::verifier);
    }
}
