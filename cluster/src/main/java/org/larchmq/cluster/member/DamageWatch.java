package org.larchmq.cluster.member;

import org.larchmq.broker.loop.ShardLoop;
import org.larchmq.broker.upkeep.FollowerStore;
import org.larchmq.broker.upkeep.Scrub;
import org.larchmq.store.log.LogScrub;

/**
 * Finds damage in the log of one life, and has it mended while other replicas still have those entries. The store is read when it
 * was opened, and the committed log again and again after that. On the shard's loop.
 */
final class DamageWatch {
    private static final long LEAST_REST_MILLIS = 30_000;
    /** So that reading takes about a hundredth of the time, however long the log is. */
    private static final int REST_PER_WORK = 100;

    private final QuorumDriver life;
    private final FollowerStore store;
    private final ShardLoop loop;
    private final Scrub scrub;
    private boolean hasFailedRead;

    DamageWatch(QuorumDriver life, FollowerStore store, ShardLoop loop, Scrub scrub) {
        this.life = life;
        this.store = store;
        this.loop = loop;
        this.scrub = scrub;
    }

    void start() {
        scrub.mendedBy(this::damaged);
        store.log().onDamagedRead(offset -> {
            hasFailedRead = true;
            life.quorum().damaged(offset, offset + 1, life.now());
        });
        scrub.checkOldestSegments();
        if (scrub.isOn()) inBackground(scrub);
    }

    private void inBackground(Runnable pass) {
        Thread thread = new Thread(
                () -> {
                    long begunNanos = life.now();
                    pass.run();
                    long restMillis =
                            Math.max(LEAST_REST_MILLIS, REST_PER_WORK * ((life.now() - begunNanos) / 1_000_000));
                    if (!scrub.isStopped()) loop.executeLater(this::again, restMillis);
                },
                "larchmq-scrub");
        thread.setDaemon(true);
        thread.setPriority(Thread.MIN_PRIORITY);
        thread.start();
    }

    private void again() {
        LogScrub committed = store.log().scrubCommitted();
        inBackground(() -> scrub.runAgain(committed));
    }

    void damaged(long from, long to) {
        if (!store.log().mendAlone(from, to)) life.quorum().damaged(from, to, life.now());
    }

    /** Whether the shard has passed over a damaged message. It does not come back to that one, but the next leader does. */
    boolean hasFailedRead() {
        return hasFailedRead;
    }

    Scrub scrub() {
        return scrub;
    }

    void stop() {
        scrub.stop();
    }
}
