package org.larchmq.server.monitor;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.Inspection;
import org.larchmq.broker.administration.Administrator;
import org.larchmq.broker.session.Views.TransactionView;
import org.larchmq.broker.sharding.ShardInfo;
import org.larchmq.broker.sharding.ShardStatus;
import org.larchmq.cluster.status.Advertised;
import org.larchmq.routing.PlacementRule;

/**
 * What one broker knows about a cluster with several shards, without asking another broker.
 *
 * @param name the broker's own shard
 * @param pending empty unless the broker leads it
 */
@NullMarked
public record ShardHealth(String name, List<ShardStatus> shards, Optional<Pending> pending) {
    /** Begins the part of the placement check that lists unreachable data. */
    public static final String UNREACHABLE_DATA = "Some data needs attention: ";

    /** A leader change leaves transactions in doubt for less than this. */
    private static final long IN_DOUBT_WARNING_SECONDS = 30;

    /** Work that waits for other shards or for an operator. */
    public record Pending(
            List<String> changingRules,
            int heldPartitions,
            int inDoubt,
            long oldestInDoubtSeconds,
            List<String> unreachableData) {
        /** @deprecated it reports no unreachable data */
        @Deprecated
        public Pending(List<String> changingRules, int heldPartitions, int inDoubt, long oldestInDoubtSeconds) {
            this(changingRules, heldPartitions, inDoubt, oldestInDoubtSeconds, List.of());
        }
    }

    /** Empty with one shard, unless it awaits replacement, or a removed one has left transactions in doubt. */
    static Optional<ShardHealth> read(Inspection broker) {
        List<ShardStatus> shards = Node.await(broker.shards());
        boolean hasOtherShards = shards.size() > 1 || shards.stream().anyMatch(ShardStatus::awaitsReplacement);
        Optional<Pending> pending = broker.administrator()
                .flatMap(leader -> Node.await(leader.submit(shard -> CompletableFuture.completedFuture(
                        hasOtherShards || !shard.transactionsInDoubt().isEmpty()
                                ? Optional.of(pendingOn(shard))
                                : Optional.<Pending>empty()))));
        if (shards.size() < 2 && pending.isEmpty()) return Optional.empty();
        return Optional.of(new ShardHealth(broker.shardName(), shards, pending));
    }

    /** Has only what {@link #refusesClients} needs. */
    static Optional<ShardHealth> readStatus(Inspection broker) {
        return Optional.of(new ShardHealth(broker.shardName(), Node.await(broker.shards()), Optional.empty()));
    }

    /** Whether this shard waits for its replacement. A main that its own shards recognize goes on serving them. */
    boolean refusesClients() {
        return shards.stream()
                .filter(own -> own.shard().name().equals(name) && own.awaitsReplacement())
                .anyMatch(own -> !name.equals(ShardInfo.MAIN)
                        || shards.size() == 1
                        || own.leader().isEmpty());
    }

    private static Pending pendingOn(Administrator shard) {
        List<TransactionView> inDoubt = shard.transactionsInDoubt();
        return new Pending(
                shard.placement().routes().rules().stream()
                        .filter(PlacementRule::isChanging)
                        .map(PlacementRule::pattern)
                        .toList(),
                shard.placement().heldPartitions(),
                inDoubt.size(),
                inDoubt.stream().mapToLong(TransactionView::ageSeconds).max().orElse(0),
                shard.unreachableData());
    }

    /** The metadata versions that a shard lacks; 0 if it has reported none. */
    public static long metadataLag(ShardStatus shard, List<ShardStatus> all) {
        long newest = all.stream().mapToLong(ShardStatus::metadataVersion).max().orElse(0);
        return shard.metadataVersion() < 0 ? 0 : newest - shard.metadataVersion();
    }

    long metadataLag() {
        return shards.stream()
                .filter(each -> each.shard().name().equals(name))
                .mapToLong(own -> metadataLag(own, shards))
                .sum();
    }

    long unreachable() {
        return shards.stream().filter(each -> each.leader().isEmpty()).count();
    }

    /** The next step for a shard that waits to be accepted. Empty for any other, and if the waiting store is only a copy of a running one. */
    public static Optional<String> replacementRemedy(ShardStatus shard) {
        String name = shard.shard().name();
        // a recreated main reports itself as the leader
        boolean isCopy = shard.leader().isPresent() && !name.equals(ShardInfo.MAIN);
        if (!shard.awaitsReplacement() || isCopy) return Optional.empty();
        return Optional.of("run 'larchmq shard replace " + name
                + "' on a broker of shard 'main', or after a promotion, repeat 'larchmq site promote'");
    }

    /** Completes "the shard"; empty if it has none. */
    public static String problem(ShardStatus shard) {
        if (shard.awaitsReplacement())
            return replacementRemedy(shard)
                    .map(remedy -> "was restored or promoted, and waits to be accepted: " + remedy)
                    .orElse(
                            "is running, and so is a restored copy of it; stop the copy unless it is meant to take over");
        if (shard.leader().isEmpty()) return "has no reachable leader";
        return shard.differingSettings().isEmpty()
                ? ""
                : "differs from main in " + String.join(", ", shard.differingSettings());
    }

    /** Unreachable data has no check of its own, because a broker of release 0.3 cannot merge checks that it does not know. */
    private static Check placementCheck(Pending work) {
        List<String> problems = new ArrayList<>();
        if (!work.unreachableData().isEmpty())
            problems.add(UNREACHABLE_DATA + String.join("; ", work.unreachableData()));
        if (!work.changingRules().isEmpty())
            problems.add("The placement of " + String.join(", ", work.changingRules()) + " is changing, and holds back "
                    + Words.count(work.heldPartitions(), "partition") + " here");
        return Check.of(
                Check.Name.PLACEMENT,
                !problems.isEmpty(),
                false,
                problems.isEmpty() ? "No placement is changing" : String.join("; ", problems),
                work.unreachableData().isEmpty()
                        ? "See what it waits for with 'larchmq placement show'"
                        : "Run the listed commands, or discard the messages with 'larchmq destination purge' and --shard, and retained ones with --retained as well");
    }

    /** None is critical: a probe must not take this broker out of service for another shard's failure. */
    List<Check> checks() {
        if (pending.isEmpty()) return List.of();
        Pending work = pending.get();
        List<String> problems = new ArrayList<>();
        for (ShardStatus each : shards)
            if (!problem(each).isEmpty()) problems.add("'" + each.shard().name() + "' " + problem(each));
        if (metadataLag() > 0) problems.add("'" + name + "' lacks " + Words.count(metadataLag(), "metadata version"));
        Optional<String> shared = Advertised.sharedClientAddress(shards.stream()
                .flatMap(each -> each.leader().stream())
                .map(leader -> Advertised.of(leader.broker()))
                .toList());
        shared.ifPresent(address -> problems.add("several shards redirect clients to " + address));
        return List.of(
                Check.of(
                        Check.Name.SHARDS,
                        !problems.isEmpty(),
                        false,
                        problems.isEmpty()
                                ? (shards.size() == 1 ? "The only shard has" : "All " + shards.size() + " shards have")
                                        + " a leader"
                                : String.join("; ", problems),
                        "See 'larchmq shard list'"
                                + (shared.isEmpty() ? "" : ", and give each shard its own cluster.advertiseToClients")),
                placementCheck(work),
                Check.of(
                        Check.Name.TRANSACTIONS,
                        work.oldestInDoubtSeconds() > IN_DOUBT_WARNING_SECONDS,
                        false,
                        "In doubt: " + Words.count(work.inDoubt(), "cross-shard transaction"),
                        "Start the coordinating shard; see 'larchmq transactions list'. If it is lost for good, commit or"
                                + " roll back each transaction by hand, and then forget it"));
    }
}
