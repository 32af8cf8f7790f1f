package org.larchmq.broker.state;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.journal.FirstOffset;

/**
 * The offsets that a commit has assigned to messages which a repair has taken from it. They stay empty, so that acknowledgements
 * still name the right messages. Each is skipped as early as it can be: if that is too early, consumers that have acknowledged in
 * order get a duplicate and lose nothing.
 */
@NullMarked
final class SpareOffsets {
    private final Queues queues;
    private final Map<FirstOffset, Long> spareByEnd = new HashMap<>();

    /** @param remaining the messages that are still to be published */
    SpareOffsets(Queues queues, OffsetPlan needed, List<StagedMessage> remaining, List<FirstOffset> assigned) {
        this.queues = queues;
        needed.takeAll(remaining);
        for (FirstOffset end : assigned) {
            if (!end.isEnd()) continue;
            long spare = end.queueOffset() - needed.end(end.endedDestinationId(), end.priority());
            if (spare > 0) spareByEnd.put(end, spare);
        }
    }

    /** Skips up to so many offsets in each destination and priority that has some to spare. */
    void skip(int messages) {
        if (messages > 0) skip(messages, _ -> true);
    }

    void skipOne(List<Destination> destinations, int priority) {
        skip(
                1,
                end -> end.priority() == priority
                        && destinations.stream().anyMatch(each -> each.id() == end.endedDestinationId()));
    }

    private void skip(int messages, Predicate<FirstOffset> isAffected) {
        spareByEnd.replaceAll((end, spare) -> {
            if (!isAffected.test(end)) return spare;
            int destinationId = end.endedDestinationId();
            long skipped = Math.min(spare, messages);
            long resumeAt = queues.nextPlace(destinationId, end.priority()) + skipped;
            queues.fillUpTo(List.of(new FirstOffset(destinationId, end.priority(), resumeAt)));
            return spare - skipped;
        });
    }
}
