package org.larchmq.broker.ownership;

import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.policy.DestinationPolicy;
import org.larchmq.broker.state.Destination;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.GroupId;
import org.larchmq.message.MessageRef;
import org.larchmq.message.ProtocolException;
import org.larchmq.routing.PlacementRule;
import org.larchmq.routing.Route;
import org.larchmq.routing.Slots;

/**
 * Keeps a message group on one shard when an operator redrives, moves or copies stored messages. Each shard delivers on its own, so a
 * group that waits on two shards can have two consumers at once. Shard thread only.
 */
@NullMarked
public final class GroupPlacement {
    private final Ownership ownership;
    private final DestinationPolicy policy;
    private final GroupId groupIds = new GroupId();

    public GroupPlacement(Ownership ownership, DestinationPolicy policy) {
        this.ownership = ownership;
        this.policy = policy;
    }

    /**
     * Throws ILLEGAL_STATE if the target orders the message's group, and the group's sends go to another shard.
     *
     * @param name the name that routes sends to the target, which for a wildcard is that of the message's topic
     * @param redrivenFrom the queue that a redrive takes the message from; empty for a move or copy
     */
    public void require(Destination target, String name, MessageRef message, String redrivenFrom) {
        if (!ownership.isSharded() || !ordersGroupsAcrossShards(target)) return;
        int hash = groupIds.hash(message.buffer(), message.at());
        Route route = ownership.routes().route(name);
        if (hash == 0 || ownership.self().equals(route.owner(Slots.ofHash(hash)))) return;
        throw new ProtocolException(
                ErrorCode.ILLEGAL_STATE,
                "the message is on shard '" + ownership.self() + "', but '" + name
                        + "' has its group on another, so two consumers could hold that group; "
                        + remedy(route.rule(), redrivenFrom));
    }

    private boolean ordersGroupsAcrossShards(Destination target) {
        boolean isLocal = target.kind().isTemporary()
                || target.isStandIn()
                || target.isGroupTopic()
                || policy.isDeadLetterQueue(target);
        return !isLocal && ownership.isOrdered(target);
    }

    /** A move takes the dead letters of a dead-letter queue to the shards of their groups. */
    private String remedy(PlacementRule rule, String redrivenFrom) {
        if (!ownership.routes().localQueues().contains(redrivenFrom))
            return "use 'larchmq export' and 'larchmq import --to'";
        if (rule.isChanging())
            return "wait until the change of '" + rule.pattern() + "' has ended, or repeat its command with --move";
        return "to move the dead letters there, run: larchmq placement set '" + rule.pattern() + "' --shards "
                + String.join(",", rule.to().shards()) + " --move";
    }
}
