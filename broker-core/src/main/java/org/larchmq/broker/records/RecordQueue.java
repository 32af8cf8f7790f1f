package org.larchmq.broker.records;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.commit.Foundation;
import org.larchmq.broker.journal.MessageEntry.MessageStored;
import org.larchmq.broker.journal.OffsetRanges;
import org.larchmq.broker.journal.SettlementEntry.Settled;
import org.larchmq.broker.journal.StoredPayload;
import org.larchmq.broker.journal.TopologyEntry.DestinationCreated;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.Lane;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.MessageRef;
import org.larchmq.message.ProtocolException;
import org.larchmq.store.io.StoreError;
import org.larchmq.store.io.StoreException;
import org.larchmq.store.queue.Row;

/**
 * Keeps the queue and its index in agreement. The pending message of a key with the highest offset is its value. Older ones are
 * acknowledged before that one is, so a deleted record cannot come back. A change that throws has no effect.
 */
@NullMarked
final class RecordQueue {

    private static final int MIN_SPAN = 1 << 16;
    private static final int SPAN_PER_RECORD = 32;

    private final Foundation shard;
    private final RecordIndex index;
    private final BiConsumer<String, RuntimeException> whenUnreadable;
    private final Row row = new Row();
    /** Replaced values whose acknowledgement a crash or a full log has prevented. */
    private final TreeSet<Long> superseded = new TreeSet<>();
    /** Another replica may be able to read these, so a change of their key must remove them too. */
    private final Map<Integer, Set<Long>> unreadableByKeyHash = new HashMap<>();

    private long indexedUpTo;
    private long rewrittenUpTo;

    RecordQueue(Foundation shard, RecordIndex index, BiConsumer<String, RuntimeException> whenUnreadable) {
        this.shard = shard;
        this.index = index;
        this.whenUnreadable = whenUnreadable;
    }

    /** Indexes one more message of the backlog. Returns its size, or -1 at the end. */
    int indexNext(Consumer<StoredRecord> indexed) {
        Lane lane = lane();
        if (lane == null) return -1;
        long offset = lane.nextPending(indexedUpTo);
        if (offset >= lane.logged().endOffset()) {
            indexedUpTo = lane.logged().endOffset();
            return -1;
        }
        StoredRecord record = read(offset);
        indexedUpTo = offset + 1;
        if (record != null) {
            replace(record.key(), offset);
            indexed.accept(record);
        }
        return row.sizeBytes();
    }

    /** Whether a transaction has added records that are not indexed yet. */
    boolean isBehind() {
        Lane lane = lane();
        return lane != null && indexedUpTo < lane.logged().endOffset();
    }

    boolean hasUnreadable() {
        Lane lane = lane();
        return lane != null
                && unreadableByKeyHash.values().stream().flatMap(Set::stream).anyMatch(lane::isPending);
    }

    /** Whether a key has a record, which may be corrupt. */
    boolean mayHave(String key) {
        return index.offsetOf(key) != null || unreadableByKeyHash.containsKey(MessageLayout.tagHash(key));
    }

    byte @Nullable [] get(String key) {
        Long offset = index.offsetOf(key);
        StoredRecord record = offset == null ? null : read(offset);
        return record == null ? null : record.copyOfValue();
    }

    void put(String key, byte[] value) {
        settleSuperseded();
        append(key, value);
        try {
            rewriteOldest();
            settleSuperseded();
        } catch (StoreException e) {
            if (!e.error().isPassing()) throw e; // otherwise the value is stored, and the next change catches up
        }
    }

    void delete(String key) {
        int hash = MessageLayout.tagHash(key);
        TreeSet<Long> offsets = new TreeSet<>(unreadableByKeyHash.getOrDefault(hash, Set.of()));
        Long current = index.offsetOf(key);
        if (current != null) offsets.add(current);
        if (offsets.isEmpty()) return;
        settleSuperseded();
        settle(offsets);
        index.remove(key);
        unreadableByKeyHash.remove(hash);
    }

    /** The record joins the queue when its transaction commits. */
    void stage(long transactionId, String key, byte[] value) {
        append(transactionId, shard.state().openTransactions().nextPosition(transactionId), key, value);
    }

    private int queueId() {
        if (shard.state().recordQueue() == null) {
            shard.journal()
                    .append(new DestinationCreated(
                            shard.state().nextId(), DestinationKind.QUEUE, Destination.STORED_RECORD_QUEUE));
        }
        return shard.state().recordQueue().id();
    }

    private void append(String key, byte[] value) {
        long offset = shard.state().nextQueueOffset(queueId(), StoredRecord.PRIORITY);
        append(0, offset, key, value);
        indexedUpTo = offset + 1;
        replace(key, offset);
    }

    private void append(long transactionId, long place, String key, byte[] value) {
        MessageRef message = StoredRecord.encode(
                key, value, Math.max(0, place), shard.clock().currentTimeMillis());
        shard.journal()
                .appendAccepted(new MessageStored()
                        .set(queueId(), transactionId, place, false, Destination.STORED_RECORD_QUEUE, message));
    }

    private void replace(String key, long offset) {
        Long replaced = index.put(key, offset);
        if (replaced != null) superseded.add(replaced);
        Set<Long> unreadable = unreadableByKeyHash.remove(MessageLayout.tagHash(key));
        if (unreadable != null) superseded.addAll(unreadable);
    }

    /** The cursor lists every acknowledgement above the oldest record, and each segment head repeats it. This bounds that list. */
    private void rewriteOldest() {
        Lane lane = Objects.requireNonNull(lane());
        long oldest = lane.nextPending(rewrittenUpTo);
        long maxSpan = Math.max(MIN_SPAN, (long) SPAN_PER_RECORD * index.size());
        if (lane.logged().endOffset() - oldest <= maxSpan || !shard.log().acceptsMessages()) return;
        StoredRecord record = read(oldest);
        if (record != null && Objects.equals(index.offsetOf(record.key()), oldest))
            append(record.key(), record.copyOfValue());
        rewrittenUpTo = oldest + 1;
    }

    void settleSuperseded() {
        if (superseded.isEmpty()) return;
        settle(superseded);
        superseded.clear();
    }

    private void settle(TreeSet<Long> offsets) {
        OffsetRanges ranges = new OffsetRanges();
        offsets.forEach(ranges::add);
        int subscriptionId = shard.state().recordQueue().onlySubscription().id();
        Settled.appendTo(shard.journal(), subscriptionId, StoredRecord.PRIORITY, ranges);
    }

    /** The result is valid until the next read or write of the log. */
    private @Nullable StoredRecord read(long offset) {
        Lane lane = Objects.requireNonNull(lane());
        if (!lane.isPending(offset)) return null; // repair has given it up
        lane.logged().read(offset, row);
        try {
            ByteBuffer payload = shard.log().read(row.physicalOffset(), row.sizeBytes());
            return StoredRecord.decode(payload, StoredPayload.messageAt(payload, payload.position()));
        } catch (StoreException | ProtocolException e) {
            if (e instanceof StoreException store && store.error() != StoreError.DAMAGED_ENTRY) throw e;
            unreadableByKeyHash
                    .computeIfAbsent(row.tagHash(), hash -> new TreeSet<>())
                    .add(offset);
            whenUnreadable.accept("at log offset " + row.physicalOffset(), e);
            return null;
        }
    }

    private @Nullable Lane lane() {
        Destination queue = shard.state().recordQueue();
        return queue == null ? null : queue.lane(StoredRecord.PRIORITY);
    }
}
