package org.larchmq.cluster.member;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.cluster.link.Card;

/** A replica at one moment. Its life is null while the store is being opened; it is never null while the replica {@link #serves}. */
@NullMarked
record ReplicaView(@Nullable Life life, Membership membership, Standing standing, Card self) {
    boolean serves() {
        return standing.leader() != null && standing.leader().replica().equals(self.replica());
    }
}
