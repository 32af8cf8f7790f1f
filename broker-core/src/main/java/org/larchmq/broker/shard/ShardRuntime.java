package org.larchmq.broker.shard;

import java.util.concurrent.Executor;
import org.larchmq.broker.commit.CommitPolicy;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.upkeep.Checkpointer;
import org.larchmq.broker.upkeep.LogOpening;
import org.larchmq.broker.upkeep.RecoveredStore;
import org.larchmq.broker.upkeep.Scrub;
import org.larchmq.broker.upkeep.StoreRecovery;
import org.larchmq.store.catalog.Catalog;
import org.larchmq.store.catalog.DataDirectory;
import org.larchmq.store.io.Clock;
import org.larchmq.store.io.Disk;
import org.larchmq.store.log.ReplicaLog;

/** A shard with its store, from recovery to the last flush. */
public final class ShardRuntime implements AutoCloseable {
    private final RecoveredStore store;
    private final Shard shard;
    private final Scrub scrub;

    /** Recovers and goes on. @param logs how the log is opened: simulations choose smaller sizes than settings permit */
    public ShardRuntime(BrokerSettings settings, Surroundings around, Host host, LogOpening logs) {
        this(settings, around, host, recover(settings, around.disk(), around.clock(), around.background(), logs));
    }

    /**
     * A store that leads already.
     *
     * @param checkpointer has taken its checkpoints so far; null for none yet
     * @param policy       how far its log is committed, and whether clients may be told
     */
    public record Leading(RecoveredStore store, Checkpointer checkpointer, CommitPolicy policy) {}

    /** Goes on with a store that leads already. */
    public ShardRuntime(BrokerSettings settings, Surroundings around, Host host, Leading leading) {
        store = leading.store();
        Checkpointer checkpointer = leading.checkpointer() != null
                ? leading.checkpointer()
                : new Checkpointer(
                        settings.store(),
                        store,
                        around.clock(),
                        around.loop(),
                        around.checkpointThread(),
                        cause -> shard().fail(cause));
        shard = new Shard(settings, store, checkpointer, leading.policy(), around, host);
        scrub = new Scrub(store, around.loop(), around.clock(), settings.store().scrubRateBytes());
        scrub.onHoles(shard::settleGivenUp);
        around.loop().execute(shard::begin);
    }

    /**
     * Recovers the store of a broker that stands alone, on the calling thread. It needs no loop yet.
     *
     * @param background where the log prepares space
     * @throws org.larchmq.store.io.StoreException when the store is damaged or the disk fails
     */
    public static Leading recover(
            BrokerSettings settings, Disk disk, Clock clock, Executor background, LogOpening logs) {
        ReplicaLog.expectNoProof(disk, DataDirectory.COMMIT_LOG);
        RecoveredStore store = new StoreRecovery(settings, disk, clock, background, logs)
                .open(new Catalog(disk, DataDirectory.CATALOG))
                .lead();
        return new Leading(store, null, CommitPolicy.alone(settings.store().flush(), store.log()));
    }

    public Shard shard() {
        return shard;
    }

    /** Looks for damage beside the running shard. */
    public Scrub scrub() {
        return scrub;
    }

    /** Starts the periodic scrub of a standalone broker. A replica has one of its own, which outlasts its leadership. */
    public void startPeriodicScrub() {
        scrub.startRepeating(store.log()::scrubFlushed);
    }

    /**
     * Stops in order, on the shard's loop; sessions have ended and no flush or checkpoint is running.
     *
     * @return whether everything that such a stop promises was kept
     */
    public boolean stop() {
        return shard.stop();
    }

    /** First half of {@link #stop}: afterwards the log has all that the next broker must know, and is flushed here. */
    public boolean keep() {
        return shard.keep();
    }

    /** Second half of {@link #stop}. @param isCommitted whether others have the log, too, so that it stays as it is */
    public void end(boolean isCommitted) {
        shard.end(isCommitted);
    }

    /** Ends without an order, since another broker leads: what this one has that others have not may be taken back. */
    public void depose() {
        scrub.stop();
        shard.depose();
    }

    /** Closes the files. After {@link #stop} the log is marked as closed in order. */
    @Override
    public void close() {
        try {
            store.log().close();
        } finally {
            store.queues().close();
            store.catalog().close();
        }
    }
}
