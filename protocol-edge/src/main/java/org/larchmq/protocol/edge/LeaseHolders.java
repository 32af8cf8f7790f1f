package org.larchmq.protocol.edge;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Keeps the clients that were sent away while they could still hand prefetched messages to their application. A client gives its
 * lease up by closing its connection; one that is cut off keeps it until it is over. Safe from any thread.
 */
public final class LeaseHolders {
    private final Map<ClientConnection, Long> untilNanos = new ConcurrentHashMap<>();

    /** Adds a connection, which the broker must leave open for the rest of its lease. */
    public void add(ClientConnection connection, long leftMillis) {
        untilNanos.put(connection, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(leftMillis));
        connection.whenClosed(() -> untilNanos.remove(connection));
    }

    public boolean isAnyLeft() {
        long now = System.nanoTime();
        return untilNanos.values().stream().anyMatch(until -> until - now > 0);
    }
}
