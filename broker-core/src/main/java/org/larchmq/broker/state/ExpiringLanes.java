package org.larchmq.broker.state;

import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The lanes that have messages which may expire, so that nobody has to look at the others. Soft. Shard thread only. */
public final class ExpiringLanes {
    /** In the order in which they came, so that a simulation sweeps them the same way each time. */
    private final Set<Lane> lanes = new LinkedHashSet<>();

    private Runnable listener = () -> {};

    /** Notes that the message at a place of the log's queue may expire then. */
    public void note(Lane lane, long queueOffset, long expirationMillis) {
        lane.expiry().note(queueOffset, expirationMillis);
        add(lane);
    }

    /** Notes that the last message in memory may expire then. */
    void noteLastInMemory(Lane lane, long expirationMillis) {
        lane.inMemory().expiry().note(lane.inMemory().endOffset() - 1, expirationMillis);
        add(lane);
    }

    private void add(Lane lane) {
        if (!lane.markMayExpire()) return;
        lanes.add(lane);
        listener.run();
    }

    /** @param told when there are messages that may expire */
    public void onSome(Runnable told) {
        listener = told;
        if (!lanes.isEmpty()) told.run();
    }

    /** Those that have such messages. */
    public Set<Lane> all() {
        return Collections.unmodifiableSet(lanes);
    }

    /** Forgets a lane in which nothing may expire any more. To be called when it was looked through. */
    public void lookedThrough(Lane lane) {
        if (!lane.expiry().isEmpty() || !lane.inMemory().expiry().isEmpty()) return;
        lanes.remove(lane);
        lane.forgetMayExpire();
    }

    /** Forgets all that was noted of the log's queues. For a follower: when it leads, it learns that from the rows again. */
    public void forgetLogged() {
        for (Lane lane : List.copyOf(lanes)) {
            lane.expiry().forgetBelow(Long.MAX_VALUE);
            lookedThrough(lane);
        }
    }

    void remove(Lane lane) {
        lanes.remove(lane);
    }
}
