package org.larchmq.protocol.rocketmq.emulation;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * The consumers that have locked queues most recently, over all connections. One that loses its connection between its lock and its
 * first pull would otherwise look like a concurrent consumer. Thread safe.
 */
@NullMarked
public final class OrderlyClients {
    private static final int MAX_REMEMBERED = 4096;

    private final Set<List<String>> recent = new LinkedHashSet<>();

    synchronized void add(String clientId, String group) {
        remove(clientId, group);
        if (recent.size() == MAX_REMEMBERED) recent.remove(recent.iterator().next());
        recent.add(List.of(clientId, group));
    }

    synchronized void remove(String clientId, String group) {
        recent.remove(List.of(clientId, group));
    }

    synchronized boolean contains(String clientId, String group) {
        return recent.contains(List.of(clientId, group));
    }
}
