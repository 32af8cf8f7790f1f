package org.larchmq.cluster.member;

import org.larchmq.broker.upkeep.FollowerStore;
import org.larchmq.broker.upkeep.Scrub;

/**
 * Finds damage in the log of one life, and has it mended while other replicas still have those entries. The store is read when it
 * was opened, and the committed log again and again after that. On the shard's loop.
 */
final class DamageWatch {
    private final QuorumDriver life;
    private final FollowerStore store;
    private final Scrub scrub;
    private boolean hasFailedRead;

    DamageWatch(QuorumDriver life, FollowerStore store, Scrub scrub) {
        this.life = life;
        this.store = store;
        this.scrub = scrub;
    }

    void start() {
        scrub.mendedBy(this::damaged);
        store.log().onDamagedRead(offset -> {
            hasFailedRead = true;
            life.quorum().damaged(offset, offset + 1, life.now());
        });
        scrub.checkOldestSegments();
        scrub.startRepeating(() -> store.log().scrubCommitted());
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
