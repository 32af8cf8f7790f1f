package org.larchmq.broker.transaction;

import java.util.HashMap;
import java.util.Map;
import org.larchmq.broker.state.PreparedBranch;
import org.larchmq.broker.state.PreparedBranches;
import org.larchmq.message.BranchId;

/**
 * Counts the branches of distributed transactions by who began them, so that no connection and no user can take all. A branch
 * counts while it is open, prepared or remembered. Shard thread only.
 */
final class BranchShares {
    private static final int OF_USER = Branches.LIMIT / 2;
    private static final int OF_CONNECTION = Branches.LIMIT / 10;
    /** For all such users together. They get some, since an application server starts a branch before it uses a destination. */
    private static final int WITHOUT_PERMISSIONS = Branches.LIMIT / 10;

    private final PreparedBranches prepared;
    private final Map<BranchId, Holder> holders = new HashMap<>();
    private final Map<String, Integer> byUser = new HashMap<>();
    private int begunWithoutPermissions;

    /** The branches that one connection has begun. They may outlive it. */
    static final class Share {
        private int branches;
    }

    private record Holder(String user, Share connection, boolean hadPermissions) {}

    /** @param prepared as recovery found them */
    BranchShares(PreparedBranches prepared) {
        this.prepared = prepared;
        Share ofEarlierConnections = new Share();
        for (PreparedBranch branch : prepared.all()) begun(branch.id(), branch.user(), ofEarlierConnections, true);
    }

    /** Says why a connection may not begin another branch; null when it may. */
    String over(String user, Share connection, boolean hasPermissions) {
        if (!hasPermissions && begunWithoutPermissions >= WITHOUT_PERMISSIONS) {
            return "this user has no permissions, and such users have " + WITHOUT_PERMISSIONS
                    + " XA branches, which is their quota; ask an administrator for 'larchmq permission grant'";
        }
        if (connection.branches >= OF_CONNECTION) return refusal("this connection has " + OF_CONNECTION, "its share");
        if (byUser.getOrDefault(user, 0) >= OF_USER) return refusal("this user has " + OF_USER, "the share of a user");
        return holders.size() >= Branches.LIMIT ? refusal("there are " + Branches.LIMIT, "the limit") : null;
    }

    private static String refusal(String howMany, String limit) {
        return howMany + " XA branches, which is " + limit
                + "; let the transaction manager recover, or commit or roll them back with 'larchmq transactions'";
    }

    void begun(BranchId id, String user, Share connection, boolean hasPermissions) {
        holders.put(id, new Holder(user, connection, hasPermissions));
        if (!hasPermissions) begunWithoutPermissions++;
        byUser.merge(user, 1, Integer::sum);
        connection.branches++;
    }

    /** Stops counting a branch that is not open any more, unless the log has it as prepared or remembered. */
    void release(BranchId id) {
        Holder holder = prepared.find(id) == null ? holders.remove(id) : null;
        if (holder == null) return;
        byUser.computeIfPresent(holder.user, (user, count) -> count == 1 ? null : count - 1);
        holder.connection.branches--;
        if (!holder.hadPermissions) begunWithoutPermissions--;
    }
}
