package org.larchmq.server.operation;

import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.Inspection;
import org.larchmq.broker.access.AuditEvent;
import org.larchmq.broker.access.Caller;
import org.larchmq.routing.PlacementRule;
import org.larchmq.routing.Routes;
import org.larchmq.server.json.Json;
import org.larchmq.server.monitor.Address;
import org.larchmq.server.monitor.AdminError;
import org.larchmq.server.monitor.AdminException;
import org.larchmq.server.monitor.Node;
import org.larchmq.server.monitor.ShardHealth;

/** Runs the parts of one call on shards. Each shard authorizes and audits its part. Used on a leader, by the caller's thread. */
@NullMarked
record ShardCall(Call call, Routes routes) {
    /** For the steps of a call that need no permission of its caller, such as completing a destination that exists. */
    static final Caller BROKER = new Caller(Caller.OWNER, "", "placement", false);

    /** Both are shorter than the time that a follower waits for this leader. */
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(10), CHANGE_TIMEOUT = Duration.ofSeconds(18);

    static ShardCall of(Call call) {
        return new ShardCall(call, call.read(shard -> shard.placement().routes()));
    }

    /** Another operation for the same caller. */
    ShardCall other(String operation, Map<String, Object> arguments) {
        return other(operation, arguments, call.caller());
    }

    ShardCall other(String operation, Map<String, Object> arguments, Caller caller) {
        return new ShardCall(new Call(Operations.named(operation), caller, "", arguments, call.services()), routes);
    }

    /** A standalone broker calls itself main, even on the backup of another shard. */
    String self() {
        return routes.isSharded() ? inspection().shardName() : Routes.MAIN;
    }

    boolean isMain() {
        return self().equals(Routes.MAIN);
    }

    private Inspection inspection() {
        return call.services().node().inspection().orElseThrow();
    }

    /** Whether this broker has a connection to the leader of a shard. */
    boolean isReachable(String shard) {
        return Node.await(inspection().shards()).stream()
                .anyMatch(each ->
                        each.shard().name().equals(shard) && each.leader().isPresent());
    }

    /** The next step if a shard does not answer because it, or this one, is restored and not yet accepted. Main comes first. */
    Optional<String> replacementRemedy(String silentShard) {
        return Node.await(inspection().shards()).stream()
                .filter(each ->
                        List.of(silentShard, self()).contains(each.shard().name()))
                .flatMap(each -> ShardHealth.replacementRemedy(each).stream())
                .findFirst()
                .map(remedy -> "to accept the restored shard, " + remedy);
    }

    /** Whether the operation works on destinations. If the call names none, it covers all. */
    boolean takesDestination() {
        return call.operation().parameters().stream().anyMatch(ShardCall::isDestination);
    }

    private static boolean isDestination(Parameter<?> parameter) {
        return Set.of("queue", "destination").contains(parameter.name());
    }

    /** The destination that the call names. */
    Optional<Address> destination() {
        for (Parameter<?> parameter : call.operation().parameters()) {
            if (!isDestination(parameter)) continue;
            Object value = call.get(parameter);
            if ((value instanceof Optional<?> optional ? optional.orElse(null) : value) instanceof Address address)
                return Optional.of(address);
        }
        return Optional.empty();
    }

    private List<String> holdersOf(Address address) {
        PlacementRule rule = routes.ruleFor(address.name());
        return routes.readers(address.kind(), address.name()).stream()
                .sorted(Comparator.comparing((String shard) ->
                                routes.route(address.name()).owners().contains(shard))
                        .thenComparing(
                                shard -> rule.to().slotsOf(shard) > rule.from().slotsOf(shard)))
                .toList();
    }

    /** The shards of the destination that the call names, or all. Those with a message group's older messages come first. */
    List<String> holders() {
        return destination().map(this::holdersOf).orElseGet(routes::shardNames);
    }

    /** Leaves out main, and the shards to whose leader this broker has no connection. */
    List<String> reachableOthers(Collection<String> shards) {
        return shards.stream()
                .filter(shard -> !shard.equals(Routes.MAIN) && isReachable(shard))
                .toList();
    }

    /** @throws AdminException if the shard refuses or is unreachable */
    Map<String, Object> ask(String shard, Map<String, Object> overrides) {
        return ask(List.of(shard), any -> overrides).any();
    }

    ShardAnswers askHolders() {
        return ask(holders(), shard -> Map.of());
    }

    /** Asks shards concurrently. @param overrides the arguments that differ from the call's, by shard */
    ShardAnswers ask(Collection<String> shards, Function<String, Map<String, Object>> overrides) {
        Map<String, CompletableFuture<byte[]>> remote = new HashMap<>();
        for (String shard : shards) {
            if (!shard.equals(self()))
                remote.put(shard, inspection().callShard(shard, LeaderCalls.encodePart(part(overrides.apply(shard)))));
        }
        long deadline = System.nanoTime() + (call.operation().changes() ? CHANGE_TIMEOUT : READ_TIMEOUT).toNanos();
        ShardAnswers answers = new ShardAnswers(call.operation().scope().takesShard());
        for (String shard : shards) {
            try {
                CompletableFuture<byte[]> reply = remote.get(shard);
                Map<String, Object> answer = reply == null
                        ? Json.tree(Gateway.runPart(part(overrides.apply(shard))))
                        : await(shard, reply, deadline);
                if (call.operation().scope().takesShard()) ShardFields.label(answer, shard);
                answers.add(shard, answer);
            } catch (AdminException e) {
                answers.add(shard, e);
            }
        }
        return answers;
    }

    private Call part(Map<String, Object> overrides) {
        Map<String, Object> arguments = new HashMap<>(call.arguments());
        arguments.putAll(overrides);
        return new Call(call.operation(), call.caller(), "", arguments, call.services(), call.commandId());
    }

    private Map<String, Object> await(String shard, CompletableFuture<byte[]> reply, long deadlineNanos) {
        String remedy = "see 'larchmq shard list', and try again"
                + (call.operation().scope() == Scope.EVERY_HOLDER
                                || call.operation().scope() == Scope.MESSAGES
                        ? ", or name another shard with --shard"
                        : "");
        try {
            byte[] answer = Node.await(reply, Duration.ofNanos(deadlineNanos - System.nanoTime()));
            return Json.object(LeaderCalls.decode(answer)
                    .orElseThrow(() -> AdminError.NOT_LEADER.because(
                            "it is unreachable or has no leader",
                            replacementRemedy(shard).orElse(remedy))));
        } catch (AdminException e) {
            // the login is valid here, so the caller must not be told to discard it
            if (e.error() == AdminError.UNAUTHENTICATED)
                throw AdminError.NOT_READY.because(
                        "it has another version of " + call.caller().who(), remedy);
            if (e.error() == AdminError.NO_ANSWER && call.operation().effect() != Operation.Effect.READS)
                call.audit(AuditEvent.Result.FAILED, 0, Json.word(e.error()) + " from shard " + shard);
            throw e;
        }
    }
}
