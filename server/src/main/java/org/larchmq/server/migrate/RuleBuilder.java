package org.larchmq.server.migrate;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.settings.DestinationPattern;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.message.ActiveMqName;

/**
 * Writes destination rules that give every name the settings that it had, although each broker ranks patterns differently.
 *
 * <p>It adds the intersections of the old patterns. Every name then has one smallest set, whose pattern LarchMQ ranks first, and
 * the old rules that match the name are those that cover this set. A value that the set would inherit is not written.
 */
@NullMarked
final class RuleBuilder {
    static final int MAX_PATTERNS = 2_000;
    private static final List<String> BROKER_WIDE =
            List.of(Policy.MAX_DELIVERIES, Policy.DELAYS, Policy.DEAD_LETTER_QUEUE, Policy.EXPIRY_QUEUE);

    private record Rule(NameSet names, Map<String, String> values) {}

    private RuleBuilder() {}

    static void build(
            Plan plan, Item broker, Function<Kind, List<NameSet>> patterns, BiFunction<Kind, NameSet, Policy> policy) {
        Map<NameSet, Policy> queues = new HashMap<>();
        Map<NameSet, Policy> topics = new HashMap<>();
        for (Kind kind : Kind.values()) {
            Set<NameSet> sets = withIntersections(patterns.apply(kind), broker);
            sets.addAll(plan.destinations(kind));
            sets.removeIf(names -> ActiveMqName.isTranslated(names.toString())); // no destination has such a name
            for (NameSet names : sets) (kind == Kind.QUEUE ? queues : topics).put(names, policy.apply(kind, names));
        }
        Deque<String> pending =
                new ArrayDeque<>(failureQueues(Stream.concat(queues.values().stream(), topics.values().stream())));
        while (!pending.isEmpty()) {
            NameSet name = NameSet.of(pending.remove());
            if (!plan.failureQueues().add(name)) continue;
            Policy own = policy.apply(Kind.QUEUE, name);
            queues.put(name, own);
            pending.addAll(failureQueues(Stream.of(own)));
            if (own.values().keySet().removeAll(Set.of(Policy.TIME_TO_LIVE, Policy.LAST_VALUE_KEY)))
                plan.remarks()
                        .add("The queue '" + name + "' holds dead or expired messages, so it gets no time to live"
                                + " and no last-value key, which would delete them.");
        }
        policy.apply(Kind.QUEUE, NameSet.ALL).values().forEach((name, value) -> {
            if (BROKER_WIDE.contains(name)) plan.settings().put(name, value);
        });
        write(plan, Kind.QUEUE, queues);
        write(plan, Kind.TOPIC, topics);
    }

    private static Set<String> failureQueues(Stream<Policy> policies) {
        return policies.flatMap(policy -> Stream.of(Policy.DEAD_LETTER_QUEUE, Policy.EXPIRY_QUEUE)
                        .map(name -> policy.values().getOrDefault(name, "none")))
                .filter(name -> !name.equals("none"))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Set<NameSet> withIntersections(List<NameSet> patterns, Item broker) {
        Set<NameSet> sets = new HashSet<>(Set.of(NameSet.ALL));
        for (NameSet pattern : patterns) {
            if (pattern.isLiteral()) continue;
            for (NameSet known : List.copyOf(sets)) known.intersect(pattern).ifPresent(sets::add);
            if (sets.size() > MAX_PATTERNS)
                throw broker.invalid("has wildcard patterns that overlap in more than " + MAX_PATTERNS
                        + " ways. Remedy: remove the ones that are not in use");
        }
        sets.addAll(patterns);
        return sets;
    }

    private static void write(Plan plan, Kind kind, Map<NameSet, Policy> policies) {
        Map<DestinationPattern, Rule> widestFirst = new TreeMap<>(Comparator.reverseOrder());
        policies.forEach((names, policy) ->
                widestFirst.put(DestinationPattern.parse(kind.address(names)), new Rule(names, policy.values())));
        Map<String, String> defaults = new TreeMap<>();
        DestinationSettings.all().forEach(setting -> defaults.put(setting.name(), setting.defaultText()));
        List<Rule> wider = new ArrayList<>();
        for (Rule rule : widestFirst.values()) {
            Map<String, String> inherited = new HashMap<>(defaults);
            inherited.putAll(plan.settings());
            for (Rule each : wider) if (each.names().covers(rule.names())) inherited.putAll(each.values());
            Map<String, String> own = new TreeMap<>(defaults);
            own.putAll(rule.values());
            own.entrySet().removeAll(inherited.entrySet());
            if (own.isEmpty()) continue;
            plan.rules().put(kind.address(rule.names()), own);
            if (!rule.names().isLiteral()) wider.add(new Rule(rule.names(), own));
        }
    }
}
