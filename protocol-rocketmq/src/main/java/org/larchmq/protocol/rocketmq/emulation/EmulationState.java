package org.larchmq.protocol.rocketmq.emulation;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;

/** What the emulation shares between connections. Thread-safe. */
@NullMarked
public final class EmulationState {
    final OrderlyClients orderly = new OrderlyClients();
    /** The uncommitted deliveries of all sessions, by token. */
    final Map<Long, Retries.Delivered> uncommitted = new ConcurrentHashMap<>();
}
