package org.larchmq.cluster.member;

import org.larchmq.broker.upkeep.Checkpointer;
import org.larchmq.broker.upkeep.FollowerStore;
import org.larchmq.cluster.quorum.core.Quorum;

/** Has a follower take checkpoints, and so delete segments, once its state is complete. On the shard's loop. */
final class FollowerCheckpoints {
    private final LogOfLife log;
    private final FollowerStore store;
    private final Quorum quorum;
    private final Checkpointer checkpointer;
    private long completeAt = Long.MAX_VALUE;

    FollowerCheckpoints(LogOfLife log, Quorum quorum, Checkpointer checkpointer) {
        this.log = log;
        this.store = log.store();
        this.quorum = quorum;
        this.checkpointer = checkpointer;
    }

    /** Call it after entries were applied, and now and then without any: none may come until this disk has room again. */
    void takeIfDue() {
        if (log.leads() || store.isNew()) return;
        if (store.isIncomplete()) {
            completeIfAllIsThere();
        } else {
            checkpointer.safeUpTo(log.safeOffset(quorum));
            checkpointer.checkpointIfDue();
        }
    }

    /**
     * A state that is built from the log alone lacks what was moved to the log's end until that is applied. The end counts that the
     * log has when this replica has everything that was committed before it came.
     */
    private void completeIfAllIsThere() {
        if (quorum.isRepairing()) return;
        completeAt = Math.min(completeAt, store.log().endOffset()); // the log may have been cut since
        if (store.appliedOffset() >= completeAt) store.complete();
    }
}
