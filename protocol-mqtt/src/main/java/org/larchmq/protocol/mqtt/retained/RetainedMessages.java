package org.larchmq.protocol.mqtt.retained;

import java.util.Comparator;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.loop.ShardLoop;
import org.larchmq.broker.session.RecordStore;
import org.larchmq.broker.session.Retainer;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.mqtt.message.TopicFilter;

/** The retained messages, for one term of leadership. Memory holds their topics, and their contents are read from the log. */
@NullMarked
public final class RetainedMessages {

    private static final String PREFIX = "retained/";
    private static final int TOPICS_PER_STEP = 256;
    private static final long SWEEP_MILLIS = 1000;
    private static final int NONE = -1;

    private final RecordStore store;
    private final RetainedLimits limits;
    private final LongSupplier clockMillis;
    private final ShardLoop loop;
    private final TreeMap<String, Slot> slots = new TreeMap<>();
    private final TreeSet<Slot> expiring = new TreeSet<>(
            Comparator.comparingLong((Slot slot) -> slot.expirationMillis).thenComparing(slot -> slot.topic));

    private long bytes;
    private boolean isSweepScheduled;
    private boolean isClosed;

    /** A topic that has a message or a reservation. It counts with the larger of the two. */
    private static final class Slot {
        final String topic;
        int storedBytes = NONE;
        int reservedBytes;
        int countedBytes;
        int reservations;
        long expirationMillis;

        Slot(String topic) {
            this.topic = topic;
        }
    }

    /** Create it before the store is loaded. */
    public RetainedMessages(RecordStore store, RetainedLimits limits, LongSupplier clockMillis, ShardLoop loop) {
        this.store = store;
        this.limits = limits;
        this.clockMillis = clockMillis;
        this.loop = loop;
        store.watch(PREFIX, new RecordStore.Listener() {
            @Override
            public void found(String key, byte[] value) {
                stored(RetainedMessage.decode(topicOf(key), value));
            }

            @Override
            public void checkImport(String key, byte[] value) {
                RetainedMessage imported = RetainedMessage.decode(topicOf(key), value);
                checkRoom(imported.topic(), imported.message().length);
            }
        });
    }

    /** What counts towards {@link RetainedLimits#maxMessages}, reservations included. */
    public int count() {
        return slots.size();
    }

    /** What counts towards {@link RetainedLimits#maxBytes}, reservations included. */
    public long bytes() {
        return bytes;
    }

    /**
     * Holds room for a message until its publication is accepted or refused.
     *
     * @param expirationMillis 0 for never
     * @throws ProtocolException if a limit is reached or the disk is full
     */
    public Reservation reserve(String topic, byte[] message, long expirationMillis) {
        store.checkPut(PREFIX + topic, RetainedMessage.HEADER_BYTES + message.length);
        deleteExpired();
        checkRoom(topic, message.length);
        Slot slot = slots.computeIfAbsent(topic, Slot::new);
        slot.reservations++;
        slot.reservedBytes = Math.max(slot.reservedBytes, message.length);
        recount(slot);
        return new Reservation(slot, new RetainedMessage(topic, message, clockMillis.getAsLong(), expirationMillis));
    }

    /** Like {@link #reserve}, for a record that the broker writes together with a producer's message. */
    public Retainer.Value prepare(String topic, byte[] message, long expirationMillis) {
        Reservation reservation = reserve(topic, message, expirationMillis);
        Slot slot = reservation.slot; // an open transaction must not keep the message in memory
        return new Retainer.Value(PREFIX + topic, reservation.message.encode(), () -> release(slot));
    }

    /** A transaction can only add records, so this deletes a message by replacing it with one that has long expired. */
    public Retainer.Value prepareDeletion(String topic) {
        store.checkPut(PREFIX + topic, RetainedMessage.HEADER_BYTES);
        deleteExpired();
        return new Retainer.Value(
                PREFIX + topic, new RetainedMessage(topic, new byte[0], clockMillis.getAsLong(), 1).encode(), () -> {});
    }

    public static String topicOf(String key) {
        return key.substring(PREFIX.length());
    }

    /** Deletes a topic's message, and returns whether it had one. Throws like {@link RecordStore#delete}. */
    public boolean clear(String topic) {
        store.delete(PREFIX + topic);
        Slot slot = slots.get(topic);
        if (slot == null || slot.storedBytes == NONE) return false;
        expiring.remove(slot);
        slot.storedBytes = NONE;
        recount(slot);
        return true;
    }

    /** See {@link RecordStore#whenDurable}. */
    public void whenDurable(Runnable task) {
        store.whenDurable(task);
    }

    /** Returns null if the topic has no message, or it has expired. */
    public @Nullable RetainedMessage get(String topic) {
        Slot slot = slots.get(topic);
        if (slot == null || slot.storedBytes == NONE || isExpired(slot)) return null;
        byte[] value = store.get(PREFIX + topic);
        return value == null ? null : RetainedMessage.decode(topic, value);
    }

    /** @throws ProtocolException if the filter is invalid */
    public Cursor match(String filter) {
        return match(filter, "");
    }

    /** Like {@link #match(String)}, for a further page of a listing. */
    public Cursor match(String filter, String afterTopic) {
        return new Cursor(new TopicScan(slots.navigableKeySet(), TopicFilter.parse(filter), afterTopic));
    }

    /** Stops deleting expired messages. */
    public void close() {
        isClosed = true;
    }

    private void checkRoom(String topic, int messageBytes) {
        Slot slot = slots.get(topic);
        if (slot == null && slots.size() >= limits.maxMessages())
            throw full(limits.maxMessages() + " topics (mqtt.maxRetained)");
        int growth = messageBytes - (slot == null ? 0 : slot.countedBytes);
        if (growth > 0 && bytes + growth > limits.maxBytes())
            throw full(limits.maxBytes() + " bytes (mqtt.maxRetainedSize)");
    }

    private static ProtocolException full(String limit) {
        return new ProtocolException(
                ErrorCode.LIMIT_REACHED,
                "retained messages are limited to " + limit
                        + "; raise the limit, or delete some with 'larchmq mqtt retained delete'");
    }

    private void stored(RetainedMessage message) {
        Slot slot = slots.computeIfAbsent(message.topic(), Slot::new);
        expiring.remove(slot);
        slot.storedBytes = message.message().length;
        slot.expirationMillis = message.expirationMillis();
        if (slot.expirationMillis != 0) expiring.add(slot);
        recount(slot);
        scheduleSweep(SWEEP_MILLIS);
    }

    private void release(Slot slot) {
        if (--slot.reservations == 0) slot.reservedBytes = 0;
        recount(slot);
    }

    private void recount(Slot slot) {
        int counted = Math.max(slot.storedBytes, slot.reservedBytes);
        bytes += counted - slot.countedBytes;
        slot.countedBytes = counted;
        if (slot.storedBytes == NONE && slot.reservations == 0) slots.remove(slot.topic);
    }

    private boolean isExpired(Slot slot) {
        return slot.expirationMillis != 0 && slot.expirationMillis <= clockMillis.getAsLong();
    }

    /** Returns whether more may have expired. */
    private boolean deleteExpired() {
        for (int i = 0; i < TOPICS_PER_STEP; i++) {
            if (expiring.isEmpty() || !isExpired(expiring.first())) return false;
            clear(expiring.first().topic);
        }
        return true;
    }

    /** It polls, because the wall clock can jump. */
    private void scheduleSweep(long delayMillis) {
        if (isSweepScheduled || expiring.isEmpty()) return;
        isSweepScheduled = true;
        loop.executeLater(this::sweep, delayMillis);
    }

    private void sweep() {
        isSweepScheduled = false;
        if (isClosed) return;
        try {
            scheduleSweep(deleteExpired() ? 1 : SWEEP_MILLIS);
        } catch (ProtocolException refused) {
            if (refused.code() != ErrorCode.STOPPING) scheduleSweep(SWEEP_MILLIS);
        }
    }

    /** Room for one message. */
    public final class Reservation {
        private final Slot slot;
        private final RetainedMessage message;
        private boolean isOpen = true;

        private Reservation(Slot slot, RetainedMessage message) {
            this.slot = slot;
            this.message = message;
        }

        /** Stores the message and ends the reservation. If this throws, like {@link RecordStore#put}, the old message stays. */
        public void commit() {
            if (!isOpen) throw new IllegalStateException("the reservation has ended");
            try {
                store.put(PREFIX + slot.topic, message.encode());
                stored(message);
            } finally {
                cancel();
            }
        }

        /** Ends the reservation, unless it has ended. */
        public void cancel() {
            if (!isOpen) return;
            isOpen = false;
            release(slot);
        }
    }

    /** Returns the matching messages in topic order, each with the value that it has at that time. It needs no closing. */
    public final class Cursor {
        private final TopicScan scan;
        private int examined;

        private Cursor(TopicScan scan) {
            this.scan = scan;
        }

        /** Returns null at the end, and also after each bounded step: then continue in a later task. */
        public @Nullable RetainedMessage next() {
            while (!scan.isDone() && examined++ < TOPICS_PER_STEP) {
                String topic = scan.step();
                RetainedMessage found = topic == null ? null : get(topic);
                if (found != null) return found;
            }
            examined = 0;
            return null;
        }

        public boolean isDone() {
            return scan.isDone();
        }
    }
}
