package org.larchmq.cluster.member;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.cluster.quorum.ReplicaId;
import org.larchmq.cluster.quorum.core.Quorum;

/** Runs the quorum on an open store. Confined to the shard's event loop. */
@NullMarked
interface QuorumDriver {
    Quorum quorum();

    /** The time as the quorum knows it, in nanoseconds. */
    long now();

    /** Runs an action on the quorum, then flushes, applies and sends what results from it. */
    void step(Runnable action);

    /** Has entries flushed that were written outside of the shard's requests. */
    void writtenBeside();

    @Nullable
    ReplicaId leader();

    /** Whether the store takes no more work. */
    boolean isOver();
}
