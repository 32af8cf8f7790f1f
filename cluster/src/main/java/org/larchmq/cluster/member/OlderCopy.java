package org.larchmq.cluster.member;

import org.larchmq.cluster.disk.QuorumFile;
import org.larchmq.cluster.link.Vitals;
import org.larchmq.cluster.quorum.ReplicaId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices that a broker runs on an older copy of its data directory. Each broker tells the others how far its log is committed
 * and flushed, and they tell it back, also when it connects again. A log never loses that part unless its replica is repairing.
 * The others remember it in memory only, so this is a help and no guarantee. On the shard's loop.
 */
final class OlderCopy {
    private static final Logger LOG = LoggerFactory.getLogger(MemberLog.NAME);

    private OlderCopy() {}

    /** Marks the replica as repairing if another voter has known it with a longer log. The next life begins with that mark. */
    static void check(Life life, Health health, QuorumFile membership) {
        if (life.isOver() || life.quorum().isRepairing()) return;
        long endOffset = life.replicas().logEnd().offset();
        for (ReplicaId voter : life.quorum().voters().ids()) {
            Vitals said = health.of(voter);
            if (said == null) continue;
            long hadOffset =
                    said.heardOffsets().getOrDefault(membership.identity().replica(), 0L);
            if (hadOffset <= endOffset) continue;
            membership.markRepairing();
            LOG.warn(
                    "LMQ523 The log of this replica ends at {}, and the broker at {} has seen it committed"
                            + " up to {}: the data directory is an older copy, or its disk has lost flushed writes. It"
                            + " is excluded from the quorum until it has caught up with a leader. Remedy: start all"
                            + " other brokers and keep them running; never restore a single broker from a snapshot",
                    endOffset,
                    life.replicas().address(voter),
                    hadOffset);
            life.giveUp();
            return;
        }
    }
}
