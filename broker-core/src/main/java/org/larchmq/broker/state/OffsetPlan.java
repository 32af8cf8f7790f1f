package org.larchmq.broker.state;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Assigns queue offsets on the leader to the messages that one entry will publish. The entry records them, so that losing an
 * earlier entry to corruption shifts no message. Valid until the next entry is appended.
 */
@NullMarked
final class OffsetPlan {
    private final Directory directory;
    private final Queues queues;
    private final Map<Long, Long> lastByLane = new HashMap<>();

    OffsetPlan(Directory directory, Queues queues) {
        this.directory = directory;
        this.queues = queues;
    }

    /** Takes the next offset of a destination and priority. */
    long next(int destinationId, int priority) {
        return lastByLane.merge(
                Queues.idOf(destinationId, priority),
                queues.nextPlace(destinationId, priority),
                (last, end) -> last + 1);
    }

    boolean hasTaken(int destinationId, int priority) {
        return lastByLane.containsKey(Queues.idOf(destinationId, priority));
    }

    /** The wildcard patterns in which a message of this destination needs an offset too. */
    List<Destination> patternsOf(int destinationId) {
        return directory.patternsMatching(destinationId);
    }
}
