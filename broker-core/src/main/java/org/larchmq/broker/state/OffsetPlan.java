package org.larchmq.broker.state;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.journal.FirstOffset;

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

    /**
     * Takes the offsets of a transaction's messages.
     *
     * @return the first offset in each destination and priority, and then the {@linkplain FirstOffset#end end} in each that gets
     *     several messages
     */
    List<FirstOffset> takeAll(List<StagedMessage> staged) {
        List<FirstOffset> offsets = new ArrayList<>(2);
        int runDestination = 0, runPriority = 0, runLength = 0;
        for (StagedMessage message : staged) {
            if (message.deliverAtMillis() != 0) continue;
            if (message.destinationId() != runDestination || message.priority() != runPriority) {
                takeWithPatterns(runDestination, runPriority, runLength, offsets);
                runDestination = message.destinationId();
                runPriority = message.priority();
                runLength = 0;
            }
            runLength++;
        }
        takeWithPatterns(runDestination, runPriority, runLength, offsets);
        for (int i = 0, lanes = offsets.size(); i < lanes; i++) {
            FirstOffset first = offsets.get(i);
            long end = end(first.destinationId(), first.priority());
            // the complement of a temporary destination's negative ID would name another destination
            if (end - first.queueOffset() > 1
                    && first.destinationId() > 0
                    && directory.find(first.destinationId()) != null)
                offsets.add(FirstOffset.end(first.destinationId(), first.priority(), end));
        }
        return offsets;
    }

    private void takeWithPatterns(int destinationId, int priority, int messages, List<FirstOffset> firstOffsets) {
        if (messages == 0) return;
        take(destinationId, priority, messages, firstOffsets);
        for (Destination pattern : patternsOf(destinationId)) take(pattern.id(), priority, messages, firstOffsets);
    }

    private void take(int destinationId, int priority, int messages, List<FirstOffset> firstOffsets) {
        long first = end(destinationId, priority);
        if (lastByLane.put(Queues.idOf(destinationId, priority), first + messages - 1) == null)
            firstOffsets.add(new FirstOffset(destinationId, priority, first));
    }

    /** The offset after those that are used or taken. */
    long end(int destinationId, int priority) {
        Long last = lastByLane.get(Queues.idOf(destinationId, priority));
        return last == null ? queues.nextPlace(destinationId, priority) : last + 1;
    }

    /** The wildcard patterns in which a message of this destination needs an offset too. */
    List<Destination> patternsOf(int destinationId) {
        return directory.patternsMatching(destinationId);
    }
}
