package org.larchmq.broker.state;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Places in the log that somebody is reading, or has written and not made use of yet: the log is kept from the first of
 * them on. Gone with the process. Shard thread only.
 */
public final class LogPins {
    private final TreeMap<Long, Integer> places = new TreeMap<>();
    private final Map<Transfer, Long> transfers = new HashMap<>();
    private long releases;

    /** A large message in transit. Relocation cannot move it, so it keeps all later segments, however small it is. */
    public interface Transfer {
        /** For a person. */
        String description();

        int bytes();
    }

    public void pin(long physicalOffset, Transfer transfer) {
        transfers.put(transfer, physicalOffset);
        pin(physicalOffset);
    }

    /** Does nothing if the transfer has no pin. */
    public void unpin(Transfer transfer) {
        Long physicalOffset = transfers.remove(transfer);
        if (physicalOffset != null) unpin(physicalOffset);
    }

    /** Returns the transfers that pin the earliest offsets. */
    List<Transfer> oldestTransfers(int limit) {
        return transfers.entrySet().stream()
                .sorted(Map.Entry.comparingByValue())
                .limit(limit)
                .map(Map.Entry::getKey)
                .toList();
    }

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
