package org.larchmq.broker.placement;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.backlog.Backlog;
import org.larchmq.broker.door.Rooms;
import org.larchmq.broker.ownership.MoveOrder;
import org.larchmq.broker.policy.DestinationPolicy;
import org.larchmq.broker.retention.RetentionQuota;
import org.larchmq.broker.settings.BacklogLimits;
import org.larchmq.broker.settings.DestinationSetting;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.broker.settings.PlacementCommands;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.Retention;
import org.larchmq.broker.state.Subscription;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.Units;
import org.larchmq.message.Wildcards;
import org.larchmq.routing.GroupTopicNames;
import org.larchmq.routing.PlacementRule;
import org.larchmq.routing.Route;
import org.larchmq.routing.Routes;
import org.larchmq.routing.RulePatterns;

/**
 * Estimates what a move would drop or reorder. {@code retention.size}, the limits of {@code drop-oldest} and of bounded subscriptions, and the
 * broker's bounds on retention count per shard, so the new owners can exceed them.
 */
@NullMarked
final class MoveForecast {
    private static final String SEPARATOR = "\0";
    private static final String MAX_BYTES = "store.retentionMax";
    private static final String MAX_MESSAGES = "store.retentionMaxMessages";

    /** How much of a limit one partition uses, or with an empty address the whole shard. In a report, it is these fields with separators. */
    private record Usage(String shard, String address, String setting, long used, long limit, long messages) {
        String encode() {
            return Stream.of(shard, address, setting, used, limit, messages)
                    .map(String::valueOf)
                    .collect(Collectors.joining(SEPARATOR));
        }

        static Usage decode(String item) {
            String[] fields = item.split(SEPARATOR, -1);
            return new Usage(
                    fields[0],
                    fields[1],
                    fields[2],
                    Long.parseLong(fields[3]),
                    Long.parseLong(fields[4]),
                    Long.parseLong(fields[5]));
        }

        String name() {
            return address.split("://", 2)[1];
        }

        boolean isOrdered(DestinationPolicy policy) {
            boolean isTopic = address.startsWith("topic");
            return !(isTopic
                            ? Wildcards.isPattern(name()) || GroupTopicNames.isGroupTopic(name())
                            : policy.deadLetterQueues().contains(name()))
                    && policy.of(isTopic, name(), DestinationSettings.ORDERING) == DestinationSettings.Ordering.KEY;
        }

        boolean isRetention() {
            return setting.equals(DestinationSettings.RETENTION_SIZE.name());
        }

        boolean mayMove(Routes next) {
            return !owners(next).contains(shard)
                    || sources(next).anyMatch(route -> route.rule().isChanging());
        }

        List<String> owners(Routes routes) {
            return sources(routes)
                    .flatMap(route -> route.finalOwners().stream())
                    .distinct()
                    .toList();
        }

        private Stream<Route> sources(Routes routes) {
            DestinationKind kind = address.startsWith("topic") ? DestinationKind.TOPIC : DestinationKind.QUEUE;
            return routes.sources(kind, name()).stream();
        }
    }

    private final Rooms rooms;
    private final RetentionQuota quota;

    MoveForecast(Rooms rooms, RetentionQuota quota) {
        this.quota = quota;
        this.rooms = rooms;
    }

    /** Returns this shard's items for {@link ShardQuery.Kind#MOVE_CHECK}. */
    List<String> measure(String pattern) {
        List<Usage> found = new ArrayList<>();
        for (Destination each : rooms.shard().state().destinations()) {
            if (each.kind().isTemporary() || !Partitions.mayAffect(pattern, each)) continue;
            Retention retention = each.retention();
            if (retention != null)
                found.add(usage(each, DestinationSettings.RETENTION_SIZE, retention.bytes(), retention.messages()));
            Backlog backlog = rooms.guard().backlogs().withSubscriptionBounds(each);
            if (backlog == null || backlog.dropping().findAny().isEmpty()) continue;
            long queued = largest(backlog.dropping().filter(one -> one.isBounded() && one.isDurable()));
            found.add(usage(each, BacklogLimits.BOUND, queued, queued));
            long messages = largest(backlog.dropping());
            found.add(usage(each, DestinationSettings.LIMIT_MESSAGES, messages, messages));
            found.add(usage(each, DestinationSettings.LIMIT_BYTES, backlog.measureBytes(), messages));
        }
        found.removeIf(each -> each.used == 0 || (each.limit == DestinationSettings.NO_LIMIT && !each.isRetention()));
        List<Retention> all = rooms.shard().state().retentions();
        long messages = all.stream().mapToLong(Retention::messages).sum();
        String self = rooms.topology().ownership().self();
        found.add(new Usage(
                self, "", MAX_BYTES, all.stream().mapToLong(Retention::bytes).sum(), quota.maxBytes(), messages));
        found.add(new Usage(self, "", MAX_MESSAGES, messages, quota.maxMessages(), messages));
        return found.stream().map(Usage::encode).toList();
    }

    private static long largest(Stream<Subscription> subscriptions) {
        return subscriptions.mapToLong(Subscription::unsettled).max().orElse(0);
    }

    private Usage usage(Destination destination, DestinationSetting<Long> setting, long used, long messages) {
        long limit = rooms.settings().policy().of(destination, setting);
        String address = (destination.isTopic() ? "topic://" : "queue://") + destination.name();
        return new Usage(
                rooms.topology().ownership().self(), address, setting.name(), Math.min(used, limit), limit, messages);
    }

    /** The shards whose partitions a move could merge. */
    static List<String> shardsToAsk(MoveOrder order, Routes routes) {
        Set<String> shards = new TreeSet<>(order.sources());
        for (PlacementRule rule : routes.rules()) {
            boolean isConcerned = order.drained().isEmpty()
                    ? rule.pattern().equals(order.pattern())
                    : order.changes().contains(rule.pattern())
                            || rule.former().shards().contains(order.drained());
            if (!isConcerned) continue;
            shards.addAll(rule.from().shards());
            shards.addAll(routes.ruleFor(rule.pattern()).route().owners());
        }
        return List.copyOf(shards);
    }

    /**
     * Describes the ordered destinations whose older history would be appended to their newer one. That is so if it is on a former
     * owner; a change that is still running is reversed instead.
     */
    static List<String> reorderedHistories(List<String> items, Routes now, Routes next, DestinationPolicy policy) {
        Map<String, List<Usage>> histories = items.stream()
                .map(Usage::decode)
                .filter(each -> each.isRetention() && each.isOrdered(policy))
                .collect(Collectors.groupingBy(Usage::address, TreeMap::new, Collectors.toList()));
        List<String> found = new ArrayList<>();
        histories.forEach((address, partitions) -> {
            String name = partitions.get(0).name();
            PlacementRule rule = now.ruleFor(name);
            List<String> former = partitions.stream()
                    .map(Usage::shard)
                    .filter(shard -> !rule.from().shards().contains(shard)
                            && !rule.to().shards().contains(shard))
                    .toList();
            if (partitions.size() < 2 || partitions.get(0).owners(next).containsAll(former)) return;
            found.add(address + " has older retained messages on " + String.join(", ", former)
                    + ", which a seek will replay after the newer ones"
                    + (former.size() > 1
                            ? ""
                            : " (\""
                                    + PlacementCommands.set(
                                            patternOfFormer(now, name, former.get(0)), former, " --move")
                                    + "\" beforehand keeps their order)"));
        });
        return found;
    }

    /** The narrowest pattern under which a shard has owned a name. The rule in effect can be much wider than an unset one. */
    private static String patternOfFormer(Routes routes, String name, String shard) {
        String narrowest = routes.ruleFor(name).pattern();
        for (PlacementRule rule : routes.rules()) {
            if (RulePatterns.covers(rule.pattern(), name)
                    && RulePatterns.covers(narrowest, rule.pattern())
                    && rule.former().shards().contains(shard)) narrowest = rule.pattern();
        }
        return narrowest;
    }

    /** Describes each limit that would drop messages under some routes, with its remedy. */
    static List<String> losses(List<String> items, Routes next) {
        List<Usage> all = items.stream().map(Usage::decode).toList();
        Stream<String> ofShards = all.stream()
                .filter(each -> each.address.isEmpty())
                .flatMap(shard -> shardLoss(shard, all, next).stream());
        Stream<String> ofDestinations = all.stream()
                .filter(each -> !each.address.isEmpty() && each.limit != DestinationSettings.NO_LIMIT)
                .collect(Collectors.groupingBy(
                        each -> each.address + SEPARATOR + each.setting, TreeMap::new, Collectors.toList()))
                .values()
                .stream()
                .flatMap(partitions -> loss(partitions, next).stream());
        return Stream.concat(ofDestinations, ofShards).toList();
    }

    /** Assumes that each destination ends up spread evenly over its owners. */
    private static Optional<String> shardLoss(Usage bound, List<Usage> all, Routes next) {
        double bytes = 0;
        double messages = 0;
        for (Usage each : all) {
            if (!each.isRetention() || !each.mayMove(next)) continue;
            List<String> owners = each.owners(next);
            double share =
                    (owners.contains(bound.shard) ? 1.0 / owners.size() : 0) - (each.shard.equals(bound.shard) ? 1 : 0);
            bytes += share * each.used;
            messages += share * each.messages;
        }
        double gain = bound.setting.equals(MAX_BYTES) ? bytes : messages;
        double excess = Math.min(gain, bound.used + gain - bound.limit);
        if (excess < 1) return Optional.empty();
        long dropped = Math.max(1, Math.round((bound.messages + messages) * excess / (bound.used + gain)));
        return Optional.of("shard '%s' would drop about %d retained messages (raise %s in its configuration%s)"
                .formatted(
                        bound.shard,
                        dropped,
                        bound.setting,
                        bound.setting.equals(MAX_BYTES) ? ", or free disk space" : ""));
    }

    /** Assumes that what leaves is spread evenly over the owners. */
    private static Optional<String> loss(List<Usage> partitions, Routes next) {
        Usage any = partitions.get(0);
        List<String> owners = any.owners(next);
        long share = used(partitions, shard -> !owners.contains(shard)) / owners.size();
        long excess = owners.stream()
                .mapToLong(owner -> Math.max(0, used(partitions, owner::equals) + share - any.limit))
                .sum();
        if (excess == 0) return Optional.empty();
        long messages = partitions.stream().mapToLong(Usage::messages).sum();
        long dropped = Math.max(1, Math.round((double) messages * excess / used(partitions, shard -> true)));
        long enough = any.limit * partitions.size();
        String value = any.setting.equals(DestinationSettings.LIMIT_MESSAGES.name())
                        || any.setting.equals(BacklogLimits.BOUND.name())
                ? Long.toString(enough)
                : Units.size(enough).replace(" ", "");
        return Optional.of(
                "%1$s would drop about %2$d messages, because its %3$s counts per shard (raise it with \"larchmq destination set '%1$s' %3$s %4$s\")"
                        .formatted(any.address, dropped, any.setting, value));
    }

    private static long used(List<Usage> partitions, Predicate<String> shards) {
        return partitions.stream()
                .filter(each -> shards.test(each.shard))
                .mapToLong(Usage::used)
                .sum();
    }
}
