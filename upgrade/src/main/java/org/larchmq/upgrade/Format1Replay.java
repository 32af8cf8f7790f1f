package org.larchmq.upgrade;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.message.BranchId;
import org.larchmq.message.ByteReader;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ProtocolException;
import org.larchmq.store.catalog.Catalog;
import org.larchmq.store.catalog.CatalogContents;
import org.larchmq.store.catalog.DataDirectory;
import org.larchmq.store.io.Disk;
import org.larchmq.store.io.StoreError;
import org.larchmq.store.io.StoreException;
import org.larchmq.upgrade.Format1State.Acknowledgement;
import org.larchmq.upgrade.Format1State.Branch;
import org.larchmq.upgrade.Format1State.Outcome;
import org.larchmq.upgrade.Format1State.Unpublished;

/** Applies the entries of a format 1 log. It shares no codec with the broker, whose entries may change. */
@NullMarked
final class Format1Replay {
    private static final int MESSAGE_STORED = 1;
    private static final int SETTLED = 2;
    private static final int RETURNED = 3;
    private static final int DEAD_LETTERED = 4;
    private static final int DELIVERY_RESERVED = 5;
    private static final int TRANSACTION_COMMITTED = 6;
    private static final int TRANSACTION_ROLLED_BACK = 7;
    private static final int DESTINATION_CREATED = 8;
    private static final int DESTINATION_DELETED = 9;
    private static final int EPOCH_STARTED = 10;
    private static final int CLEANLY_STOPPED = 11;
    private static final int SNAPSHOT_PART = 12;
    private static final int SUBSCRIPTION_CREATED = 13;
    private static final int SUBSCRIPTION_DELETED = 14;
    private static final int DELAY_DUE = 17;
    private static final int LARGE_PART = 18;
    private static final int BRANCH_PREPARED = 21;
    private static final int BRANCH_COMMITTED = 22;
    private static final int BRANCH_ROLLED_BACK = 23;
    private static final int BRANCH_FORGOTTEN = 24;
    private static final int TRANSACTION_NAMED = 27;
    private static final int TRANSACTIONS_FENCED = 28;
    private static final int MESSAGE_MOVED = 29;

    private final Format1State state = new Format1State();
    private final Format1Snapshots snapshots = new Format1Snapshots(state);
    private @Nullable CatalogContents checkpoint;
    private boolean atLogStart = true;

    private Format1Replay(@Nullable CatalogContents checkpoint) {
        this.checkpoint = checkpoint;
    }

    /** Returns the state with which the release that wrote the directory would start. */
    static Format1State recover(Disk disk, Format1Log log) {
        CatalogContents checkpoint = readCheckpoint(disk);
        Format1Replay replay = new Format1Replay(checkpoint);
        log.scan(checkpoint == null ? 0 : checkpoint.physicalOffset(), entry -> {
            replay.mergeCheckpointAt(entry.offset());
            replay.apply(entry);
        });
        replay.mergeCheckpointAt(Long.MAX_VALUE);
        replay.state.restart();
        return replay.state;
    }

    private static @Nullable CatalogContents readCheckpoint(Disk disk) {
        if (!disk.exists(DataDirectory.CATALOG)) return null;
        try (Catalog catalog = new Catalog(disk, DataDirectory.CATALOG)) {
            return catalog.peek().orElse(null);
        } catch (StoreException e) {
            if (e.error() != StoreError.DAMAGED_CATALOG) throw e;
            return null; // it is derived from the log
        }
    }

    private void mergeCheckpointAt(long offset) {
        if (checkpoint == null || offset < checkpoint.physicalOffset()) return;
        snapshots.readCheckpoint(checkpoint);
        checkpoint = null;
    }

    private void apply(Format1Log.Entry entry) {
        ByteReader in = new ByteReader(entry.payload());
        atLogStart &= entry.type() == SNAPSHOT_PART;
        switch (entry.type()) {
            case MESSAGE_STORED -> store(entry.offset(), Format1Message.decode(entry.payload()));
            case MESSAGE_MOVED -> relocate(entry.offset(), Format1Message.decode(entry.payload()));
            case SETTLED -> cursor(in).settle(new OffsetIntervals().readRanges(in));
            case RETURNED -> {
                Format1Cursor cursor = cursor(in);
                boolean counted = in.getByte() != 0;
                cursor.requeue(new OffsetIntervals().readRanges(in), counted);
            }
            case DELIVERY_RESERVED -> cursor(in).reserve(in.getLong());
            case DEAD_LETTERED -> deadLetter(in, entry.timestampMillis());
            case DELAY_DUE -> publishDue(in);
            case TRANSACTION_COMMITTED -> {
                publish(takeStaged(in.getLong()), in);
                settle(Format1Snapshots.readAcknowledged(in));
            }
            case TRANSACTION_ROLLED_BACK -> state.openTransactions.remove(in.getLong());
            case BRANCH_PREPARED -> prepare(in);
            case BRANCH_COMMITTED -> decide(in, true);
            case BRANCH_ROLLED_BACK -> decide(in, false);
            case BRANCH_FORGOTTEN -> state.branches.remove(in.getLong());
            case DESTINATION_CREATED ->
                state.addDestination(in.getInt(), DestinationKind.of(in.getUnsignedByte()), in.getShortString());
            case DESTINATION_DELETED -> state.removeDestination(in.getInt());
            case SUBSCRIPTION_CREATED ->
                state.addSubscription(in.getInt(), in.getInt(), Format1Snapshots.readTerms(in), entry.offset());
            case SUBSCRIPTION_DELETED -> state.subscriptions.remove(in.getInt());
            case EPOCH_STARTED -> state.restart();
            case CLEANLY_STOPPED -> state.cleanlyStopped = true;
            case SNAPSHOT_PART -> snapshots.readHeadPart(in, atLogStart);
            case LARGE_PART, TRANSACTION_NAMED, TRANSACTIONS_FENCED -> {}
            default ->
                throw ProtocolException.malformed(
                        "unknown entry type " + entry.type() + " at offset " + entry.offset());
        }
    }

    /** Reads subscriptionId 4, priority 1. */
    private Format1Cursor cursor(ByteReader in) {
        return state.cursor(in.getInt(), in.getByte());
    }

    /** Reads destinationId 4, priority 1. */
    private Format1Queue queue(ByteReader in) {
        return state.queue(in.getInt(), in.getByte());
    }

    private void store(long offset, Format1Message stored) {
        var message = new Unpublished(
                offset, stored.destinationId(), stored.priority(), stored.isVolatile(), stored.isDelayed());
        if (stored.transactionId() != 0) {
            state.openTransactions
                    .computeIfAbsent(stored.transactionId(), id -> new ArrayList<>())
                    .add(message);
        } else {
            state.queue(stored.destinationId(), stored.priority()).extendTo(stored.queueOffset());
            state.publish(message);
        }
    }

    private void relocate(long offset, Format1Message moved) {
        int holderId = (int) moved.transactionId();
        // a dead letter survives a crash even if it was sent as non-persistent
        boolean isVolatile = moved.isVolatile() && holderId == moved.destinationId();
        if (moved.queueOffset() >= 0) {
            state.queue(holderId, moved.priority()).put(moved.queueOffset(), offset, isVolatile);
        } else {
            state.delayed.remove(~moved.queueOffset());
            state.publish(new Unpublished(offset, holderId, moved.priority(), isVolatile, true));
        }
    }

    /** Reads subscriptionId 4, priority 1, queueOffset 8, deadLetterQueueId 4, its queueOffset 8, physicalOffset 8. */
    private void deadLetter(ByteReader in, long atMillis) {
        int subscriptionId = in.getInt();
        int priority = in.getByte();
        long queueOffset = in.getLong();
        Format1Cursor cursor = state.cursor(subscriptionId, priority);
        var details = new Format1Queue.DeadLetter(subscriptionId, cursor.attempts(queueOffset) + 1, atMillis);
        OffsetIntervals settled = new OffsetIntervals();
        settled.add(queueOffset, queueOffset + 1);
        cursor.settle(settled);
        state.queue(in.getInt(), priority).putDeadLetter(in.getLong(), in.getLong(), details);
    }

    private void publishDue(ByteReader in) {
        for (int left = in.getSize(); left > 0; left--) {
            Format1Queue queue = queue(in);
            boolean isVolatile = (in.getByte() & 1) != 0;
            long queueOffset = in.getLong();
            in.skip(Long.BYTES); // deliveryTime
            long physicalOffset = in.getLong();
            in.skip(2 * Integer.BYTES); // entryBytes, tagHash
            state.delayed.remove(physicalOffset);
            queue.put(queueOffset, physicalOffset, isVolatile);
        }
    }

    private List<Unpublished> takeStaged(long transactionId) {
        List<Unpublished> staged = state.openTransactions.remove(transactionId);
        return staged == null ? new ArrayList<>() : staged;
    }

    /** Reads the first queue offset in each queue, and appends the messages from there. */
    private void publish(List<Unpublished> staged, ByteReader in) {
        for (int left = in.getSize(); left > 0; left--) queue(in).extendTo(in.getLong());
        staged.forEach(state::publish);
    }

    private void settle(List<Acknowledgement> acknowledged) {
        for (Acknowledgement part : acknowledged)
            state.cursor(part.subscriptionId(), part.priority()).settle(part.queueOffsets());
    }

    /** A graceful shutdown prepares a branch again, to add the non-persistent messages that it has consumed. */
    private void prepare(ByteReader in) {
        long transactionId = in.getLong();
        Branch earlier = state.branches.get(transactionId);
        List<Unpublished> staged = earlier == null ? takeStaged(transactionId) : earlier.staged();
        state.branches.put(
                transactionId,
                new Branch(
                        BranchId.decode(in),
                        in.getShortString(),
                        in.getLong(),
                        Outcome.PREPARED,
                        staged,
                        Format1Snapshots.readAcknowledged(in)));
    }

    private void decide(ByteReader in, boolean commit) {
        long transactionId = in.getLong();
        boolean heuristic = in.getByte() != 0;
        Branch branch = state.branches.remove(transactionId);
        if (branch == null) return;
        if (commit) {
            publish(branch.staged(), in);
            settle(branch.acknowledged());
        } else {
            for (Acknowledgement part : branch.acknowledged()) {
                state.cursor(part.subscriptionId(), part.priority()).requeue(part.queueOffsets(), true);
            }
        }
        if (heuristic) {
            state.branches.put(
                    transactionId, branch.decided(commit ? Outcome.HEURISTIC_COMMIT : Outcome.HEURISTIC_ROLLBACK));
        }
    }
}
