package org.larchmq.broker.access;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Allows ten wrong passwords a minute for each address and user. Safe from any thread. */
public final class WrongPasswords {
    /** What a caller is told who has to wait. */
    public static final String TOO_MANY =
            "too many wrong passwords for this user have come from this address; check the password and wait a minute";

    private static final int PER_USER = 10;

    /** Keeps one address from trying a password on every user, and from pushing its own entries out of the table. */
    private static final int PER_ADDRESS = 100;

    private static final int MAX_ADDRESSES = 10_000;
    private static final long WINDOW_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Map<String, Deque<Attempt>> byAddress = new LinkedHashMap<>(16, 0.75f, true);

    /** Holds a hash, since strangers choose the names and their lengths. */
    private record Attempt(int userHash, long atNanos) {}

    /** Whether the caller must not learn now whether a password is right. */
    public synchronized boolean isBlocked(Caller caller, long nowNanos) {
        Deque<Attempt> attempts = byAddress.get(caller.address());
        if (attempts == null) return false;
        attempts.removeIf(attempt -> nowNanos - attempt.atNanos >= WINDOW_NANOS);
        int user = caller.user().hashCode();
        return attempts.size() >= PER_ADDRESS
                || attempts.stream().filter(attempt -> attempt.userHash == user).count() >= PER_USER;
    }

    /**
     * Counts a password that was checked. Returns whether the caller may be told the result: deciding that only now keeps
     * guesses that are made at the same time within the limit.
     */
    public synchronized boolean mayTell(Caller caller, boolean isRight, long nowNanos) {
        if (isBlocked(caller, nowNanos)) return false;
        if (isRight) return true;
        byAddress
                .computeIfAbsent(caller.address(), absent -> new ArrayDeque<>())
                .add(new Attempt(caller.user().hashCode(), nowNanos));
        if (byAddress.size() > MAX_ADDRESSES)
            byAddress.remove(byAddress.keySet().iterator().next());
        return true;
    }
}
