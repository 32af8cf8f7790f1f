package org.larchmq.broker.journal;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;

/** Entries about retained messages: those that a destination keeps for replay after they were consumed. */
@NullMarked
public sealed interface RetentionEntry extends Entry {
    EntryKind RETENTION_STARTED = new EntryKind(
                    88,
                    "RETENTION_STARTED",
                    "destinationId 4, subscriptionId 4, since 8 (ms since 1970): a hidden subscription retains the persistent"
                            + " messages that become visible after this entry",
                    RetentionStarted::decode)
            .since(FeatureLevel.V2);
    EntryKind RETENTION_STOPPED =
            new EntryKind(89, "RETENTION_STOPPED", "destinationId 4", RetentionStopped::decode).since(FeatureLevel.V2);
    EntryKind RETENTION_TRIMMED = new EntryKind(
                    90,
                    "RETENTION_TRIMMED",
                    "destinationId 4, since 8, truncated 1, per priority 0 to 9: queueOffset 8 below which nothing is retained",
                    RetentionTrimmed::decode)
            .since(FeatureLevel.V2);
    EntryKind SUBSCRIPTION_REWOUND = new EntryKind(
                    91,
                    "SUBSCRIPTION_REWOUND",
                    "subscriptionId 4, per priority 0 to 9: queueOffset 8 from which retained messages are unsettled again",
                    SubscriptionRewound::decode)
            .since(FeatureLevel.V2);

    List<EntryKind> KINDS = List.of(RETENTION_STARTED, RETENTION_STOPPED, RETENTION_TRIMMED, SUBSCRIPTION_REWOUND);

    /** A destination retains its persistent messages from now on. */
    record RetentionStarted(int destinationId, int subscriptionId, long sinceMillis) implements RetentionEntry {
        @Override
        public EntryKind kind() {
            return RETENTION_STARTED;
        }

        @Override
        public void encode(ByteWriter out) {
            out.putInt(destinationId).putInt(subscriptionId).putLong(sinceMillis);
        }

        static RetentionStarted decode(ByteReader in) {
            return new RetentionStarted(in.getInt(), in.getInt(), in.getLong());
        }
    }

    /** A destination releases all its retained messages. */
    record RetentionStopped(int destinationId) implements RetentionEntry {
        @Override
        public EntryKind kind() {
            return RETENTION_STOPPED;
        }

        @Override
        public void encode(ByteWriter out) {
            out.putInt(destinationId);
        }

        static RetentionStopped decode(ByteReader in) {
            return new RetentionStopped(in.getInt());
        }
    }

    /**
     * A destination releases its oldest retained messages.
     *
     * @param sinceMillis later than the time of every released message
     * @param truncated whether expiry or a broker-wide bound released messages that the destination's settings would have kept
     * @param queueOffsets by priority
     */
    record RetentionTrimmed(int destinationId, long sinceMillis, boolean truncated, List<Long> queueOffsets)
            implements RetentionEntry {
        @Override
        public EntryKind kind() {
            return RETENTION_TRIMMED;
        }

        @Override
        public void encode(ByteWriter out) {
            out.putInt(destinationId).putLong(sinceMillis).putByte(truncated ? 1 : 0);
            queueOffsets.forEach(out::putLong);
        }

        static RetentionTrimmed decode(ByteReader in) {
            return new RetentionTrimmed(in.getInt(), in.getLong(), in.getByte() != 0, offsetPerPriority(in));
        }
    }

    /**
     * A seek of a queue or durable subscription.
     *
     * @param queueOffsets by priority
     */
    record SubscriptionRewound(int subscriptionId, List<Long> queueOffsets) implements RetentionEntry {
        @Override
        public EntryKind kind() {
            return SUBSCRIPTION_REWOUND;
        }

        @Override
        public void encode(ByteWriter out) {
            out.putInt(subscriptionId);
            queueOffsets.forEach(out::putLong);
        }

        static SubscriptionRewound decode(ByteReader in) {
            return new SubscriptionRewound(in.getInt(), offsetPerPriority(in));
        }
    }

    private static List<Long> offsetPerPriority(ByteReader in) {
        List<Long> offsets = new ArrayList<>();
        for (int priority = 0; priority <= 9; priority++) offsets.add(in.getLong());
        return List.copyOf(offsets);
    }
}
