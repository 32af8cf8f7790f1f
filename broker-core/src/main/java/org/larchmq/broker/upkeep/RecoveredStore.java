package org.larchmq.broker.upkeep;

import java.util.function.IntSupplier;
import org.larchmq.broker.journal.Entry;
import org.larchmq.broker.journal.Journal;
import org.larchmq.broker.state.ShardState;
import org.larchmq.store.catalog.Catalog;
import org.larchmq.store.io.StoreException;
import org.larchmq.store.log.CommitLog;
import org.larchmq.store.log.CommitLogSettings;
import org.larchmq.store.queue.ConsumeQueueStore;

/**
 * A shard's store after recovery, with the state that it led to.
 *
 * @param damage what was wrong with the derived files, so that they were rebuilt from the log; null for nothing
 */
public record RecoveredStore(
        CommitLog log,
        CommitLogSettings logSettings,
        ConsumeQueueStore queues,
        Catalog catalog,
        ShardState state,
        Journal journal,
        StoreException damage) {
    /** What a delayed message writes when it is due: its part of an entry, its row and its remembered id. */
    private static final long BYTES_WHEN_DUE = 96;

    /** Has senders feel how full other disks are that must have the log, too; see {@link CommitLog#heedPressure}. */
    public void heedPressure(IntSupplier ofOthers) {
        log.heedPressure(() -> queues.hasRoom() && hasRoomForDue() ? ofOthers.getAsInt() : CommitLog.REFUSING);
    }

    /**
     * Copies all remembered outcomes and deduplication ids to the end of the log. A standalone broker has to do that before
     * it bootstraps a cluster, since some may be in its catalog only.
     *
     * @throws StoreException when the log has no room
     */
    public void copyOutcomes() {
        long end = log.endOffset();
        Entry copy;
        while ((copy = state.outcomes().copyOfOneBefore(end)) != null) journal.appendAccepted(copy);
        while ((copy = state.deduplicationWindows().copyOfOneBefore(end)) != null) journal.appendAccepted(copy);
    }

    /** Messages that come due cannot be refused, and must leave the disk's reserve to consumers. */
    private boolean hasRoomForDue() {
        int delayed = state.schedule().size();
        return delayed == 0 || log.usableBytes() - log.reservedBytes() >= BYTES_WHEN_DUE * delayed;
    }
}
