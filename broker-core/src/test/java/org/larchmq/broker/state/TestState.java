package org.larchmq.broker.state;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.larchmq.broker.journal.Entry;
import org.larchmq.broker.journal.LargeBody;
import org.larchmq.broker.journal.MessageEntry;
import org.larchmq.broker.journal.MessageEntry.MessageStored;
import org.larchmq.broker.journal.OffsetRanges;
import org.larchmq.broker.journal.Replay;
import org.larchmq.broker.journal.SettlementEntry.Settled;
import org.larchmq.broker.journal.ShardEntry.SnapshotPart;
import org.larchmq.broker.journal.TopologyEntry.DestinationCreated;
import org.larchmq.broker.journal.TopologyEntry.SubscriptionCreated;
import org.larchmq.broker.journal.TopologyEntry.Terms;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.MessageRef;
import org.larchmq.store.catalog.CatalogKey;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.queue.ConsumeQueueStore;

/**
 * A state to which entries are applied as if they were in a log, each of 96 bytes. The log is kept as bytes, so that another
 * state can be made from it as a restart does it.
 */
public final class TestState {
    public static final int ENTRY_BYTES = 96;
    private static final long PRODUCER = 77;

    public final ShardState state;
    private final SimulatedDisk disk = new SimulatedDisk(1);
    private final ConsumeQueueStore queues = new ConsumeQueueStore(disk, "queues");
    private final long memoryBytes;
    private final List<Written> log = new ArrayList<>();
    private final Map<CatalogKey, byte[]> catalog = new HashMap<>();
    private int entriesInCatalog;
    private final List<SnapshotPart> head = new ArrayList<>();
    private int entriesBeforeHead;
    private long logEnd = 4096;
    private long sequence;

    private record Written(long physicalOffset, byte type, ByteBuffer payload) {}

    public TestState() {
        this(1 << 20);
    }

    public TestState(long memoryBytes) {
        this.memoryBytes = memoryBytes;
        this.state = new ShardState(queues, new MemoryBudget(memoryBytes), false);
    }

    /** Applies an entry at the log's end; returns its place. */
    public long apply(Entry entry) {
        long at = logEnd;
        log.add(new Written(at, entry.kind().number(), payload(entry)));
        state.apply(at, ENTRY_BYTES, entry);
        logEnd += ENTRY_BYTES;
        return at;
    }

    private static ByteBuffer payload(Entry entry) {
        ByteWriter out = new ByteWriter(64);
        entry.encode(out);
        byte[] bulk = new byte[entry.bulkBytes()];
        if (bulk.length > 0) entry.bulk().get(entry.bulkAt(), bulk);
        return ByteBuffer.wrap(out.putBytes(bulk).toByteArray());
    }

    // ---- restarts

    /** A state that has read the log from its beginning. */
    public ShardState replayed() {
        return read(
                new ShardState(
                        new ConsumeQueueStore(new SimulatedDisk(1), "queues"), new MemoryBudget(memoryBytes), false),
                0);
    }

    /** Takes a checkpoint; returns the records that it has written. */
    public Map<CatalogKey, byte[]> checkpoint() {
        queues.checkpointBegun();
        CheckpointCodec.Changed changed = state.drainChanged();
        catalog.keySet().removeAll(changed.deletes());
        catalog.putAll(changed.puts());
        entriesInCatalog = log.size();
        queues.force();
        queues.checkpointDurable();
        return changed.puts();
    }

    /** A state that was made from the last checkpoint, and has read the log from there. */
    public ShardState restored() {
        return restoredFrom(catalog);
    }

    /** As {@link #restored}, with other records in place of the last checkpoint's. */
    public ShardState restoredFrom(Map<CatalogKey, byte[]> records) {
        ShardState restored =
                new ShardState(new ConsumeQueueStore(disk.copy(), "queues"), new MemoryBudget(memoryBytes), true);
        CheckpointCodec.restore(restored, records);
        restored.verifyQueues();
        return read(restored, entriesInCatalog);
    }

    /** Returns how often queue pages were read from the disk. */
    long diskReads() {
        return disk.reads();
    }

    /** Returns a copy of the disk with the queue pages. */
    public SimulatedDisk copyOfDisk() {
        return disk.copy();
    }

    /** Begins a segment with the state at its head: what is before it may go from now on, when nothing needs it. */
    public void beginSegment() {
        head.clear();
        new SnapshotWriter().write(state, part -> {
            byte[] copy = new byte[part.bulkBytes()];
            part.bulk().get(part.bulkAt(), copy);
            head.add(new SnapshotPart(part.first(), part.last(), ByteBuffer.wrap(copy), 0, copy.length));
        });
        entriesBeforeHead = log.size();
    }

    /** What the last segment begins with. */
    public List<SnapshotPart> head() {
        return List.copyOf(head);
    }

    /** Where the segment begins. */
    public long segmentStart() {
        return log.get(entriesBeforeHead - 1).physicalOffset + ENTRY_BYTES;
    }

    /** A state that was made from the log alone, whose segments before the last one are gone. */
    public ShardState rebuilt() {
        ShardState rebuilt = new ShardState(
                new ConsumeQueueStore(new SimulatedDisk(1), "queues"), new MemoryBudget(memoryBytes), false);
        head.forEach(part -> rebuilt.apply(segmentStart(), 0, part));
        read(rebuilt, entriesBeforeHead);
        rebuilt.settleMissing();
        return rebuilt;
    }

    /** The payload of the entry at a place. */
    public ByteBuffer payloadAt(long physicalOffset) {
        int entry = (int) ((physicalOffset - log.get(0).physicalOffset) / ENTRY_BYTES);
        return log.get(entry).payload.duplicate();
    }

    private ShardState read(ShardState into, int from) {
        Replay replay = new Replay(into);
        for (Written entry : log.subList(from, log.size())) {
            replay.read(entry.physicalOffset, ENTRY_BYTES, entry.type, entry.payload);
        }
        return into;
    }

    // ---- entries

    public long logEnd() {
        return logEnd;
    }

    public Destination queue(String name) {
        return create(DestinationKind.QUEUE, name);
    }

    public Destination topic(String name) {
        return create(DestinationKind.TOPIC, name);
    }

    private Destination create(DestinationKind kind, String name) {
        int id = state.nextId();
        apply(new DestinationCreated(id, kind, name));
        return state.destination(id);
    }

    public Subscription durable(Destination topic, String name) {
        int id = state.nextId();
        apply(new SubscriptionCreated(id, topic.id(), new Terms("client", name, false, false, "")));
        return state.durableSubscription(id);
    }

    /** Stores messages of a priority, one behind the other. */
    public void store(Destination destination, int priority, int messages) {
        for (int i = 0; i < messages; i++) {
            long place = state.nextQueueOffset(destination.id(), priority);
            apply(new MessageStored().set(destination.id(), 0, place, false, null, message(priority)));
        }
    }

    public void settle(Subscription subscription, int priority, long from, long count) {
        apply(new Settled(subscription.id(), priority, places(from, count)));
    }

    /** The places of messages that a subscription has not settled. */
    public static List<Long> waiting(Subscription subscription, int priority) {
        List<Long> places = new ArrayList<>();
        Cursor cursor = subscription.logged(priority);
        Lane lane = subscription.destination().lane(priority);
        long end = lane == null ? 0 : lane.logged().endOffset();
        for (long next = cursor.firstUnsettledFrom(0); next < end; next = cursor.firstUnsettledFrom(next + 1)) {
            places.add(next);
        }
        return places;
    }

    /** The next message of one producer, persistent, with a byte for a body that counts them. */
    public MessageRef message(int priority) {
        return message(++sequence, priority, MessageLayout.FLAG_PERSISTENT | MessageLayout.FLAG_TRACKED, 0, 0);
    }

    public static MessageRef message(long sequence, int priority, int flags, long expiration, long deliveryTime) {
        ByteWriter out = new ByteWriter(128);
        out.putByte(MessageLayout.CURRENT_VERSION).putByte(MessageLayout.BODY_BYTES);
        out.putByte(flags).putByte(priority);
        out.putLong(0)
                .putLong(expiration)
                .putLong(deliveryTime)
                .putLong(PRODUCER)
                .putLong(sequence);
        out.putInt(0).putInt(1).putInt(2).putInt(1);
        out.putByte(0).putShort(0).putByte((int) sequence);
        return new MessageRef(out.toByteBuffer(), 0, out.size());
    }

    /** A persistent message of priority 4 whose body is one part at a place in the log. */
    public static MessageRef large(long partAt) {
        ByteBuffer parts = ByteBuffer.allocate(LargeBody.listBytes(1));
        LargeBody.begin(parts, 1000, 1);
        LargeBody.addPart(parts, partAt, 1040);
        ByteWriter out = new ByteWriter(128);
        out.putByte(MessageLayout.CURRENT_VERSION).putByte(MessageLayout.BODY_BYTES);
        out.putByte(MessageLayout.FLAG_PERSISTENT | MessageLayout.FLAG_LARGE).putByte(4);
        out.putLong(0).putLong(0).putLong(0).putLong(PRODUCER).putLong(partAt);
        out.putInt(0).putInt(1).putInt(2).putInt(parts.capacity());
        out.putByte(0).putShort(0).putBytes(parts.array());
        return new MessageRef(out.toByteBuffer(), 0, out.size());
    }

    public static OffsetRanges places(long from, long count) {
        OffsetRanges ranges = new OffsetRanges();
        ranges.add(from, count);
        return ranges;
    }

    /** Stages one message of priority 4 in a transaction; returns its place in the log. */
    public long stage(long transactionId, Destination destination) {
        return apply(new MessageStored()
                .set(destination.id(), transactionId, MessageEntry.IN_TRANSACTION, false, null, message(4)));
    }
}
