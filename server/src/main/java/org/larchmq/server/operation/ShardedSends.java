package org.larchmq.server.operation;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.ImportedMessage;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.message.DeduplicationId;
import org.larchmq.message.MessageRef;
import org.larchmq.message.Trail;
import org.larchmq.message.Wildcards;
import org.larchmq.routing.GroupTopicNames;
import org.larchmq.routing.MessageSlots;
import org.larchmq.routing.Route;
import org.larchmq.routing.Routes;
import org.larchmq.routing.SessionSlots;
import org.larchmq.routing.Slots;
import org.larchmq.server.json.Json;
import org.larchmq.server.monitor.Address;
import org.larchmq.server.monitor.AdminError;
import org.larchmq.server.monitor.AdminException;

/** Routes the messages that administrators send or import to the shards that own them. */
@NullMarked
final class ShardedSends {
    /** After this time an import returns without a rejection, and the caller sends the rest again. */
    private static final long IMPORT_NANOS = TimeUnit.SECONDS.toNanos(5);

    static final RecordMerge IMPORTED = RecordMerge.of(ImportedMessage.Result.class)
            .sum("imported", "withoutReceiver", "withoutOrigin", "duplicates")
            .first("rejection", "maxMessageBytes", "overflow")
            .build();

    private ShardedSends() {}

    static Map<String, Object> send(ShardCall shards) {
        Address to = shards.call().get(Parameter.DESTINATION);
        String owner = recipient(shards, to, MessageOperations.message(shards.call()));
        try {
            return shards.ask(owner, Map.of());
        } catch (AdminException e) {
            if (e.error() != AdminError.NOT_FOUND) throw e;
            try {
                createPartitions(shards, to, Set.of(owner));
            } catch (AdminException notCreated) {
                throw notCreated.error() == AdminError.NOT_FOUND ? e : notCreated; // the send has the better remedy
            }
            return shards.ask(owner, Map.of());
        }
    }

    private static String recipient(ShardCall shards, Address to, MessageRef message) {
        String owner = owner(shards.routes(), to.name(), message);
        Route route = shards.routes().route(to.name());
        if (shards.isReachable(owner)) return owner;
        boolean needsOwner = new DeduplicationId().read(message) != null || new MessageSlots().hasTimerKey(message);
        String other = new SessionSlots<RuntimeException>(() -> 0, shards::isReachable)
                .substitute(route, slot(to.name(), message), needsOwner, shard -> isUnordered(shards, to));
        return Objects.requireNonNullElse(other, owner);
    }

    private static boolean isUnordered(ShardCall shards, Address address) {
        return shards.call().read(shard -> shard.settings(address.isTopic(), address.name())).stream()
                .anyMatch(setting -> setting.name().equals(DestinationSettings.ORDERING.name())
                        && setting.value().equals(Json.word(DestinationSettings.Ordering.NONE)));
    }

    static ShardAnswers partitions(ShardCall shards, Address address) {
        return shards.other("destination show", Map.of("destination", address.toString()), ShardCall.BROKER)
                .askHolders();
    }

    /** Creates the missing partitions of a destination that exists on some shard. */
    static void createPartitions(ShardCall shards, Address address, Set<String> needed) {
        ShardAnswers existing = partitions(shards, address);
        existing.any();
        List<String> absent = needed.stream()
                .filter(shard -> !existing.results().containsKey(shard))
                .toList();
        shards.other("destination create", Map.of("destination", address.toString()), ShardCall.BROKER)
                .ask(absent, shard -> Map.of())
                .requireAll();
    }

    /** Stores each run of lines with the same owner in turn, so that what is imported is always a prefix of the batch. */
    static Map<String, Object> importBatch(ShardCall shards) {
        String text = shards.call().get(TransferOperations.LINES);
        if (!shards.call().get(TransferOperations.UPLOAD).isEmpty()) return shards.ask(Routes.MAIN, Map.of());
        List<ImportedMessage> messages = TransferOperations.parse(text, false);
        ImportedBacklogs.check(shards.call(), messages);
        List<String> owners = messages.stream()
                .map(message -> owner(shards.routes(), message))
                .toList();
        if (owners.isEmpty()) return shards.ask(shards.self(), Map.of());
        List<String> lines = text.lines().filter(line -> !line.isBlank()).toList();
        // a shard that still runs an earlier release may not send these fields
        Map<String, Object> result =
                Json.of("withoutReceiver", 0L, "withoutOrigin", 0L, "duplicates", 0L, "overflow", "");
        long began = System.nanoTime();
        for (int start = 0, end = 0; start < lines.size(); start = end) {
            while (end < lines.size() && owners.get(end).equals(owners.get(start))) end++;
            try {
                String owner = owners.get(start);
                Map<String, Object> part =
                        shards.ask(owner, Map.of("lines", String.join("\n", lines.subList(start, end))));
                result = IMPORTED.merge(List.of(part, result), Map.of(ShardFields.SHARD, owner));
            } catch (AdminException e) {
                if (start == 0 || e.error() != AdminError.NOT_LEADER) throw e;
                result.put("rejection", e.getMessage()); // the shard has not taken the call
                break;
            }
            if (Totals.number(result, "imported") < end || System.nanoTime() - began > IMPORT_NANOS) break;
        }
        return result;
    }

    /** A dead letter goes to the shard of its origin, where it can be redriven, and so does the message of a pattern. */
    private static String owner(Routes routes, ImportedMessage message) {
        Trail trail = message.trail();
        boolean followsOrigin = message.isTopic()
                ? GroupTopicNames.isRetry(message.name())
                        || (message.namesHolders() && Wildcards.isPattern(message.name()))
                : routes.localQueues().contains(message.name());
        return owner(routes, trail != null && followsOrigin ? trail.originName() : message.name(), message.content());
    }

    /** As in the client, messages without a key share one slot, so that they stay in order. */
    private static int slot(String name, MessageRef message) {
        int slot = new MessageSlots().of(message);
        return slot == MessageSlots.NONE ? Slots.of(name) : slot;
    }

    private static String owner(Routes routes, String name, MessageRef message) {
        String owner = routes.route(name).owner(slot(name, message));
        if (owner != null) return owner;
        throw AdminError.NOT_READY.because(
                "'" + name + "' is moving to another shard",
                "try again in a moment; 'larchmq placement show' has the progress");
    }
}
