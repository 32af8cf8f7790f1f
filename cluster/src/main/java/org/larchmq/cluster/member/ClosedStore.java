package org.larchmq.cluster.member;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.cluster.quorum.ReplicaId;
import org.larchmq.cluster.quorum.core.Quorum;

/**
 * What a replica remembers while it reopens its store. Nothing here may refer to the shard's state, because the heap need not have
 * room for two copies.
 */
@NullMarked
record ClosedStore(
        Quorum.Continuation quorum, int epoch, @Nullable ReplicaId leader, Membership membership) {
    static ClosedStore after(Life life) {
        return new ClosedStore(life.quorum().continuation(), life.quorum().epoch(), life.leader(), Membership.of(life));
    }
}
