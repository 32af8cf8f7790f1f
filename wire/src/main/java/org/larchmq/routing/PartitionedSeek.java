package org.larchmq.routing;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Seeks all partitions of a destination. That is not atomic, so nothing is rewound until each partition has passed a dry run.
 *
 * <p>At least one partition must retain the position. The others use the time of a message instead of its id, and their beginning
 * if their retained range starts later, for example because their shard was added later.
 *
 * @param <R> one partition's result
 * @param <E> the failure of a call to a shard
 */
@NullMarked
public final class PartitionedSeek<R, E extends Exception> {
    private final Class<E> failureType;
    private final Partitions<R, E> partitions;

    /** The calls to the shards, and the meaning of their answers. */
    public interface Partitions<R, E extends Exception> {
        R seek(String shard, SeekPosition position, boolean dryRun) throws E;

        /** Returns the time of a message that the shard retains, in milliseconds since 1970. */
        long messageMillis(String shard, String messageId) throws E;

        /** Returns the time on the shard's clock. */
        long nowMillis(String shard) throws E;

        boolean hasConsumers(R dryRun);

        /** Whether the shard lacks the partition, which only its first use creates. */
        boolean isMissing(E failure);

        /** Whether the reason may be that the position is outside the retained range. */
        boolean isOutOfRange(E failure);

        /** Returns the failure with an explanation before its message. */
        E prefixed(String explanation, E failure);
    }

    /**
     * What a seek did, or would do, to one partition.
     *
     * @param warnings sentences that name the shard, in addition to any in the result
     */
    public record Part<R>(String shard, SeekPosition position, R result, List<String> warnings) {}

    public PartitionedSeek(Class<E> failureType, Partitions<R, E> partitions) {
        this.failureType = failureType;
        this.partitions = partitions;
    }

    /**
     * Returns a part for each partition that exists, and at least one.
     *
     * @param shards the readers of the destination
     */
    public List<Part<R>> run(Collection<String> shards, SeekPosition position, boolean dryRun) throws E {
        if (shards.size() == 1) return List.of(seek(shards.iterator().next(), position, dryRun, List.of()));
        List<Part<R>> plan = plan(shards, position);
        return dryRun ? plan : apply(plan);
    }

    private List<Part<R>> plan(Collection<String> shards, SeekPosition position) throws E {
        List<Part<R>> plan = new ArrayList<>();
        List<E> missing = new ArrayList<>();
        Map<String, E> outOfRange = new LinkedHashMap<>();
        for (String shard : shards) {
            try {
                plan.add(seek(shard, position, true, List.of()));
            } catch (Exception e) {
                E failure = failure(e);
                if (partitions.isMissing(failure)) missing.add(failure);
                else if (partitions.isOutOfRange(failure)) outOfRange.put(shard, failure);
                else throw failure;
            }
        }
        if (!outOfRange.isEmpty()) {
            if (plan.isEmpty() || position instanceof SeekPosition.Beginning)
                throw outOfRange.values().iterator().next();
            long millis = position instanceof SeekPosition.AtMessage message
                    ? partitions.messageMillis(plan.get(0).shard, message.id())
                    : ((SeekPosition.AtTime) position).millis();
            for (String shard : outOfRange.keySet()) plan.add(planFrom(shard, millis));
        }
        if (plan.isEmpty()) throw missing.get(0);
        // A dry run passes despite consumers, so their partition must get to refuse before another is rewound.
        plan.sort(Comparator.comparing(part -> !partitions.hasConsumers(part.result)));
        return plan;
    }

    private Part<R> planFrom(String shard, long millis) throws E {
        boolean isPast = millis < partitions.nowMillis(shard);
        try {
            return seek(shard, new SeekPosition.AtTime(millis), true, List.of());
        } catch (Exception e) {
            if (!isPast || !partitions.isOutOfRange(failure(e))) throw e;
            String warning =
                    "shard '" + shard + "' replays from its beginning, because its retained range starts after "
                            + Instant.ofEpochMilli(millis);
            return seek(shard, new SeekPosition.Beginning(), true, List.of(warning));
        }
    }

    private List<Part<R>> apply(List<Part<R>> plan) throws E {
        List<Part<R>> done = new ArrayList<>();
        for (Part<R> part : plan) {
            try {
                done.add(seek(part.shard, part.position, false, part.warnings));
            } catch (Exception e) {
                if (done.isEmpty()) throw e;
                List<String> rewound = done.stream().map(Part::shard).toList();
                throw partitions.prefixed(
                        "the seek has rewound " + rewound + " but failed on shard '" + part.shard + "'", failure(e));
            }
        }
        return done;
    }

    private Part<R> seek(String shard, SeekPosition position, boolean dryRun, List<String> warnings) throws E {
        return new Part<>(shard, position, partitions.seek(shard, position, dryRun), warnings);
    }

    /** A catch clause cannot name a type variable, so this rethrows what was caught with it. */
    private E failure(Exception caught) {
        if (failureType.isInstance(caught)) return failureType.cast(caught);
        throw (RuntimeException) caught;
    }
}
