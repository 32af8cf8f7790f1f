package org.larchmq.server.operation;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.settings.DestinationPattern;
import org.larchmq.message.DestinationKind;
import org.larchmq.routing.GroupTopicNames;
import org.larchmq.routing.Route;
import org.larchmq.routing.Routes;
import org.larchmq.server.json.Json;
import org.larchmq.server.monitor.Address;
import org.larchmq.server.monitor.AdminError;
import org.larchmq.server.monitor.AdminException;

/** Makes a change on several shards. It is not atomic, so a destructive one is first tried on all of them as a dry run. */
@NullMarked
final class ShardedChanges {
    static final RecordMerge OUTCOME = RecordMerge.of(Outcome.class)
            .supplied("summary")
            .sum("count")
            .list("sample", ShardedChanges::sample)
            .first("job", "irreversible", "undoable", "undoId", "warnings")
            .build();

    private ShardedChanges() {}

    static Map<String, Object> onEveryHolder(ShardCall shards) {
        return onEach(shards, shards.holders());
    }

    private static Map<String, Object> onEach(ShardCall shards, Collection<String> holders) {
        Call call = shards.call();
        if (shards.holders().size() > 1 && call.operation().effect() == Operation.Effect.DESTROYS) {
            if (shards.takesDestination()) requireNotMoving(call, shards.destination());
            ShardAnswers dryRun = shards.ask(holders, shard -> Map.of(Parameter.DRY_RUN.name(), true))
                    .requireAll();
            Map<String, Object> expected = combine(dryRun);
            if (call.isDryRun()) return expected;
            holders = dryRun.results().keySet();
        }
        return combineAll(shards.ask(holders, shard -> Map.of()));
    }

    /** Only main knows the retained MQTT message of a topic, and it need not have a partition. */
    static Map<String, Object> delete(ShardCall shards) {
        String note =
                MqttStateOperations.warningFromMain(shards, shards.destination().orElseThrow());
        Map<String, Object> outcome = onEveryHolder(shards);
        append(outcome, "summary", "", note);
        return outcome;
    }

    /** A former owner gets no new messages, so a destination is complete without its partition. */
    static Map<String, Object> create(ShardCall shards) {
        ShardAnswers answers = shards.askHolders();
        Address address = shards.destination().orElseThrow();
        Route route = shards.routes().route(address.name());
        boolean isOnEveryShard = address.isTopic()
                ? GroupTopicNames.isGroupTopic(address.name())
                : shards.routes().localQueues().contains(address.name());
        boolean lacksOwner = answers.missing().stream()
                .anyMatch(shard -> isOnEveryShard
                        || route.owners().contains(shard)
                        || route.finalOwners().contains(shard));
        return combineAll(lacksOwner ? answers : answers.ignoreMissing());
    }

    private static Map<String, Object> combineAll(ShardAnswers answers) {
        try {
            return combine(answers.requireAll());
        } catch (AdminException e) {
            if (answers.results().isEmpty()) throw e;
            throw partly(answers, e, "; repeat it with --shard for the rest");
        }
    }

    private static AdminException partly(ShardAnswers done, AdminException failure, String furtherRemedy) {
        return failure.error()
                .because(
                        "only part of the change was made: " + summary(done) + "; "
                                + failure.problem().message(),
                        failure.problem().remedy() + furtherRemedy);
    }

    private static void requireNotMoving(Call call, Optional<Address> destination) {
        DestinationKind kind = destination.map(Address::kind).orElse(DestinationKind.QUEUE);
        String name = destination.map(Address::name).orElse("");
        if (!call.read(shard -> shard.moves().isMoving(kind, name))) return;
        throw AdminError.CONFLICT.because(
                destination.map(address -> "the messages of " + address).orElse("messages")
                        + " are moving between shards, so the command could miss some",
                "repeat it when 'larchmq move show' reports no move, or use --shard for what one shard has now");
    }

    /** Runs a call on one shard, where the partition of a target queue may not exist yet. */
    static Map<String, Object> onShardInto(ShardCall shards, String shard, Address target) {
        if (!shards.routes().readers(target.kind(), target.name()).contains(shard)) {
            throw AdminError.CONFLICT.because(
                    target + " is not on shard " + shard + ", and stored messages stay on their shard",
                    "choose a target on the same shard, or use 'larchmq export' and 'larchmq import'");
        }
        try {
            return shards.ask(shard, Map.of());
        } catch (AdminException e) {
            if (e.error() != AdminError.NOT_FOUND) throw e;
            ShardedSends.createPartitions(shards, target, Set.of(shard));
        }
        return shards.ask(shard, Map.of());
    }

    /** A shard that lacks the target says "not found", which must not be taken for an empty partition of the source. */
    static Map<String, Object> onEveryHolderInto(ShardCall shards, Address target) {
        List<String> readers = shards.routes().readers(target.kind(), target.name());
        Address source = shards.call().get(ReplayOperations.SOURCE);
        Set<String> sources =
                ShardedSends.partitions(shards, source).requireAll().results().keySet();
        List<String> others =
                sources.stream().filter(shard -> !readers.contains(shard)).toList();
        if (!others.isEmpty()) {
            throw AdminError.CONFLICT.because(
                    source + " is on shard " + String.join(", ", others) + ", but " + target
                            + " is not, and stored messages stay on their shard",
                    "choose a target on the same shards, "
                            + (others.size() < sources.size() ? "name one shard with --shard, " : "")
                            + "or use 'larchmq export' and 'larchmq import'");
        }
        try {
            ShardedSends.createPartitions(shards, target, sources);
        } catch (AdminException e) {
            if (e.error() != AdminError.NOT_FOUND) throw e;
            throw AdminError.NOT_FOUND.because(
                    e.problem().message(), "create it first with 'larchmq destination create'");
        }
        return sources.isEmpty() ? onEveryHolder(shards) : onEach(shards, sources);
    }

    static Map<String, Object> combine(ShardAnswers answers) {
        if (answers.results().size() <= 1) return answers.any();
        Collection<Map<String, Object>> parts = answers.results().values();
        Map<String, Object> outcome = OUTCOME.merge(parts, Map.of("summary", summary(answers)));
        List<Object> jobs = parts.stream()
                .map(part -> part.get("job"))
                .filter(Objects::nonNull)
                .toList();
        if (!jobs.isEmpty()) outcome.put("jobs", jobs);
        return addWarnings(outcome, parts);
    }

    /** Adds the warnings of some shards to an outcome, each once. Brokers before 0.6 list none. */
    private static Map<String, Object> addWarnings(Map<String, Object> outcome, Collection<Map<String, Object>> parts) {
        Set<Object> warnings = new LinkedHashSet<>();
        for (Map<String, Object> part :
                Stream.concat(Stream.of(outcome), parts.stream()).toList()) {
            warnings.addAll((List<?>) part.getOrDefault("warnings", List.of()));
            if (part.get("irreversible") instanceof String why) append(outcome, "irreversible", " ", why);
        }
        warnings.forEach(warning -> append(outcome, "summary", Outcome.WARNING, warning.toString()));
        if (!warnings.isEmpty()) outcome.put("warnings", List.copyOf(warnings));
        return outcome;
    }

    private static void append(Map<String, Object> outcome, String field, String separator, String text) {
        outcome.merge(field, text, (old, more) -> old.toString().contains(text) ? old : old + separator + more);
    }

    /** Adds the warnings of a dry run on the other shards to main's outcome. A shard that fails to answer is left out. */
    static Map<String, Object> withWarningsOfOthers(Map<String, Object> outcome, ShardCall dryRun) {
        List<?> missing = (List<?>) outcome.getOrDefault(ShardFields.MISSING, List.of());
        List<String> others = dryRun.routes().shardNames().stream()
                .filter(shard -> !shard.equals(Routes.MAIN) && !missing.contains(shard))
                .toList();
        ShardAnswers answers = dryRun.ask(others, shard -> Map.of(Parameter.DRY_RUN.name(), true));
        return addWarnings(outcome, answers.results().values());
    }

    /** Main deletes the subscription. The other shards can warn only before that, while they still have it. */
    static Map<String, Object> ofSubscription(ShardCall shards) {
        if (!shards.call().isDryRun()) {
            ShardAnswers dryRun = shards.ask(
                    shards.reachableOthers(shards.holders()), shard -> Map.of(Parameter.DRY_RUN.name(), true));
            return addWarnings(
                    shards.ask(Routes.MAIN, Map.of()), dryRun.results().values());
        }
        Map<String, Object> outcome = shards.ask(Routes.MAIN, Map.of());
        Map<String, Map<String, Object>> parts = shards.askHolders().results();
        parts.forEach((shard, part) -> ShardFields.label(part, shard));
        addWarnings(outcome, parts.values());
        outcome.put(
                "sample",
                sample(parts.values().stream()
                        .flatMap(part -> Json.objects(part.get("sample")).stream())
                        .toList()));
        return outcome;
    }

    /** A pause has no dry run, so the other shards check the equivalent setting, which the caller may not be allowed to set. */
    static Map<String, Object> pause(ShardCall shards) {
        showExisting(shards);
        Map<String, Object> outcome = shards.ask(Routes.MAIN, Map.of());
        Address address = shards.destination().orElseThrow();
        if (!address.isTopic()) return outcome;
        Map<String, Object> setting = Map.of("destination", address.toString(), "setting", "paused", "value", "true");
        return withWarningsOfOthers(outcome, shards.other("destination set", setting, ShardCall.BROKER));
    }

    /** Throws unless the destination exists on one of its shards. A dormant topic exists, but has no results. */
    private static ShardAnswers showExisting(ShardCall shards) {
        ShardAnswers shown =
                shards.other("destination show", shards.call().arguments()).askHolders();
        try {
            shown.any();
        } catch (AdminException e) {
            if (e.error() != AdminError.NOT_FOUND || !isDormant(shards)) throw e;
        }
        return shown;
    }

    /** For a name that no shard can show. The dry run of a deletion finds a dormant topic, also on a shard of an earlier release. */
    private static boolean isDormant(ShardCall shards) {
        Address address = shards.destination().orElseThrow();
        Map<String, Object> dryRun = Map.of("destination", address.toString(), Parameter.DRY_RUN.name(), true);
        return address.isTopic()
                && !shards.other("destination delete", dryRun, ShardCall.BROKER)
                        .askHolders()
                        .results()
                        .isEmpty();
    }

    /** Main ends the pause, and the other holders close their circuits and end their consumers' pauses. */
    static Map<String, Object> resume(ShardCall shards) {
        ShardAnswers shown = showExisting(shards);
        List<String> others = shown.results().keySet().stream()
                .filter(shard -> !shard.equals(Routes.MAIN))
                .toList();
        ShardAnswers closed = shards.ask(others, shard -> Map.of()).requireAll();
        if (Totals.sum(closed.results().values(), "count") == 0) return shards.ask(Routes.MAIN, Map.of());
        Address address = shards.destination().orElseThrow();
        Set<String> missing = new TreeSet<>(shown.missing());
        List<Map<String, Object>> parts = new ArrayList<>(closed.results().values());
        try {
            Map<String, Object> ofMain = shards.ask(Routes.MAIN, Map.of());
            parts.add(ofMain);
            if (ofMain.get(ShardFields.MISSING) instanceof List<?> lagging)
                lagging.forEach(shard -> missing.add(shard.toString()));
        } catch (AdminException e) {
            // main refuses a wildcard of which it has no open circuit
            if (e.error() != AdminError.BAD_REQUEST || !DestinationPattern.hasWildcard(address.name()))
                throw partly(closed, e, "");
        }
        Map<String, Object> outcome = Json.tree(Outcome.of(DestinationOperations.describeClosedCircuits(address)));
        return addWarnings(ShardRouter.withLagging(outcome, missing), parts);
    }

    /** A shard without a leader has neither a circuit nor a consumer's pause. */
    static Map<String, Object> resumeSubscription(ShardCall shards) {
        Address topic = shards.call().get(SubscriptionCreation.TOPIC);
        Map<String, Object> outcome = shards.ask(Routes.MAIN, Map.of());
        List<String> others = shards.reachableOthers(shards.routes().readers(topic.kind(), topic.name()));
        for (String shard : others) shards.ask(shard, Map.of());
        return outcome;
    }

    private static List<Map<String, Object>> sample(List<Map<String, Object>> messages) {
        return messages.stream().limit(Samples.MOST).toList();
    }

    private static String summary(ShardAnswers answers) {
        return answers.results().entrySet().stream()
                .map(part -> part.getValue().get("summary") + " (shard " + part.getKey() + ")")
                .collect(Collectors.joining("; "));
    }
}
