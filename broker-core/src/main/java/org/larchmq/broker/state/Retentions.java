package org.larchmq.broker.state;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.journal.RetentionEntry;
import org.larchmq.broker.journal.RetentionEntry.RetentionStarted;
import org.larchmq.broker.journal.RetentionEntry.RetentionStopped;
import org.larchmq.broker.journal.RetentionEntry.RetentionTrimmed;
import org.larchmq.broker.journal.RetentionEntry.SubscriptionRewound;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.store.catalog.CatalogKey;

/**
 * Applies retention and seek entries, and writes one record per destination with retention. Confined to the shard's event loop.
 *
 * <pre>
 * retention: destinationId 4, subscriptionId 4, since 8, truncated 1,
 *            per priority 0 to 9: in use 1, and if so: cursor, {@link RetentionIndex} (catalog only)
 * </pre>
 */
@NullMarked
final class Retentions implements StatePart {
    private static final String SECTION = "retention";
    private static final int HEAD_RECORD = 9;

    private final Directory directory;
    private final Topology topology;
    private final Queues queues;
    private final LargeMessages large;

    /** By destination id. Ended ones stay until a checkpoint has deleted their records. */
    private final Map<Integer, Retention> byDestination = new TreeMap<>();

    Retentions(Directory directory, Topology topology, Queues queues, LargeMessages large) {
        this.directory = directory;
        this.topology = topology;
        this.queues = queues;
        this.large = large;
    }

    List<Retention> all() {
        return byDestination.values().stream()
                .filter(each -> !each.subscription().isGone())
                .toList();
    }

    void apply(RetentionEntry entry) {
        switch (entry) {
            case RetentionStarted started -> start(started);
            case RetentionStopped stopped -> stop(stopped.destinationId());
            case RetentionTrimmed trimmed -> trim(trimmed);
            case SubscriptionRewound rewound -> rewind(rewound);
        }
    }

    private @Nullable Retention find(int destinationId) {
        Destination destination = directory.find(destinationId);
        return destination == null ? null : destination.retention();
    }

    private void start(RetentionStarted entry) {
        topology.useId(entry.subscriptionId());
        topology.standInIfLost(entry.destinationId(), null);
        Destination destination = directory.find(entry.destinationId());
        if (destination == null) return;
        stop(destination.id()); // repair may have discarded the entry that ended an earlier one
        add(destination, entry.subscriptionId(), entry.sinceMillis(), false)
                .subscription()
                .startAtEnd();
    }

    private Retention add(Destination destination, int subscriptionId, long sinceMillis, boolean truncated) {
        Subscription hidden = Subscription.ofRetention(subscriptionId, destination);
        Retention retention = new Retention(hidden, large, sinceMillis, truncated);
        destination.retention(retention);
        directory.subscriptions().add(hidden);
        byDestination.put(destination.id(), retention);
        return retention;
    }

    private void stop(int destinationId) {
        Retention retention = find(destinationId);
        if (retention == null) return;
        retention.destination().retention(null);
        directory.subscriptions().remove(retention.subscription());
        retention.subscription().end();
        retention.destination().lanes().forEach(queues::release);
    }

    private void trim(RetentionTrimmed entry) {
        Retention retention = find(entry.destinationId());
        if (retention == null) return;
        retention.trimmed(entry.sinceMillis(), entry.truncated());
        for (Lane lane : retention.destination().lanes()) {
            retention.release(lane.priority(), 0, entry.queueOffsets().get(lane.priority()));
            queues.release(lane);
        }
    }

    /** Reads only cursors, so all replicas agree, whichever settled rows they have already dropped. */
    private void rewind(SubscriptionRewound entry) {
        Subscription subscription = directory.subscriptions().find(entry.subscriptionId());
        if (subscription == null) return;
        Retention retention = subscription.destination().retention();
        if (retention == null && !subscription.destination().hasUnknownStart()) return;
        for (Lane lane : subscription.destination().lanes()) {
            long from = entry.queueOffsets().get(lane.priority());
            // only a discarded snapshot knew what was retained, so everything may have been
            OffsetSet retained = retention == null
                    ? new Cursor(0).unsettledIn(from, lane.logged().endOffset())
                    : retention.retainedFrom(lane.priority(), from);
            subscription.rewind(lane.priority(), retained);
        }
        subscription.acceptEarlierDelayed();
        directory.markChanged(subscription.destination());
    }

    private static void write(Retention retention, boolean withIndex, ByteWriter out) {
        out.putInt(retention.destination().id()).putInt(retention.subscription().id());
        out.putLong(retention.sinceMillis()).putByte(retention.isTruncated() ? 1 : 0);
        for (int priority = 0; priority < Destination.PRIORITIES; priority++) {
            boolean inUse = retention.endOffset(priority) > 0;
            out.putByte(inUse ? 1 : 0);
            if (!inUse) continue;
            retention.subscription().logged(priority).encode(out);
            if (withIndex) retention.index(priority).encode(out);
        }
    }

    private Retention read(ByteReader in, boolean withIndex) {
        Retention retention = add(directory.find(in.getInt()), in.getInt(), in.getLong(), in.getByte() != 0);
        for (int priority = 0; priority < Destination.PRIORITIES; priority++) {
            if (in.getByte() == 0) continue;
            retention.subscription().restore(priority, Cursor.decode(in));
            if (withIndex) retention.index(priority).decode(in);
        }
        return retention;
    }

    @Override
    public Set<String> sections() {
        return Set.of(SECTION);
    }

    @Override
    public void checkpoint(CheckpointCodec.Changed into) {
        byDestination.forEach((destinationId, retention) -> {
            if (retention.subscription().isGone()) {
                into.deletes().add(new CatalogKey(SECTION, destinationId));
            } else if (retention.takeChanged()) {
                ByteWriter out = new ByteWriter(256);
                write(retention, true, out);
                into.puts().put(new CatalogKey(SECTION, destinationId), out.toByteArray());
            }
        });
        byDestination.values().removeIf(each -> each.subscription().isGone());
    }

    @Override
    public void restore(Map<CatalogKey, byte[]> records) {
        for (byte[] bytes : records.values()) {
            ByteReader in = new ByteReader(ByteBuffer.wrap(bytes));
            read(in, true).takeChanged();
            in.end();
        }
    }

    @Override
    public void writeHead(SnapshotWriter head) {
        for (Retention retention : all()) {
            write(retention, false, head.begin(HEAD_RECORD));
            head.end();
        }
    }

    @Override
    public void beforeHead() {
        byDestination.clear();
    }

    @Override
    public boolean readHead(int type, ByteReader in) {
        if (type != HEAD_RECORD) return false;
        read(in, false);
        return true;
    }
}
