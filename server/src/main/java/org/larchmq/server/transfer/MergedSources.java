package org.larchmq.server.transfer;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import org.jspecify.annotations.NullMarked;
import org.larchmq.server.json.Json;
import org.larchmq.server.operation.ShardFields;

/**
 * Reads several sources of one destination side by side, in the order of delivery, and finds the copies of each stored message:
 * its retained one, and those that are pending in a queue or in subscriptions. Holds one page of each source.
 */
@NullMarked
final class MergedSources {
    private final List<MessageCursor> cursors;
    private final List<?> shards;

    /** An in-memory message precedes the logged one with the same offset. */
    private final PriorityQueue<Copy> heads = new PriorityQueue<>(Comparator.comparingInt(Copy::shard)
            .thenComparingInt(copy -> -copy.priority())
            .thenComparingLong(Copy::logOffset)
            .thenComparingLong(Copy::memoryOffset)
            .thenComparingInt(Copy::source));

    /**
     * @param source the index of its cursor
     * @param stored an item of {@code message read}
     */
    record Copy(int source, Map<String, Object> stored, int shard, int priority, long logOffset, long memoryOffset) {
        private List<Object> identity() {
            Object id = requireNonNull(Json.object(stored.get("message")).get("id"));
            return List.of(id, shard, priority, logOffset, memoryOffset);
        }
    }

    /** @param shards in the order in which the broker reads them */
    MergedSources(List<MessageCursor> cursors, List<?> shards) throws IOException {
        this.cursors = cursors;
        this.shards = shards;
        for (int source = 0; source < cursors.size(); source++) advance(source);
    }

    /** Returns the copies of the next message in the order of their sources; none at the end. */
    List<Copy> next() throws IOException {
        List<Copy> copies = new ArrayList<>();
        while (!heads.isEmpty()
                && (copies.isEmpty()
                        || copies.get(0).identity().equals(heads.element().identity()))) copies.add(heads.remove());
        for (Copy copy : copies) advance(copy.source());
        return copies;
    }

    private void advance(int source) throws IOException {
        Map<String, Object> stored = cursors.get(source).nextStored();
        if (stored == null) return;
        // such as 4L120 or 4M7@b: the priority, log or memory, the offset there, and the shard
        String place = String.valueOf(Json.object(stored.get("message")).get("place"));
        int at = place.indexOf('@');
        long offset = Long.parseLong(place, 2, at < 0 ? place.length() : at, 10);
        boolean isInMemory = place.charAt(1) == 'M';
        heads.add(new Copy(
                source,
                stored,
                shards.indexOf(stored.getOrDefault(ShardFields.SHARD, "")),
                place.charAt(0) - '0',
                isInMemory ? ImportPass.number(stored, "loggedBefore") : offset,
                isInMemory ? offset : Long.MAX_VALUE));
    }
}
