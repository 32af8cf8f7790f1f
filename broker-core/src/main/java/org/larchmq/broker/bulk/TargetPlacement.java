package org.larchmq.broker.bulk;

import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.deadletter.Forwarder;
import org.larchmq.broker.ownership.Ownership;
import org.larchmq.broker.policy.DestinationPolicy;
import org.larchmq.broker.settings.PlacementCommands;
import org.larchmq.broker.state.Destination;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.GroupId;
import org.larchmq.message.MessageRef;
import org.larchmq.message.ProtocolException;
import org.larchmq.message.Trail;
import org.larchmq.routing.PlacementRule;
import org.larchmq.routing.Routes;
import org.larchmq.routing.RulePatterns;
import org.larchmq.routing.Slots;

/**
 * Refuses to redrive, move or copy a message that belongs on another shard. Each shard delivers on its own, so a group that waits on
 * two shards can have two consumers at once. Shard thread only.
 */
@NullMarked
public final class TargetPlacement implements Forwarder.PlacementCheck {
    private final Ownership ownership;
    private final DestinationPolicy policy;
    private final MessageChanges.Request request;
    private final GroupId groupIds = new GroupId();

    public TargetPlacement(Ownership ownership, DestinationPolicy policy, MessageChanges.Request request) {
        this.ownership = ownership;
        this.policy = policy;
        this.request = request;
    }

    @Override
    public void requireOrigin(Trail trail) {
        String name = trail.originName();
        if (trail.originKind().isTemporary() || ownership.isReader(trail.originKind(), name)) return;
        throw new ProtocolException(
                ErrorCode.INVALID_DESTINATION,
                "the message is on shard '" + ownership.self() + "', but its origin '" + name + "' is on another; "
                        + remedy(name));
    }

    @Override
    public void requireGroup(Destination target, String name, MessageRef message) {
        if (!ownership.isSharded() || !ordersGroupsAcrossShards(target)) return;
        int hash = groupIds.hash(message.buffer(), message.at());
        if (hash == 0 || ownership.self().equals(ownership.routes().route(name).owner(Slots.ofHash(hash)))) return;
        throw new ProtocolException(
                ErrorCode.ILLEGAL_STATE,
                "the message is on shard '" + ownership.self() + "', but '" + name
                        + "' has its group on another, so two consumers could hold that group; " + remedy(name));
    }

    private boolean ordersGroupsAcrossShards(Destination target) {
        boolean isLocal = target.kind().isTemporary()
                || target.isStandIn()
                || target.isGroupTopic()
                || policy.isDeadLetterQueue(target);
        return !isLocal && ownership.isOrdered(target);
    }

    /** A placement move takes dead letters to the shard of their origin and group, but only from a dead-letter queue. */
    private String remedy(String name) {
        if (request.change() == MessageChanges.Change.MOVE)
            return "stop the source's producers and consumers, run 'larchmq export' and 'larchmq import --to', and then delete the originals";
        if (request.change() == MessageChanges.Change.COPY)
            return "use 'larchmq export' and 'larchmq import --to', which also repeat the copies made so far";
        Routes routes = ownership.routes();
        if (request.source().isTopic()
                || !routes.localQueues().contains(request.source().name()))
            return "first move it to a dead-letter queue such as DLQ with 'larchmq message move', and redrive that queue with --origin";
        PlacementRule rule = routes.ruleFor(name);
        if (rule.isChanging())
            return "wait until the change of '" + rule.pattern()
                    + "' has ended, and repeat the redrive, which may then name a move";
        return routes.rules().stream()
                .filter(each -> each.phase() == PlacementRule.Phase.UNSET
                        && RulePatterns.covers(each.pattern(), name)
                        && each.former().shards().contains(ownership.self()))
                .findFirst()
                .map(unset -> suggest(PlacementCommands.unsetAndMove(unset.pattern()), unset.pattern(), name))
                .orElseGet(() -> moveUnder(rule, name));
    }

    /** A move under a wider pattern also takes other destinations, and their settings can block it, so the name itself is preferred. */
    static String moveUnder(PlacementRule rule, String name) {
        String pattern = rule.to().shards().size() == 1 && isPattern(name) ? name : rule.pattern();
        return suggest(PlacementCommands.set(pattern, rule.to().shards(), " --move"), pattern, name);
    }

    private static String suggest(String command, String pattern, String name) {
        String others = pattern.equals(name)
                ? ""
                : ", along with all else that matches '" + pattern + "' and is on a former owner";
        return "to move the dead letters there" + others + ", run: " + command;
    }

    private static boolean isPattern(String name) {
        try {
            RulePatterns.check(RulePatterns.refuseFilter(name));
            return true;
        } catch (IllegalArgumentException notAPattern) {
            return false;
        }
    }
}
