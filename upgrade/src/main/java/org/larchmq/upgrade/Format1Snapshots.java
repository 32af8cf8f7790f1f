package org.larchmq.upgrade;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.journal.TopologyEntry.Terms;
import org.larchmq.message.BranchId;
import org.larchmq.message.ByteReader;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ProtocolException;
import org.larchmq.store.catalog.CatalogContents;
import org.larchmq.upgrade.Format1State.Acknowledgement;
import org.larchmq.upgrade.Format1State.Branch;
import org.larchmq.upgrade.Format1State.Outcome;
import org.larchmq.upgrade.Format1State.Subscription;
import org.larchmq.upgrade.Format1State.Unpublished;

/**
 * Merges the state records of format 1, from segment heads and the checkpoint, into the state. The first head supplies
 * what deleted segments contained. Later records matter only where a repair has discarded entries.
 *
 * <pre>
 * shard:        nextId 4, epoch 4, cleanlyStopped 1
 * destination:  id 4, kind 1, name; subscriptions 4, each: id 4, terms, beganAt 8; priorities 1, each: priority 1,
 *               volatileLostBelow 8, queue, cursors 4, each: subscriptionId 4, cursor
 * terms:        flags 1 (1 shared, 2 no local), clientId name, name, selector string
 * queue:        in a head -1 and endOffset 8; in the checkpoint size 4, version 4, queueId 8, startOffset 8,
 *               firstPageOffset 8, pages 4, tailRows 4, then those pages and rows
 * transactions: count 4, each: id 8, staged
 * staged:       count 4, each: destinationId 4, priority 1, volatile 1, physicalOffset 8, entryBytes 4, tagHash 4,
 *               deliverAt 8
 * producers:    8; count 4, each: 40, runs 2, each: 16; named transactions 4, each: 24
 * branch slice: transactionId 8, branch id, user name, preparedAt 8, outcome 1, staged, acknowledged
 * acknowledged: count 4, each: subscriptionId 4, priority 1, ranges
 * </pre>
 */
@NullMarked
final class Format1Snapshots {
    private static final int SHARD = 0;
    private static final int DESTINATION = 1;
    private static final int TRANSACTIONS = 2;
    private static final int PRODUCERS = 3;
    private static final int BRANCH = 4;
    private static final int ROWS_PER_PAGE = 203;

    private final Format1State state;
    private final Map<Long, Branch> branchesOfHead = new HashMap<>();

    Format1Snapshots(Format1State state) {
        this.state = state;
    }

    /**
     * Reads a SNAPSHOT_PART: first 1, then records, each preceded by its type.
     *
     * @param atLogStart whether only heads precede it; a head that was cut short is followed by a complete one
     */
    void readHeadPart(ByteReader in, boolean atLogStart) {
        if (in.getByte() != 0) {
            branchesOfHead.clear();
            if (atLogStart) state.branches.clear();
        }
        while (in.remaining() > 0) {
            int type = in.getByte();
            switch (type) {
                case SHARD -> {
                    in.skip(2 * Integer.BYTES);
                    state.cleanlyStopped = in.getByte() != 0;
                }
                case DESTINATION -> readDestination(in);
                case TRANSACTIONS -> {
                    for (int left = in.getSize(); left > 0; left--)
                        state.openTransactions.put(in.getLong(), readStaged(in));
                }
                case PRODUCERS -> skipProducers(in);
                case BRANCH -> readBranchSlice(in);
                default -> throw ProtocolException.malformed("unknown snapshot record " + type);
            }
        }
    }

    void readCheckpoint(CatalogContents checkpoint) {
        checkpoint.records().forEach((key, bytes) -> {
            if (key.section().equals("destination")) readDestination(new ByteReader(ByteBuffer.wrap(bytes)));
        });
    }

    private void readDestination(ByteReader in) {
        int id = in.getInt();
        state.addDestination(id, DestinationKind.of(in.getUnsignedByte()), in.getShortString());
        for (int left = in.getSize(); left > 0; left--)
            state.addSubscription(in.getInt(), id, readTerms(in), in.getLong());
        for (int priorities = in.getUnsignedByte(); priorities > 0; priorities--) {
            int priority = in.getUnsignedByte();
            Format1Queue queue = state.queue(id, priority);
            queue.loseVolatileBelow(in.getLong());
            queue.extendTo(readQueueEnd(in));
            for (int left = in.getSize(); left > 0; left--) {
                Subscription subscription = state.subscriptions.get(in.getInt());
                Format1Cursor cursor = Format1Cursor.decode(in);
                if (subscription != null) subscription.cursors().put(priority, cursor);
            }
        }
    }

    private static long readQueueEnd(ByteReader in) {
        int sizeBytes = in.getInt();
        if (sizeBytes < 0) return in.getLong();
        ByteReader queue = new ByteReader(ByteBuffer.wrap(in.getBytes(sizeBytes)));
        queue.skip(Integer.BYTES + 2 * Long.BYTES);
        return queue.getLong() + (long) queue.getInt() * ROWS_PER_PAGE + queue.getInt();
    }

    private void readBranchSlice(ByteReader in) {
        long transactionId = in.getLong();
        Branch empty = new Branch(
                BranchId.decode(in),
                in.getShortString(),
                in.getLong(),
                Outcome.values()[in.getByte()],
                new ArrayList<>(),
                new ArrayList<>());
        Branch branch = branchesOfHead.computeIfAbsent(transactionId, unused -> empty);
        branch.staged().addAll(readStaged(in));
        branch.acknowledged().addAll(readAcknowledged(in));
        // the head may end before the last slice, so it must not replace a branch that is known already
        state.branches.putIfAbsent(transactionId, branch);
    }

    private static List<Unpublished> readStaged(ByteReader in) {
        List<Unpublished> staged = new ArrayList<>();
        for (int left = in.getSize(); left > 0; left--) {
            int destinationId = in.getInt();
            int priority = in.getByte();
            boolean isVolatile = in.getByte() != 0;
            long physicalOffset = in.getLong();
            in.skip(2 * Integer.BYTES);
            staged.add(new Unpublished(physicalOffset, destinationId, priority, isVolatile, in.getLong() != 0));
        }
        return staged;
    }

    private static void skipProducers(ByteReader in) {
        in.skip(Long.BYTES);
        for (int left = in.getSize(); left > 0; left--) {
            in.skip(5 * Long.BYTES);
            in.skip(in.getUnsignedShort() * 2 * Long.BYTES);
        }
        in.skip(in.getSize() * 3 * Long.BYTES);
    }

    static Terms readTerms(ByteReader in) {
        int flags = in.getByte();
        return new Terms(in.getShortString(), in.getShortString(), (flags & 1) != 0, (flags & 2) != 0, in.getString());
    }

    static List<Acknowledgement> readAcknowledged(ByteReader in) {
        List<Acknowledgement> parts = new ArrayList<>();
        for (int left = in.getSize(); left > 0; left--) {
            parts.add(new Acknowledgement(in.getInt(), in.getByte(), new OffsetIntervals().readRanges(in)));
        }
        return parts;
    }
}
