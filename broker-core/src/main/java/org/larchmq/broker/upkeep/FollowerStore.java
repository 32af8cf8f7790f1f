package org.larchmq.broker.upkeep;

import java.nio.ByteBuffer;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.larchmq.broker.commit.RepairLosses;
import org.larchmq.broker.journal.Replay;
import org.larchmq.broker.journal.ShardEntry;
import org.larchmq.broker.journal.ShardEntry.SnapshotPart;
import org.larchmq.broker.loop.ShardLoop;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.HeadComparison;
import org.larchmq.broker.state.PreparedBranch;
import org.larchmq.broker.state.ShardState;
import org.larchmq.broker.state.UncommittedRows;
import org.larchmq.message.ByteReader;
import org.larchmq.store.io.Clock;
import org.larchmq.store.io.StoreException;
import org.larchmq.store.log.CommitLog;
import org.larchmq.store.log.RecoveryReport;
import org.larchmq.store.log.ReplicaLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A shard's store before this process leads: nothing of its own was appended. A broker that stands alone leads at once. A
 * replica applies what is committed, by the same replay as in recovery, so that nothing is applied that could be taken back.
 * There is no way back from {@link #lead}: whoever is deposed opens its store again. Shard thread only.
 */
public final class FollowerStore {
    private static final Logger LOG = LoggerFactory.getLogger(FollowerStore.class);
    /** What is applied at once, so that the loop has time for others. */
    private static final int SLICE_BYTES = 256 << 10;
    /** More than an epoch begins with. */
    private static final int FIRST_ENTRIES_BYTES = 64 << 10;

    private final RecoveredStore store;
    private final Replay replay;
    private final boolean lostFlushed;
    private final int recoveredEpoch;
    private final long replayStart;
    private boolean fromLogAlone;
    private boolean leads;
    private boolean isDiscarded;
    private long appliedOffset;
    private final HeadComparison heads;
    private String difference; // null for none

    /**
     * Takes over from recovery.
     *
     * @param fromLogAlone  whether there was no checkpoint, so that damage of the log may have cost messages unnoticed
     * @param replayStart   the offset of the checkpoint; 0 without one
     * @param report        of the log: up to where its entries are in the state, and whether something is missing
     */
    FollowerStore(RecoveredStore store, Replay replay, boolean fromLogAlone, long replayStart, RecoveryReport report) {
        this.replayStart = replayStart;
        this.store = store;
        this.replay = replay;
        this.heads = new HeadComparison(store.state());
        this.fromLogAlone = fromLogAlone;
        this.appliedOffset = report.visitedEnd();
        this.lostFlushed = report.lostFlushed();
        this.recoveredEpoch = report.lastEpoch();
        if (store.log().isReplica()) showApplied();
    }

    /** The log as other replicas see it, and feed it. */
    public ReplicaLog log() {
        return store.log().replica();
    }

    /** Read-only, and only as new as {@link #appliedOffset}. */
    public ShardState state() {
        return store.state();
    }

    /**
     * Whether this replica lacks something that it had flushed, and so may have confirmed. It is said again at each start until
     * a proof of what is there is kept.
     */
    public boolean lostFlushed() {
        return lostFlushed;
    }

    /** See {@link CommitLog#needsRewrite}. */
    public boolean needsRewrite() {
        return store.log().needsRewrite();
    }

    /** How full the disk is: as {@link CommitLog#spacePressure}, and {@link CommitLog#REFUSING} when it takes no messages. */
    public int pressure() {
        CommitLog log = store.log();
        return log.acceptsMessages() ? log.spacePressure() : CommitLog.REFUSING;
    }

    /** See {@link CommitLog#usableBytes}; {@link #pressure} refreshes it. */
    public long usableBytes() {
        return store.log().usableBytes();
    }

    /** See {@link CommitLog#reservedBytes}. */
    public long reservedBytes() {
        return store.log().reservedBytes();
    }

    /** Restricts what {@link #lead} and the shard write to a cluster's feature level. */
    public void limitTo(int featureLevel) {
        store.journal().limitTo(featureLevel);
    }

    /** Whether the log has room for what {@link #lead} writes. */
    public boolean hasRoomToLead() {
        return log().hasRoomFor(FIRST_ENTRIES_BYTES);
    }

    /** Makes durable what was written. Any thread; nothing is done once this store leads. */
    public synchronized void force() {
        if (!leads) store.log().force();
    }

    /** Makes what takes checkpoints of this store, also when it leads. @param failed told when the store cannot be used */
    public Checkpointer checkpointer(
            BrokerSettings.Store settings,
            Clock clock,
            ShardLoop loop,
            Executor checkpointThread,
            Consumer<RuntimeException> failed) {
        Checkpointer checkpointer = new Checkpointer(settings, store, clock, loop, checkpointThread, failed);
        // the state of one that takes over has its new epoch, which may still be taken back
        checkpointer.stateIsOf(() -> leads ? store.log().endOffset() : appliedOffset);
        if (fromLogAlone) checkpointer.startWithoutCheckpoint();
        checkpointer.keepsTooMuchWhile(() -> !leads && keepsMoreThanLeader(checkpointer.neededByOthers()));
        Executor steps = step -> loop.execute(() -> asFollower(step, failed));
        SettledRows settled = new SettledRows(store.state(), steps);
        ScheduleTidying tidying = new ScheduleTidying(store.state().schedule(), steps);
        checkpointer.onSegmentsDeleted(() -> {
            settled.forgetBefore(Math.min(appliedOffset, checkpointer.neededByOthers()));
            tidying.start();
            if (!leads) store.state().expiring().forgetLogged(); // only a leader's sweep takes notes out
        });
        return checkpointer;
    }

    /** A leader deletes without an entry, perhaps after the last one. A follower may have to let go of rows only then. */
    private boolean keepsMoreThanLeader(long leadersStart) {
        return store.log().startOffset() < leadersStart && leadersStart <= appliedOffset;
    }

    private void asFollower(Runnable step, Consumer<RuntimeException> failed) {
        try {
            if (!leads) step.run();
        } catch (StoreException e) {
            if (!e.error().isPassing()) failed.accept(e);
        }
    }

    /** Looks for damage beside what this store does; to be run once, on a thread of its own. */
    public Scrub scrub(BrokerSettings.Store settings, ShardLoop loop, Clock clock) {
        return new Scrub(store, loop, clock, settings.scrubRateBytes());
    }

    // ---- a replica that begins anew

    /** Whether no entry was applied, so that the log may begin anywhere. */
    public boolean isNew() {
        return appliedOffset == 0;
    }

    /** Goes on where a leader's log begins, which is with all of the state. Only while this store is new. */
    public void beginAt(long offset) {
        log().beginAt(offset);
        appliedOffset = offset;
    }

    /** Has {@link #close} give up all that the store has, so that it is new when it is opened again. */
    public void discard() {
        isDiscarded = true; // not now: a checkpoint may be under way
    }

    /**
     * Whether the state was built from the log alone and not all of that was read yet. Until then no checkpoint may be
     * taken: some places are known only at the end.
     */
    public boolean isIncomplete() {
        return fromLogAlone;
    }

    /** All that was committed when the log was begun has been applied. */
    public void complete() {
        if (!fromLogAlone) return;
        fromLogAlone = false;
        reportMissing(store.state().settleMissing(store.log().startOffset())
                + store.state().emptyPlaces());
    }

    /** Up to where the log's entries are in the state. */
    public long appliedOffset() {
        return appliedOffset;
    }

    /**
     * Applies entries that are committed, some at a time.
     *
     * @param mark up to where the log is committed
     * @return whether there are more
     */
    public boolean apply(long mark) {
        long next = log().visit(appliedOffset, mark, SLICE_BYTES, this::apply);
        if (next == appliedOffset) return false;
        appliedOffset = next;
        showApplied();
        return true;
    }

    private void apply(long offset, int sizeBytes, byte type, int epoch, long timestampMillis, ByteBuffer payload) {
        boolean isHead = type == ShardEntry.SNAPSHOT_PART.number() && !fromLogAlone;
        String found = isHead ? heads.read(SnapshotPart.decode(new ByteReader(payload.duplicate()))) : null;
        if (found != null && difference == null) difference = "at " + offset + " of the log " + found;
        replay.read(offset, sizeBytes, type, timestampMillis, payload);
    }

    /**
     * What this replica's state has otherwise than the leader's had at the same place of the log; null for nothing. The store
     * is to be closed then: when it is opened again, its state is made anew from the log.
     */
    public String difference() {
        return difference;
    }

    private void showApplied() {
        UncommittedRows rows = store.state().uncommittedRows();
        rows.endBatch(appliedOffset);
        rows.committedUpTo(appliedOffset);
    }

    /** Begins the epoch after the last one; see the overload. For a broker that stands alone. */
    public RecoveredStore lead() {
        applyRest(); // the last epoch may be in it
        // the state lacks an epoch whose first entry repair has given up
        return lead(Math.max(store.state().epoch(), recoveredEpoch) + 1);
    }

    /** Applies the whole log: with all of it committed, or with this replica elected to lead. */
    public void applyRest() {
        if (store.log().isReplica()) while (apply(store.log().endOffset())) {}
    }

    /**
     * Takes over: applies what is left of the log, and begins an epoch with this process as the log's owner. A shard is made
     * of what is returned.
     *
     * @throws org.larchmq.store.io.StoreException when the disk fails; the log is closed then
     */
    public synchronized RecoveredStore lead(int epoch) {
        CommitLog log = store.log();
        leads = true;
        try {
            applyRest();
            if (fromLogAlone) complete();
            else reportMissing(store.state().emptyPlaces());
            store.state().destinations().forEach(FollowerStore::reportStandIn);
            boolean hasUncountedLosses = log.recoveredHoleEnd() > replayStart;
            if (hasUncountedLosses) reportUncountedLosses();
            reportBranchesBeforeHole();
            store.journal().startEpoch(epoch);
            if (hasUncountedLosses) forgetDeduplicationIds();
            store.state().recovered();
            log.write();
            log.force();
            return store;
        } catch (RuntimeException e) {
            log.close();
            throw e;
        }
    }

    /** Closes the files of a replica that does not lead. */
    public void close() {
        try {
            closeLog();
            if (difference != null) store.catalog().discard();
        } finally {
            store.queues().close();
            store.catalog().close();
        }
    }

    private void closeLog() {
        try {
            if (!isDiscarded) return;
            store.catalog().discard(); // first: a checkpoint without its log would be damage
            log().beginAt(0);
        } finally {
            store.log().close();
        }
    }

    private static void reportMissing(long missing) {
        if (missing == 0) return;
        LOG.error(
                "LMQ110 {} messages are missing from the log because their entries were corrupt. The"
                        + " unacknowledged ones are lost.",
                missing);
    }

    private static void reportUncountedLosses() {
        LOG.error("LMQ135 Repair discarded entries that no checkpoint covers, so losses may exceed the logged counts: a"
                + " message, a transaction, an XA branch, a subscription or a setting can be missing. Remedy: check"
                + " subscriptions and settings, and compare the messages with their source");
    }

    /** A window may lack IDs, or have those of lost messages and drop their resends. */
    private void forgetDeduplicationIds() {
        try {
            RepairLosses.forgetDeduplicationIds(store.state(), store.journal());
        } catch (StoreException e) {
            if (!e.error().isPassing()) throw e;
            LOG.error(
                    "LMQ135 The full disk leaves no room to forget deduplication IDs. Remedy: send lost messages with new IDs");
        }
    }

    /**
     * Replay cannot tell whose message a hole held. A transaction's id is just above the end of the log when it began, so a branch
     * with a higher id is whole. {@link GivenUpMessages} reports the losses that a checkpoint knows of.
     */
    private void reportBranchesBeforeHole() {
        for (PreparedBranch branch : store.state().branches().all()) {
            if (branch.outcome() == PreparedBranch.Outcome.PREPARED
                    && branch.transactionId() <= store.log().recoveredHoleEnd())
                RepairLosses.reportPossible(branch.id());
        }
    }

    private static void reportStandIn(Destination destination) {
        if (!destination.isStandIn()) return;
        LOG.error(
                "LMQ127 Repair discarded the name of a destination, and its messages are in {}. Remedy: move"
                        + " them with larchmq message move (to a topic: larchmq export, and import --to), and delete"
                        + " that queue once it has no delayed messages, which can be moved only when they are due",
                destination);
    }
}
