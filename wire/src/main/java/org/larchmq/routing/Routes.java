package org.larchmq.routing;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.Wildcards;

/**
 * The shards of a cluster and its placement rules at one metadata version. The most specific rule applies; without one a
 * destination is on {@value #MAIN}. Layout: version 8, then the lists of shards, rules and local queues.
 */
@NullMarked
public final class Routes {
    public static final String MAIN = "main";

    static final Comparator<String> SHARD_ORDER = Comparator.comparing(shard -> shard.equals(MAIN) ? "" : shard);

    /** The routes of a standalone broker, or of a cluster with one shard. They list no addresses. */
    public static final Routes SINGLE = new Routes(0, List.of(), List.of(), Set.of());

    private final long version;
    private final List<ShardRoute> shards;
    private final SortedMap<String, PlacementRule> rules = new TreeMap<>();
    private final Set<String> localQueues;

    public Routes(
            long version, List<ShardRoute> shards, Collection<PlacementRule> rules, Collection<String> localQueues) {
        this.version = version;
        this.shards = List.copyOf(shards);
        rules.forEach(rule -> this.rules.put(rule.pattern(), rule));
        this.localQueues = Collections.unmodifiableSet(new TreeSet<>(localQueues));
    }

    public long version() {
        return version;
    }

    public boolean isSharded() {
        return shards.size() > 1;
    }

    public List<ShardRoute> shards() {
        return shards;
    }

    public Optional<ShardRoute> shard(String name) {
        return shards.stream().filter(shard -> shard.name().equals(name)).findFirst();
    }

    /** Never empty. */
    public List<String> shardNames() {
        return shards.isEmpty()
                ? List.of(MAIN)
                : shards.stream().map(ShardRoute::name).toList();
    }

    /** The stored rules, sorted by pattern; unset ones included. */
    public List<PlacementRule> rules() {
        return List.copyOf(rules.values());
    }

    /** Returns the stored rule with exactly this pattern. */
    public Optional<PlacementRule> rule(String pattern) {
        return Optional.ofNullable(rules.get(pattern));
    }

    /** The dead-letter and expiry queues, which each shard fills locally. */
    public Set<String> localQueues() {
        return localQueues;
    }

    /** Returns the rule in effect for a name or pattern; without one, an implicit rule {@code >} of version 0. */
    public PlacementRule ruleFor(String name) {
        return resolve(RulePatterns.covering(name));
    }

    /** Returns the rule that would be in effect without the rule of this pattern. */
    public PlacementRule ruleAbove(String pattern) {
        List<String> covering = RulePatterns.covering(pattern);
        return resolve(covering.subList(0, covering.size() - 1));
    }

    private PlacementRule resolve(List<String> patterns) {
        PlacementRule effective = Implicit.ON_MAIN;
        for (String pattern : patterns) {
            PlacementRule rule = rules.get(pattern);
            if (rule != null) effective = rule.phase() == PlacementRule.Phase.UNSET ? effective.including(rule) : rule;
        }
        return effective;
    }

    /** Returns where to send to a queue, topic or temporary destination. */
    public Route route(String name) {
        String home = TemporaryNames.shardOf(name);
        if (home == null) return new Route(ruleFor(name), Slots.of(name));
        // if its shard was removed, main reports that the destination no longer exists
        return new Route(home.equals(MAIN) || shard(home).isEmpty() ? Implicit.ON_MAIN : Implicit.on(home), 0);
    }

    /** Returns the shards that a consumer must read: current, future and former owners. Never empty. */
    public List<String> readers(DestinationKind kind, String name) {
        if (kind == DestinationKind.QUEUE && localQueues.contains(name)) return shardNames();
        if (kind == DestinationKind.TOPIC && GroupTopicNames.isGroupTopic(name)) return shardNames();
        Set<String> readers = new TreeSet<>(SHARD_ORDER);
        for (Route route : sources(kind, name)) route.addReaders(readers);
        // a rule names a shard that was removed by force until its drain is complete
        readers.retainAll(shardNames());
        return readers.isEmpty() ? List.of(MAIN) : List.copyOf(readers);
    }

    /** Returns the routes by which messages reach a consumer: one, or for a wildcard one per rule that overlaps it. */
    public List<Route> sources(DestinationKind kind, String name) {
        if (kind != DestinationKind.TOPIC || !Wildcards.isPattern(name)) return List.of(route(name));
        List<String> words = Wildcards.words(name);
        int literalWords = words.contains(Wildcards.ONE_WORD) ? words.indexOf(Wildcards.ONE_WORD) : words.size() - 1;
        String literal = String.join(".", words.subList(0, literalWords));
        String enclosing = literalWords == 0 ? RulePatterns.ALL : literal + ".>";
        List<Route> sources = new ArrayList<>(List.of(ruleFor(enclosing).route()));
        if (literalWords > 0 && words.get(literalWords).equals(Wildcards.ZERO_OR_MORE)) sources.add(route(literal));
        for (String pattern : rules.keySet()) {
            if (!RulePatterns.covers(enclosing, pattern) || !RulePatterns.overlaps(pattern, words)) continue;
            sources.add(RulePatterns.isPrefix(pattern) ? ruleFor(pattern).route() : route(pattern));
        }
        return sources;
    }

    /** Returns the next version, with some rules added or replaced. */
    public Routes with(Collection<PlacementRule> changed) {
        return new Routes(
                version + 1,
                shards,
                Stream.concat(rules.values().stream(), changed.stream()).toList(),
                localQueues);
    }

    /** Returns these routes with the further addresses that others list for the same stores. */
    public Routes withAddressesOf(Routes other) {
        List<ShardRoute> merged = shards.stream()
                .map(own -> other.shard(own.name()).map(own::withAddressesOf).orElse(own))
                .toList();
        return merged.equals(shards) ? this : new Routes(version, merged, rules.values(), localQueues);
    }

    /** Whether the two differ at most in their version. */
    public boolean hasSameContent(Routes other) {
        return shards.equals(other.shards) && rules.equals(other.rules) && localQueues.equals(other.localQueues);
    }

    public void encode(ByteWriter out) {
        out.putLong(version);
        ListCodec.write(out, shards, ShardRoute::encode);
        ListCodec.write(out, rules.values(), PlacementRule::encode);
        ListCodec.writeNames(out, localQueues);
    }

    public static Routes decode(ByteReader in) {
        return new Routes(
                in.getLong(),
                ListCodec.read(in, ShardRoute::decode),
                ListCodec.read(in, PlacementRule::decode),
                ListCodec.readNames(in));
    }

    @Override
    public String toString() {
        return "Routes[" + version + ", " + shardNames() + ", " + rules.values() + "]";
    }

    /** Rules for destinations that no stored rule places. */
    private static final class Implicit {
        static final PlacementRule ON_MAIN = on(MAIN);

        static PlacementRule on(String shard) {
            SlotTable table = SlotTable.wholeOn(shard);
            return new PlacementRule(
                    RulePatterns.ALL,
                    0,
                    0,
                    PlacementRule.Phase.STABLE,
                    PlacementRule.Intent.CREATE,
                    table,
                    table,
                    FormerOwners.NONE);
        }
    }
}
