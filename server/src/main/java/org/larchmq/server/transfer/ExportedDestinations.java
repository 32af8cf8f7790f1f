package org.larchmq.server.transfer;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.larchmq.server.json.Json;
import org.larchmq.server.monitor.Address;
import org.larchmq.server.monitor.AdminError;
import org.larchmq.server.monitor.AdminException;
import org.larchmq.server.process.AdminClient;

/** The destinations of an export, as they were at its start. The broker may delete unused ones while it runs. */
@NullMarked
final class ExportedDestinations {
    /** How often to read something that is missing and then exists again, as after a clean start in MQTT. */
    static final int ATTEMPTS = 5;

    private final AdminClient client;
    private final boolean isWholeBroker;
    private final Map<Address, Map<String, Object>> rows = new LinkedHashMap<>();

    interface Step {
        void run() throws IOException;
    }

    /**
     * @param named empty for all
     * @param describesNamed whether to ask the broker about the named ones, which needs more than the permission to browse
     */
    ExportedDestinations(AdminClient client, List<Address> named, boolean describesNamed) throws IOException {
        this.client = client;
        this.isWholeBroker = named.isEmpty();
        if (isWholeBroker) rows.putAll(PageCursor.destinationRows(client));
        for (Address address : named) rows.put(address, describesNamed ? currentRow(address) : Map.of());
    }

    boolean isWholeBroker() {
        return isWholeBroker;
    }

    List<Address> all() {
        return List.copyOf(rows.keySet());
    }

    /** Leaves out the disposable topics that were not named. They can be many, and have at most deduplication IDs. */
    List<Address> withContents() {
        return all().stream().filter(each -> !isLeftOut(each)).toList();
    }

    /** The names of the topics that {@link #withContents} leaves out. */
    List<String> emptyTopics() {
        return all().stream().filter(this::isLeftOut).map(Address::name).toList();
    }

    private boolean isLeftOut(Address address) {
        return isWholeBroker && isSet(address, "disposable");
    }

    boolean isCreatedByMqtt(Address address) {
        return isSet(address, "createdByMqtt");
    }

    /** Whether no queue or topic has this name. Release 0.5 does not tell, so there only the name counts. */
    boolean isOnlyPattern(Address address) {
        return DefinitionExport.isPattern(address) && !isSet(address, "literal");
    }

    boolean isForDeadLetters(Address address) {
        return isSet(address, "forDeadLetters");
    }

    /** Runs a step. If its destination was not named and is deleted, it ends early, or is repeated for a new one of that name. */
    void unlessDeleted(Address address, Step step) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                step.run();
                return;
            } catch (AdminException e) {
                if (e.error() != AdminError.NOT_FOUND || !isWholeBroker) throw e;
                if (!hasContents(address)) return;
                if (attempt == ATTEMPTS) throw e;
            }
        }
    }

    private boolean hasContents(Address address) throws IOException {
        try {
            return !Boolean.TRUE.equals(currentRow(address).get("disposable"));
        } catch (AdminException e) {
            if (e.error() != AdminError.NOT_FOUND) throw e;
            return false;
        }
    }

    private Map<String, Object> currentRow(Address address) throws IOException {
        return Json.object(
                client.call("destination show", Map.of("destination", address)).get("figures"));
    }

    private boolean isSet(Address address, String field) {
        return Boolean.TRUE.equals(rows.getOrDefault(address, Map.of()).get(field));
    }
}
