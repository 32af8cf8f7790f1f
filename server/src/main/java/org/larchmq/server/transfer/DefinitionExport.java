package org.larchmq.server.transfer;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.broker.settings.ForwardingRules;
import org.larchmq.broker.state.DeduplicationWindows;
import org.larchmq.message.Wildcards;
import org.larchmq.routing.Routes;
import org.larchmq.server.json.Json;
import org.larchmq.server.monitor.Address;
import org.larchmq.server.monitor.AdminError;
import org.larchmq.server.monitor.AdminException;
import org.larchmq.server.operation.DeduplicationOperations;
import org.larchmq.server.operation.ShardFields;
import org.larchmq.server.process.AdminClient;
import org.larchmq.server.transfer.Definition.Setting;

/**
 * The definitions of some destinations, in an order in which they can be applied.
 *
 * @param afterMessages the limits, which a backlog may exceed: a limit can be lowered, and dead letters ignore it
 */
@NullMarked
record DefinitionExport(List<Definition> beforeMessages, List<Definition> afterMessages) {
    /** An export of the whole broker includes the settings that match none of the destinations. */
    static DefinitionExport read(
            AdminClient client, ExportedDestinations exported, Retentions retentions, boolean withMqtt)
            throws IOException {
        List<Address> destinations = exported.withContents();
        List<Setting> settings = runTimeSettings(client).stream()
                .filter(each ->
                        exported.isWholeBroker() || destinations.stream().anyMatch(address -> applies(each, address)))
                // the broker accepts some settings of a dead-letter queue only when it has one of its own
                .sorted(Comparator.comparing(
                                (Setting each) -> !each.name().equals(DestinationSettings.DEAD_LETTER_QUEUE.name()))
                        // without its exceptions, a wider forwarding rule may form a loop
                        .thenComparing(each -> ForwardingRules.isSetting(each.name()))
                        .thenComparing((one, other) -> ForwardingRules.isSetting(one.name())
                                ? one.destinationPattern().compareTo(other.destinationPattern())
                                : 0)
                        .thenComparing(Setting::toString))
                .toList();
        List<Definition> before = new ArrayList<>();
        List<Definition> after = new ArrayList<>();
        settings.forEach(each -> (each.name().startsWith("limit.") ? after : before).add(each));
        for (Address address : destinations) {
            exported.unlessDeleted(address, () -> {
                if (retentions.contains(address)) before.addAll(otherRetention(client, address, settings));
                List<Map<String, Object>> subscriptions = PageCursor.durableSubscriptions(client, address).stream()
                        .filter(row -> withMqtt || !MqttTransfer.isSubscription(row.get("name")))
                        .toList();
                if (!exported.isOnlyPattern(address))
                    before.add(new Definition.Destination(
                            address, false, hasOffsets(client, address), exported.isCreatedByMqtt(address)));
                // a pattern comes with its subscriptions, but its retention outlives them
                if (retentions.patterns().contains(address)
                        && subscriptions.stream().allMatch(row -> Boolean.FALSE.equals(row.get("wildcard")))
                        && (subscriptions.isEmpty() || !exported.isOnlyPattern(address)))
                    before.add(new Definition.Destination(address, true, false, false));
                for (Map<String, Object> row : subscriptions) before.add(subscription(address, row));
            });
        }
        return new DefinitionExport(before, after);
    }

    /** Returns the deduplication IDs of a destination, newest part first. Those of several shards become one window. */
    static List<Definition> deduplicationIds(AdminClient client, Address address, boolean isMqtt) throws IOException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        List<?> shards = PageCursor.shards(client, address);
        for (Object shard : shards.isEmpty() ? List.of("") : shards) {
            Map<String, Object> arguments = Json.of("destination", address);
            if (!"".equals(shard)) arguments.put(ShardFields.SHARD, shard);
            try {
                for (String part : idParts(client, "destination ids", arguments))
                    all.writeBytes(Base64.getDecoder().decode(part));
            } catch (AdminException e) {
                // each shard deletes its partition of an MQTT topic by itself, and retires the IDs
                if (e.error() != AdminError.NOT_FOUND || !isMqtt) throw e;
            }
        }
        byte[] hashes = all.toByteArray();
        int total = hashes.length / DeduplicationWindows.ID_BYTES;
        List<Definition> parts = new ArrayList<>();
        for (int from = 0; from < total; from += DeduplicationOperations.PART_IDS) {
            int end = Math.min(total, from + DeduplicationOperations.PART_IDS);
            byte[] part = Arrays.copyOfRange(
                    hashes, from * DeduplicationWindows.ID_BYTES, end * DeduplicationWindows.ID_BYTES);
            parts.add(
                    0,
                    new Definition.Ids(
                            address, isMqtt, total, from, Base64.getEncoder().encodeToString(part)));
        }
        return parts;
    }

    /** Reads a window, oldest part first, in Base64. */
    static List<String> idParts(AdminClient client, String operation, Map<String, Object> window) throws IOException {
        Map<String, Object> arguments = new HashMap<>(window);
        List<String> parts = new ArrayList<>();
        do {
            Map<String, Object> part = client.call(operation, arguments);
            parts.add(text(part, "base64"));
            arguments.put("from", ImportPass.number(part, "next"));
        } while (ImportPass.number(arguments, "from") > 0);
        return parts;
    }

    private static boolean hasOffsets(AdminClient client, Address address) throws IOException {
        if (!address.isTopic() || isPattern(address)) return false;
        List<?> shards = PageCursor.shards(client, address);
        for (Object shard : shards.isEmpty() ? List.of(Routes.MAIN) : shards) {
            try {
                var view = client.call("migration show", Map.of("topic", address, ShardFields.SHARD, shard));
                if (isSet(view, "hasOffsets")) return true;
            } catch (AdminException e) {
                // release 0.3 lacks the operation, and its offsets are not valid beyond a connection
                if (e.error() != AdminError.NOT_FOUND && e.error() != AdminError.BAD_REQUEST) throw e;
            }
        }
        return false;
    }

    static List<Setting> runTimeSettings(AdminClient client) throws IOException {
        return new PageCursor(client, "destination settings", Map.of())
                .remaining().stream()
                        .map(row -> new Setting(
                                Address.parse(text(row, "origin")), text(row, "name"), text(row, "value"), false))
                        .toList();
    }

    static boolean applies(Setting setting, Address address) {
        return setting.destinationPattern().matches(address.isTopic(), address.name());
    }

    /** Retention from the configuration file or a protocol's default, without which the history could not be imported. */
    private static List<Setting> otherRetention(AdminClient client, Address address, List<Setting> runTime)
            throws IOException {
        Map<String, String> effective = PageCursor.settings(client, address);
        return Stream.of(DestinationSettings.RETENTION_TIME, DestinationSettings.RETENTION_SIZE)
                .filter(setting -> !setting.defaultText().equals(effective.get(setting.name())))
                .map(setting ->
                        new Setting(address, setting.name(), String.valueOf(effective.get(setting.name())), true))
                .filter(found -> runTime.stream()
                        .noneMatch(each -> each.name().equals(found.name())
                                && each.value().equals(found.value())
                                && applies(each, address)))
                .toList();
    }

    static boolean isPattern(Address address) {
        return address.isTopic() && Wildcards.isPattern(address.name());
    }

    static Definition.Subscription subscription(Address topic, Map<String, Object> row) {
        String kind = isSet(row, "shared") ? "shared" : "unshared";
        return new Definition.Subscription(
                topic,
                text(row, "name"),
                text(row, "client"),
                isSet(row, "consumerGroup") ? "group" : kind,
                text(row, "selector"),
                ((List<?>) row.getOrDefault("earlierSelectors", List.of()))
                        .stream().map(String::valueOf).toList(),
                isSet(row, "noLocal"),
                isPattern(topic) && Boolean.FALSE.equals(row.get("wildcard")));
    }

    private static String text(Map<String, Object> row, String name) {
        return String.valueOf(row.get(name));
    }

    private static boolean isSet(Map<String, Object> row, String name) {
        return Boolean.TRUE.equals(row.get(name));
    }
}
