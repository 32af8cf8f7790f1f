package org.larchmq.cluster.member;

import java.util.function.LongSupplier;
import org.larchmq.broker.commit.Flusher;
import org.larchmq.broker.loop.ShardLoop;
import org.larchmq.store.log.ReplicaLog;

/** Writes down how far a replica's log is flushed and committed, and has that outlive a loss of power. On the shard's loop. */
final class ProofKeeper {
    static final long SYNC_MILLIS = 1_000;
    private static final long WRITE_NANOS = 10_000_000;

    private final ReplicaLog log;
    private final LongSupplier mark;
    private final Flusher flusher;
    private final ShardLoop loop;
    private long writtenAtNanos;
    private long syncedChanges = -1;

    /** @param mark up to where the log is committed */
    ProofKeeper(ReplicaLog log, LongSupplier mark, Flusher flusher, ShardLoop loop) {
        this.log = log;
        this.mark = mark;
        this.flusher = flusher;
        this.loop = loop;
    }

    /** Writes the proof after a flush, though not each time: an older proof is true as well. */
    void flushed(long nowNanos) {
        if (nowNanos - writtenAtNanos < WRITE_NANOS) return;
        writtenAtNanos = nowNanos;
        log.keepProof(mark.getAsLong());
    }

    /** Writes the proof every second, which a backup waits for, and flushes it if it says something new. */
    void syncEverySecond(Runnable afterEach) {
        loop.executeLater(() -> sync(afterEach), SYNC_MILLIS);
    }

    private void sync(Runnable afterEach) {
        log.keepProof(mark.getAsLong());
        if (log.proofChanges() == syncedChanges) {
            syncEverySecond(afterEach);
        } else {
            syncedChanges = log.proofChanges();
            flusher.flush(log::syncProof, failure -> {
                if (failure != null) throw failure;
                syncEverySecond(afterEach);
            });
        }
        afterEach.run();
    }
}
