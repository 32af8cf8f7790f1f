package org.larchmq.broker.upkeep;

import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import org.larchmq.broker.journal.Journal;
import org.larchmq.broker.journal.Replay;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.settings.HeapLimit;
import org.larchmq.broker.state.CheckpointCodec;
import org.larchmq.broker.state.MemoryBudget;
import org.larchmq.broker.state.OldestWaiting;
import org.larchmq.broker.state.ShardState;
import org.larchmq.broker.state.SnapshotWriter;
import org.larchmq.store.catalog.Catalog;
import org.larchmq.store.catalog.CatalogContents;
import org.larchmq.store.catalog.DataDirectory;
import org.larchmq.store.io.Clock;
import org.larchmq.store.io.Disk;
import org.larchmq.store.io.StoreError;
import org.larchmq.store.io.StoreException;
import org.larchmq.store.log.CommitLog;
import org.larchmq.store.log.CommitLogSettings;
import org.larchmq.store.log.EntryVisitor;
import org.larchmq.store.log.LogLoss;
import org.larchmq.store.log.LogNeeds;
import org.larchmq.store.log.RecoveryReport;
import org.larchmq.store.log.SegmentHead;
import org.larchmq.store.queue.ConsumeQueueStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens a shard's store: the last checkpoint plus the log's entries after it, or the log alone when the checkpoint is
 * missing or damaged. Appends nothing: whoever starts does not lead yet.
 */
public final class StoreRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(StoreRecovery.class);

    private final BrokerSettings settings;
    private final Disk disk;
    private final Clock clock;
    private final Executor background;
    private final LogOpening logs;

    /** @param background where the log prepares space */
    public StoreRecovery(BrokerSettings settings, Disk disk, Clock clock, Executor background, LogOpening logs) {
        this.settings = settings;
        this.disk = disk;
        this.clock = clock;
        this.background = background;
        this.logs = logs;
    }

    /** @throws StoreException when the log is damaged, or the disk fails; everything is closed then */
    public FollowerStore open(Catalog catalog) {
        return open(catalog, (state, loss) -> {});
    }

    /** @param beforeLoss see {@link CommitLog#beforeLoss}; also gets the state as far as it is recovered */
    public FollowerStore open(Catalog catalog, BiConsumer<ShardState, LogLoss> beforeLoss) {
        ConsumeQueueStore queues = new ConsumeQueueStore(disk, DataDirectory.QUEUES);
        ShardState restored = restoreCheckpoint(catalog, queues);
        long from = restored == null ? 0 : checkpointOffset;
        if (restored == null) queues.discardAll();
        ShardState state = restored == null ? newState(queues, false) : restored;
        CommitLogSettings logSettings = logSettings();
        LateHead head = new LateHead();
        CommitLog log = logs.open(disk, logSettings, clock, head, background);
        try {
            if (restored != null && from < log.startOffset()) throw olderThan(log, from);
            if (restored != null) log.expect(needs(restored, from, log.startOffset()));
            log.beforeLoss(loss -> beforeLoss.accept(state, loss));
            Journal journal = new Journal(log, clock::currentTimeMillis, state);
            head.bind(state, journal);
            Replay replay = new Replay(state);
            RecoveryReport report = read(log, replay, from);
            var store = new RecoveredStore(log, logSettings, queues, catalog, state, journal, damage);
            store.heedPressure(() -> 0);
            state.hasDiskSpaceWhile(log::acceptsMessages);
            return new FollowerStore(store, replay, restored == null, from, report);
        } catch (RuntimeException e) {
            log.close();
            boolean isRefused = e instanceof StoreException known && known.error() == StoreError.DAMAGED_CATALOG;
            if (!isRefused || restored == null) throw e;
            queues.close();
            discard(catalog, (StoreException) e); // the log does not have the place that the checkpoint speaks of
            return open(catalog, beforeLoss);
        }
    }

    /** Reads the rows of the backlog only if the cheap estimate, which may be too early, lies before the log. */
    private static LogNeeds needs(ShardState restored, long checkpoint, long logStart) {
        try {
            if (logStart == 0 || restored.oldestNeeded(checkpoint) >= logStart) return LogNeeds.flushedTo(checkpoint);
            return new LogNeeds(OldestWaiting.before(checkpoint, restored), checkpoint);
        } catch (StoreException e) {
            LOG.debug("The start of the log could not be checked", e); // the scrub reports a corrupt queue page
            return LogNeeds.flushedTo(checkpoint);
        }
    }

    /** Going on from such a checkpoint would silently leave out the entries between it and the log. */
    private StoreException olderThan(CommitLog log, long checkpoint) {
        String detail =
                "the checkpoint is of physicalOffset " + checkpoint + ", but the log begins at " + log.startOffset();
        return new StoreException(
                StoreError.DAMAGED_CATALOG,
                disk.describe(DataDirectory.CATALOG),
                StoreException.NO_OFFSET,
                detail,
                null);
    }

    private long checkpointOffset;
    private StoreException damage;

    /** Null when there is no checkpoint that can be used. */
    private ShardState restoreCheckpoint(Catalog catalog, ConsumeQueueStore queues) {
        try {
            Optional<CatalogContents> contents = catalog.load();
            if (contents.isEmpty()) return null;
            checkpointOffset = contents.get().physicalOffset();
            ShardState state = newState(queues, true);
            CheckpointCodec.restore(state, contents.get().records());
            state.verifyQueues();
            return state;
        } catch (StoreException e) {
            if (!e.error().isRebuildable()) throw e;
            discard(catalog, e);
            return null;
        }
    }

    private void discard(Catalog catalog, StoreException why) {
        damage = why;
        LOG.error("LMQ117 A derived file is corrupt and is rebuilt from the log: {}", why.finding());
        catalog.discard();
        catalog.load(); // empty now; a catalog is written to only after it was read
    }

    private ShardState newState(ConsumeQueueStore queues, boolean skipSnapshots) {
        HeapLimit heap = settings.limits().heap();
        var budget =
                new MemoryBudget(settings.limits().memoryBudgetBytes(), () -> heap.hasReached(HeapLimit.Level.HIGH));
        return new ShardState(queues, budget, skipSnapshots);
    }

    private CommitLogSettings logSettings() {
        var store = settings.store();
        CommitLogSettings chosen = store.segmentSizeBytes() == 0
                ? CommitLogSettings.defaultsFor(disk)
                : CommitLogSettings.withSegmentSize(store.segmentSizeBytes(), disk.totalBytes());
        return logs.sizes(new CommitLogSettings(
                chosen.segmentSizeBytes(),
                store.tailMemoryBytes(),
                chosen.maxEntryBytes(),
                store.reservedBytes() == 0 ? chosen.reservedBytes() : store.reservedBytes(),
                chosen.allocateAheadBytes(),
                chosen.appendReserveBytes(),
                chosen.readRangeBytes(),
                chosen.readRanges()));
    }

    /** Applies the entries of a log that are visited. */
    static EntryVisitor into(Replay replay) {
        return (physicalOffset, sizeBytes, type, epoch, timestampMillis, payload) ->
                replay.read(physicalOffset, sizeBytes, type, timestampMillis, payload);
    }

    private RecoveryReport read(CommitLog log, Replay replay, long from) {
        long startedNanos = clock.nanoTime();
        long first = Math.max(from, log.startOffset());
        long end = log.endOfFiles();
        EntryVisitor reporting = (physicalOffset, sizeBytes, type, epoch, timestampMillis, payload) -> {
            replay.read(physicalOffset, sizeBytes, type, timestampMillis, payload);
            boolean passesMebibyte = physicalOffset >> 20 != (physicalOffset + sizeBytes) >> 20;
            if (passesMebibyte) logs.recovering(physicalOffset - first, end - first);
        };
        RecoveryReport report = log.recover(from, new RecoveryProgress(reporting, clock, first, end, LOG::info));
        long millis = (clock.nanoTime() - startedNanos) / 1_000_000;
        if (report.cutBytes() > 0 && report.lostFlushed()) {
            LOG.warn(
                    "LMQ118 The log is corrupt at {}. The {} bytes from there on were truncated, and are lost"
                            + " unless another replica has them.",
                    report.endOffset(),
                    report.cutBytes());
        } else if (report.cutBytes() > 0) {
            LOG.warn(
                    "LMQ118 The log ended in {} bytes that were not written in full. They were truncated; the log"
                            + " continues at {}. Nothing in them was confirmed, unless store.flush is async or"
                            + " the disk corrupted its last write.",
                    report.cutBytes(),
                    report.endOffset());
        }
        // the next file is created before a segment is filled up; only a crash during a recovery can also leave none
        if (end > 0 && report.endOffset() == end && !report.cleanlyClosed() && !log.isReplica()) {
            LOG.error(
                    "LMQ132 The newest log segments seem to be missing: the last one is full, and none follows at"
                            + " {}. What they held is lost: their messages are missing, and those that they"
                            + " acknowledged are delivered again. Remedy: restore a backup, or send the messages"
                            + " again from their source",
                    end);
        }
        if (report.endOffset() > 0) {
            LOG.info(
                    "Read {} log entries after the {} in {} ms, log from {} to {}",
                    report.entries(),
                    from == 0 ? "beginning" : "checkpoint at " + from,
                    millis,
                    report.startOffset(),
                    report.endOffset());
        }
        return report;
    }

    /** The log is made before the state that its segment heads describe. */
    private static final class LateHead implements SegmentHead {
        private final SnapshotWriter snapshots = new SnapshotWriter();
        private ShardState state;
        private Journal journal;

        void bind(ShardState boundState, Journal boundJournal) {
            state = boundState;
            journal = boundJournal;
        }

        @Override
        public void write(CommitLog log) {
            snapshots.write(state, journal.featureLevel(), journal::writeSnapshot);
        }
    }
}
