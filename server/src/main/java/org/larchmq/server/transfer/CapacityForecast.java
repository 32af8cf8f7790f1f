package org.larchmq.server.transfer;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.ImportedMessage;
import org.larchmq.broker.session.ImportedMessage.SubscriptionRef;
import org.larchmq.broker.settings.DestinationSetting;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.message.TextValues;
import org.larchmq.message.Wildcards;
import org.larchmq.server.json.Json;
import org.larchmq.server.monitor.Address;
import org.larchmq.server.process.AdminClient;

/**
 * Adds up the lines of a dry run against the limits that no single line exceeds, assuming that nothing is consumed meanwhile.
 * Limits apply per shard, and the forecast assumes an even spread. Each exceeded limit is reported once.
 */
@NullMarked
final class CapacityForecast {
    private final AdminClient client;
    private final DefinitionImport definitions;
    private final Map<Address, Map<String, Object>> existing = new HashMap<>();
    private final Set<Address> created = new HashSet<>();
    private final Map<Address, Limits> limits = new HashMap<>();
    private final Map<List<Object>, Long> totals = new HashMap<>();
    private final long maxDestinations;
    private final long maxScheduled;
    private final long scheduled;

    private record Limits(long messages, long bytes, boolean dropsOldest) {}

    CapacityForecast(AdminClient client, DefinitionImport definitions) throws IOException {
        this.client = client;
        this.definitions = definitions;
        for (Map<String, Object> row : new PageCursor(client, "destination list", Map.of()).remaining())
            existing.put(Address.parse(String.valueOf(row.get("destination"))), row);
        int shards =
                Json.objects(client.call("shard list", Map.of()).get("items")).size();
        Map<Object, String> settings = new HashMap<>();
        for (Map<String, Object> row :
                Json.objects(client.call("settings", Map.of()).get("items")))
            settings.put(row.get("name"), String.valueOf(row.get("value")));
        maxDestinations =
                Math.max(1, shards) * TextValues.wholeNumber(requireNonNull(settings.get("limits.maxDestinations")));
        maxScheduled = Math.max(1, shards) * TextValues.wholeNumber(requireNonNull(settings.get("schedule.max")));
        scheduled = existing.keySet().stream()
                .mapToLong(each -> figure(each, "delayed"))
                .sum();
    }

    /** @throws IllegalArgumentException naming the limit */
    void create(Address address) {
        if (!existing.containsKey(address)
                && created.add(address)
                && existing.size() + created.size() == maxDestinations + 1)
            throw exceeded(address + " would exceed limits.maxDestinations", maxDestinations);
    }

    /** @throws IllegalArgumentException naming the limit */
    void add(ImportedMessage message) throws IOException {
        Address address = new Address(message.isTopic(), message.name());
        if (!message.consumed() || !Wildcards.isPattern(message.name())) create(address);
        if (message.consumed()) return;
        if (message.content().deliveryTimeMillis() > System.currentTimeMillis()
                && message.trail() == null
                && crosses(List.of("scheduled"), scheduled, 1, maxScheduled))
            throw exceeded("the message would exceed schedule.max", maxScheduled);

        Limits limit = limitsOf(address);
        boolean isPublished = address.isTopic() && message.subscriptions().isEmpty();
        if (isPublished && (limit.dropsOldest() || figure(address, "subscriptions") == 0)) return;
        long pending = figure(address, "unsettled") + figure(address, "delayed");
        List<?> backlogs = message.subscriptions().isEmpty() ? List.of("") : message.subscriptions();
        for (Object backlog : backlogs) {
            String name = backlog instanceof SubscriptionRef named ? "subscription '" + named.name() + "' of " : "";
            if (crosses(List.of(address, backlog, "messages"), pending, 1, limit.messages()))
                throw exceeded(name + address + " would exceed limit.messages", limit.messages());
            if (crosses(List.of(address, backlog, "bytes"), 0, message.content().size(), limit.bytes()))
                throw exceeded(name + address + " would exceed limit.bytes", limit.bytes());
        }
    }

    /** Whether this is the first addition to a total that has reached its limit. */
    private boolean crosses(List<Object> key, long initial, long added, long limit) {
        if (limit == DestinationSettings.NO_LIMIT) return false;
        long before = totals.getOrDefault(key, initial);
        totals.put(key, before >= limit ? Long.MIN_VALUE : before + added);
        return before >= limit;
    }

    private static IllegalArgumentException exceeded(String what, long limit) {
        return new IllegalArgumentException(
                what + " (" + limit + "), and the import would stop here; raise the limit, or make room first");
    }

    private long figure(Address address, String name) {
        return existing.getOrDefault(address, Map.of()).get(name) instanceof Long value ? value : 0;
    }

    private Limits limitsOf(Address address) throws IOException {
        Limits known = limits.get(address);
        if (known != null) return known;
        Map<String, String> settings = PageCursor.settings(client, address);
        int shards = existing.getOrDefault(address, Map.of()).get("shards") instanceof List<?> all ? all.size() : 1;
        known = new Limits(
                times(shards, value(address, settings, DestinationSettings.LIMIT_MESSAGES)),
                times(shards, value(address, settings, DestinationSettings.LIMIT_BYTES)),
                value(address, settings, DestinationSettings.WHEN_FULL) == DestinationSettings.WhenFull.DROP_OLDEST);
        limits.put(address, known);
        return known;
    }

    private <T> T value(Address address, Map<String, String> settings, DestinationSetting<T> setting) {
        return setting.read(definitions
                .addedValue(address, setting)
                .map(Definition.Setting::value)
                .orElse(settings.getOrDefault(setting.name(), setting.defaultText())));
    }

    private static long times(int shards, long limit) {
        return limit > Long.MAX_VALUE / shards ? DestinationSettings.NO_LIMIT : limit * shards;
    }
}
