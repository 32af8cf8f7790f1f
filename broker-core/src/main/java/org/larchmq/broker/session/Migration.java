package org.larchmq.broker.session;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The values of a migration from RocketMQ. A <i>source</i> names one queue there, as BROKER/TOPIC/NUMBER. */
@NullMarked
public interface Migration {
    /** Leaves room within the 49 bits in which a RocketMQ consumer quotes an offset. */
    long MAX_OFFSET = 1L << 48;

    /**
     * Moves the cursor of a source, which must be at {@code from}.
     *
     * @param queue the topic's queue that takes the source's messages
     * @param message the one at offset {@code next - 1}; null if the step only passes offsets without a message
     */
    record CopyStep(
            String source,
            int queue,
            long from,
            long next,
            @Nullable ImportedMessage message) {
        public CopyStep {
            if (!source.matches("\\P{Cntrl}{1,512}"))
                throw new IllegalArgumentException("'source' must have 1 to 512 printable characters");
            if (queue < 0 || queue >= PositionRequest.MAX_QUEUES)
                throw new IllegalArgumentException("'queue' must be below " + PositionRequest.MAX_QUEUES);
            if (from < 0 || next > MAX_OFFSET || next < from || (next == from && message != null))
                throw new IllegalArgumentException("'from' and 'next' must ascend within 0 to " + MAX_OFFSET);
        }
    }

    /**
     * How far a source is copied.
     *
     * @param next the first offset of the source that is not copied
     * @param appendedFrom the messages below this offset have kept their offsets; the others were appended with new ones
     * @param lastMillis the store time of the message before {@code next}; 0 if unknown
     */
    record CopyCursor(String source, int queue, long next, long appendedFrom, long copied, long lastMillis) {}

    /**
     * A migrated group. Its lists have an item per queue.
     *
     * @param imported the offsets that were last copied; {@link PositionRequest#NONE} for none
     * @param offsets the first positions that it has not settled here
     */
    record CopiedGroup(String name, List<Long> imported, List<Long> offsets, long backlog) {}

    /**
     * The state of one topic's migration.
     *
     * @param obstacle why the topic cannot be copied here, with a remedy; empty if it can
     * @param hasOffsets whether the topic has positions, migrated or not
     * @param retained the messages that the topic's retention keeps
     * @param brokers those of RocketMQ from which any topic was copied
     */
    record MigrationView(
            String obstacle,
            boolean hasOffsets,
            long retained,
            List<CopyCursor> cursors,
            List<CopiedGroup> groups,
            List<String> brokers) {}
}
