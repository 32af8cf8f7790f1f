package org.larchmq.broker.access;

import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Counts the sessions of users with the limit {@link UserLimit#SESSIONS}. The broker knows a JMS session only as the producer id in
 * its messages: the guard counts it in at its first message, and the protocol says when it was closed. A connection is named by
 * the {@link Caller} object of its login. Safe from any thread.
 */
public final class SendingSessions {
    private final Map<Caller, Set<Long>> ofConnection = new IdentityHashMap<>();
    private final Map<String, Integer> ofUser = new HashMap<>();

    /** Counts a session in, unless its user has the most already. Returns whether it may send. */
    public synchronized boolean admits(Caller connection, long producerId, long most) {
        Set<Long> known = ofConnection.computeIfAbsent(connection, absent -> new HashSet<>());
        if (known.contains(producerId)) return true;
        if (ofUser.getOrDefault(connection.user(), 0) >= most) return false;
        known.add(producerId);
        count(connection, 1);
        return true;
    }

    public synchronized void closed(Caller connection, long producerId) {
        Set<Long> known = ofConnection.get(connection);
        if (known != null && known.remove(producerId)) count(connection, -1);
    }

    /** Counts all sessions of a connection out. */
    public synchronized void ended(Caller connection) {
        Set<Long> known = ofConnection.remove(connection);
        if (known != null && !known.isEmpty()) count(connection, -known.size());
    }

    /** Forgets all connections, when a broker begins to serve. */
    public synchronized void clear() {
        ofConnection.clear();
        ofUser.clear();
    }

    private void count(Caller connection, int more) {
        ofUser.merge(connection.user(), more, (before, same) -> before + more == 0 ? null : before + more);
    }
}
