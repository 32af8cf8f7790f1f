package org.larchmq.broker.transaction;

import org.larchmq.broker.access.Permission;
import org.larchmq.broker.guard.SessionGuard;
import org.larchmq.broker.state.Destination;

/**
 * A destination from which a branch holds messages. Shard thread only.
 *
 * @param guard of the session that has received them, which may have left the branch since
 */
record BranchSource(Destination destination, SessionGuard guard) {
    /** Whether the receiver has lost the permission. A temporary destination needs none. */
    boolean isForbidden() {
        return !destination.kind().isTemporary() && !guard.allows(Permission.CONSUME, destination);
    }
}
