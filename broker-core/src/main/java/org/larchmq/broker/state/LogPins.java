package org.larchmq.broker.state;

import java.util.TreeMap;

/**
 * Places in the log that somebody is reading, or has written and not made use of yet: the log is kept from the first of
 * them on. Gone with the process. Shard thread only.
 */
public final class LogPins {
    private final TreeMap<Long, Integer> places = new TreeMap<>();
    private long releases;

    public void pin(long physicalOffset) {
        places.merge(physicalOffset, 1, Integer::sum);
    }

    public void unpin(long physicalOffset) {
        releases++;
        places.computeIfPresent(physicalOffset, (place, count) -> count == 1 ? null : count - 1);
    }

    /** {@link Long#MAX_VALUE} when nothing is pinned. */
    long oldest() {
        return places.isEmpty() ? Long.MAX_VALUE : places.firstKey();
    }

    long releases() {
        return releases;
    }

    public boolean isEmpty() {
        return places.isEmpty();
    }
}
