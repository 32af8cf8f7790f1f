package org.larchmq.server.transfer;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.settings.DestinationPattern;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.broker.settings.LossPrevention;
import org.larchmq.server.monitor.Address;
import org.larchmq.server.process.AdminClient;
import org.larchmq.server.transfer.Definition.Setting;

/**
 * The destinations that hold messages before an import, which the file's settings must not delete. A new run-time setting would
 * override the configuration file and every wider pattern. The broker is read on first use, which the check of a file makes before
 * anything is stored.
 */
@NullMarked
final class ExistingData {
    private final AdminClient client;
    private final Map<Address, Map<String, String>> settings = new HashMap<>();
    private final List<Setting> runTimeSettings = new ArrayList<>();
    private final Set<Address> subscribedByMqtt = new HashSet<>();
    private @Nullable Set<Address> holders;

    ExistingData(AdminClient client) {
        this.client = client;
    }

    /** Returns a destination whose data the setting could delete, together with those that were added before it. */
    Optional<Address> endangeredBy(Setting wanted, List<Setting> added) throws IOException {
        if (!LossPrevention.SETTINGS.contains(DestinationSettings.find(wanted.name()))) return Optional.empty();
        DestinationPattern pattern = wanted.destinationPattern();
        for (Address address : holders()) {
            if (!pattern.matches(address.isTopic(), address.name()) || isOverridden(wanted, address)) continue;
            if (!settings.containsKey(address)) settings.put(address, PageCursor.settings(client, address));
            Map<String, String> before = new HashMap<>(settings.getOrDefault(address, Map.of()));
            for (Setting each : added) {
                if (DefinitionExport.applies(each, address)) before.put(each.name(), each.value());
            }
            Map<String, String> after = new HashMap<>(before);
            after.put(wanted.name(), wanted.value());
            if (!new LossPrevention(before, after)
                    .settingsToKeep(address.isTopic(), subscribedByMqtt.contains(address))
                    .isEmpty()) return Optional.of(address);
        }
        return Optional.empty();
    }

    private boolean isOverridden(Setting wanted, Address address) {
        return runTimeSettings.stream()
                .anyMatch(each -> each.name().equals(wanted.name())
                        && DefinitionExport.applies(each, address)
                        && each.destinationPattern().compareTo(wanted.destinationPattern()) < 0);
    }

    private Set<Address> holders() throws IOException {
        if (holders != null) return holders;
        Set<Address> found = new LinkedHashSet<>();
        for (String list : List.of("destination retention", "destination list")) {
            for (Map<String, Object> row : PageCursor.sortedBy("name", client, list, Map.of())) {
                if (List.of("messages", "unsettled", "delayed").stream()
                        .anyMatch(count -> ImportPass.number(row, count) > 0))
                    found.add(Address.parse(String.valueOf(row.get("destination"))));
            }
        }
        for (Map<String, Object> row : PageCursor.sortedBy("topic", client, "subscription list", Map.of())) {
            if (MqttTransfer.isSubscription(row.get("name")))
                subscribedByMqtt.add(Address.parse(String.valueOf(row.get("destination"))));
        }
        runTimeSettings.addAll(DefinitionExport.runTimeSettings(client));
        holders = found;
        return found;
    }
}
