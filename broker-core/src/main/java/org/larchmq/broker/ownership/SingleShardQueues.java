package org.larchmq.broker.ownership;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.policy.DestinationPolicy;
import org.larchmq.broker.settings.DestinationPattern;
import org.larchmq.broker.settings.DestinationSetting;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.broker.settings.PlacementCommands;
import org.larchmq.broker.settings.ShellArguments;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.routing.PlacementRule;
import org.larchmq.routing.Route;
import org.larchmq.routing.Routes;
import org.larchmq.routing.RulePatterns;
import org.larchmq.routing.SlotTable;

/**
 * Keeps each exclusive or last-value queue, and each topic with exclusive subscriptions, on one shard,
 * because shards choose their consumers and compare their messages independently.
 * It compares patterns, so it also covers queues that do not exist yet. A change is refused only for a conflict that it adds.
 * Shard thread only.
 */
@NullMarked
public final class SingleShardQueues {

    /** Stands for a word that no rule names. */
    private static final String ANY_WORD = "*";

    private final DestinationPolicy policy;

    public SingleShardQueues(DestinationPolicy policy) {
        this.policy = policy;
    }

    /** Describes the settings that cannot hold under a placement, each with its remedy. */
    public List<String> conflicts(Routes routes) {
        if (!routes.isSharded()) return List.of();
        List<String> found = new ArrayList<>();
        found.addAll(obstaclesToSharding());
        for (String name : examples(routes)) {
            String why = whySpread(routes, name);
            if (!why.isEmpty()) describe(name).ifPresent(queue -> found.add(queue + ", but " + why));
        }
        for (DestinationPattern pattern : policy.patternsWith(DestinationSettings.DELETE_UNUSED_AFTER)) {
            if (pattern.isExact()
                    && routes.route(pattern.name()).isPartitioned()
                    && policy.of(pattern.isTopic(), pattern.name(), DestinationSettings.DELETE_UNUSED_AFTER)
                            != DestinationSettings.NO_LIMIT)
                found.add(pattern
                        + " is placed by key, so deleteUnusedAfter never deletes it; use 'larchmq destination delete'");
        }
        return found;
    }

    /**
     * Describes the dead-letter and expiry queues that get such a mode from a pattern, each with its remedy. These are no
     * {@link #conflicts}, because the pattern holds for its other queues.
     */
    public List<String> coveredDeadLetterQueues(Routes routes) {
        if (!routes.isSharded()) return List.of();
        List<String> found = new ArrayList<>();
        for (String name : new TreeSet<>(policy.deadLetterQueues())) {
            for (DestinationSetting<?> mode : modesOfQueue(name)) {
                if (policy.patternsWith(mode).stream().anyMatch(rule -> rule.isExact() && rule.matches(false, name)))
                    continue;
                found.add("every shard applies " + mode + " to its own part of the dead-letter or expiry queue '" + name
                        + "'; to exempt that queue, run: larchmq destination set "
                        + ShellArguments.quote("queue://" + name) + " " + mode + " " + mode.defaultText());
            }
        }
        return found;
    }

    /** Describes the settings that hold only in a cluster with one shard, each with its remedy. */
    public List<String> obstaclesToSharding() {
        return policy.queueTemplates()
                .map(template -> "a queue per destination ('" + template
                        + "') needs a cluster with one shard; set redelivery.deadLetterQueue and expiry.queue without {name},"
                        + " and select by JMS_LARCH_ORIGINAL_DESTINATION")
                .distinct()
                .toList();
    }

    private String whySpread(Routes routes, String name) {
        PlacementRule rule = routes.ruleFor(name);
        if (isByKey(rule.to()))
            return "the rule '" + rule.pattern() + "' places it by key; first run: "
                    + PlacementCommands.set(
                            name.contains(ANY_WORD) ? rule.pattern() : name,
                            rule.to().shards(),
                            " --by name --move");
        if (policy.deadLetterQueues().contains(name))
            return "every shard has its own part of a dead-letter or expiry queue; use another queue";
        boolean hasLeftovers = name.contains(ANY_WORD)
                ? rule.isChanging() || !rule.former().shards().isEmpty()
                : routes.readers(DestinationKind.QUEUE, name).size() > 1;
        if (!hasLeftovers) return "";
        return "its former shards may still have messages; repeat its placement command with --move, or run: "
                + PlacementCommands.prune(rule.pattern());
    }

    /**
     * Refuses new rules that would spread such a queue.
     *
     * @param mayLeave whether messages may stay behind on a shard
     */
    public void checkPlacement(Routes routes, List<PlacementRule> changes, Predicate<String> mayLeave) {
        Routes next = routes.with(changes);
        for (String name : examples(next)) {
            Route route = next.route(name);
            if (changes.stream()
                    .noneMatch(rule -> rule.pattern().equals(route.rule().pattern()))) continue;
            if (isByKey(routes.ruleFor(name).to())) continue;
            if (isByKey(route.rule().to()))
                refuse(
                        name,
                        "it cannot be placed by key; use '--by name', give it a placement rule of its own, or unset the setting");
            if (!(name.contains(ANY_WORD) ? route.rule().route() : route)
                    .givers().stream().allMatch(mayLeave))
                refuse(
                        name,
                        "its messages must move with it; add --move, even if it is empty, or --force to leave delayed messages behind");
        }
    }

    private void refuse(String name, String consequence) {
        describe(name).ifPresent(queue -> {
            throw new ProtocolException(ErrorCode.ILLEGAL_STATE, queue + ", so " + consequence);
        });
    }

    static boolean isByKey(SlotTable table) {
        return table.by() == SlotTable.By.KEY && table.shards().size() > 1;
    }

    /** Returns the settings for which a queue needs a single shard. */
    private List<DestinationSetting<?>> modesOfQueue(String name) {
        List<DestinationSetting<?>> modes = new ArrayList<>();
        if (policy.of(false, name, DestinationSettings.EXCLUSIVE)) modes.add(DestinationSettings.EXCLUSIVE);
        if (policy.of(false, name, DestinationSettings.LAST_VALUE_KEY).isPresent())
            modes.add(DestinationSettings.LAST_VALUE_KEY);
        return modes;
    }

    private Optional<String> describe(String name) {
        List<DestinationSetting<?>> modes = modesOfQueue(name);
        if (!modes.isEmpty()) return Optional.of(describe(false, name, modes.getFirst()));
        return policy.of(true, name, DestinationSettings.EXCLUSIVE)
                ? Optional.of(describe(true, name, DestinationSettings.EXCLUSIVE))
                : Optional.empty();
    }

    private String describe(boolean isTopic, String name, DestinationSetting<?> setting) {
        StringJoiner rules = new StringJoiner(", ", " (set for ", ")").setEmptyValue("");
        for (DestinationPattern pattern : policy.patternsWith(setting))
            if (name.contains(ANY_WORD) && pattern.matches(isTopic, name)) rules.add(pattern.toString());
        return (isTopic ? "topic://" : "queue://") + name + " needs a single shard for " + setting + rules;
    }

    /** Returns the most general names in the intersections of the settings' patterns with the placement rules. */
    private Set<String> examples(Routes routes) {
        Set<String> names = new TreeSet<>();
        for (DestinationSetting<?> setting :
                List.of(DestinationSettings.EXCLUSIVE, DestinationSettings.LAST_VALUE_KEY)) {
            for (DestinationPattern pattern : policy.patternsWith(setting)) {

                if (pattern.isExact()) names.add(pattern.name());
                else for (PlacementRule rule : routes.rules()) addExamples(pattern, rule.pattern(), names);
            }
        }
        return names;
    }

    static void addExamples(DestinationPattern pattern, String placed, Set<String> names) {
        List<String> own = List.of(pattern.name().split("\\.", -1));
        List<String> others = List.of(placed.split("\\.", -1));
        StringJoiner example = new StringJoiner(".");
        for (int i = 0; i <= Math.max(own.size(), others.size()); i++) {
            String name =
                    example.add(wordAt(others, i, wordAt(own, i, ANY_WORD))).toString();
            if (pattern.matches(pattern.isTopic(), name) && RulePatterns.covers(placed, name)) names.add(name);
        }
    }

    private static String wordAt(List<String> words, int index, String otherwise) {
        return index < words.size() && !DestinationPattern.hasWildcard(words.get(index)) ? words.get(index) : otherwise;
    }
}
