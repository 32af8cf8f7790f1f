package org.larchmq.server.transfer;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.larchmq.server.json.Json;
import org.larchmq.server.monitor.Address;
import org.larchmq.server.process.AdminClient;

/**
 * The destinations of an export that have retention.
 *
 * @param since the start of each retained range
 * @param patterns those that are patterns, and not just topics with such a name
 */
@NullMarked
record Retentions(Map<Address, Object> since, Set<Address> patterns) {
    static final Retentions NONE = new Retentions(Map.of(), Set.of());

    /** Asks only the shards of the named destinations, because others may be down. */
    static Retentions read(AdminClient client, List<Address> named) throws IOException {
        List<Map<String, Object>> filters = named.isEmpty()
                ? List.of(Map.of())
                : named.stream().map(address -> Json.of("destination", address)).toList();
        Map<Address, Object> since = new HashMap<>();
        Set<Address> patterns = new HashSet<>();
        for (Map<String, Object> only : filters) {
            for (Map<String, Object> row : PageCursor.sortedBy("name", client, "destination retention", only)) {
                Address address = Address.parse(String.valueOf(row.get("destination")));
                since.put(address, row.get("since"));
                // release 0.5 lacks the field, so only the name is known
                if (DefinitionExport.isPattern(address) && !Boolean.FALSE.equals(row.get("wildcard")))
                    patterns.add(address);
            }
        }
        return new Retentions(since, patterns);
    }

    /** Whether a topic retains messages that cannot be read, because its name selects the retention of a pattern. */
    static boolean isHiddenByPattern(AdminClient client, Address address) throws IOException {
        if (!DefinitionExport.isPattern(address)) return false;
        var rows = new PageCursor(client, "destination retention", Map.of("destination", address)).remaining();
        // release 0.5 does not tell which row is the pattern's
        return rows.size() > 1
                && rows.stream()
                        .anyMatch(row ->
                                !Boolean.TRUE.equals(row.get("wildcard")) && ImportPass.number(row, "messages") > 0);
    }

    boolean contains(Address address) {
        return since.containsKey(address);
    }
}
