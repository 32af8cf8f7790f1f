package org.larchmq.server.transfer;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.larchmq.routing.Routes;
import org.larchmq.server.monitor.Address;
import org.larchmq.server.monitor.AdminError;
import org.larchmq.server.monitor.AdminException;
import org.larchmq.server.operation.ShardFields;
import org.larchmq.server.process.AdminClient;

/** Fails a read that overlaps a move. Shards are read one after the other, so a message that moves meanwhile can be missed. */
@NullMarked
public final class MoveGuard {
    private static final String REMEDY =
            "try again when 'larchmq move show' reports no move, and 'larchmq shard list' no unreachable shard";

    private final AdminClient client;
    /** By shard, at the start. */
    private final Map<String, Long> lastBatches = new TreeMap<>();

    private MoveGuard(AdminClient client) {
        this.client = client;
    }

    /**
     * Call it before the first read.
     *
     * @param destinations empty for all
     * @throws AdminException if messages are leaving one of their shards
     */
    public static MoveGuard start(AdminClient client, List<Address> destinations) throws IOException {
        MoveGuard guard = new MoveGuard(client);
        if (destinations.isEmpty()) guard.watch(Map.of());
        for (Address address : destinations) guard.watch(Map.of("destination", address));
        return guard;
    }

    private void watch(Map<String, Object> arguments) throws IOException {
        for (Map<String, Object> source : sources(arguments)) {
            String shard = String.valueOf(source.getOrDefault(ShardFields.SHARD, Routes.MAIN));
            if (Boolean.TRUE.equals(source.get("moving"))) {
                throw AdminError.CONFLICT.because(
                        "messages are moving from shard " + shard + ", so the result could be incomplete", REMEDY);
            }
            lastBatches.putIfAbsent(shard, ImportPass.number(source, "lastBatch"));
        }
    }

    /** Call it after the last read. @throws AdminException if messages have left one of the shards since the start */
    public void verify() throws IOException {
        for (var atStart : lastBatches.entrySet()) {
            List<Map<String, Object>> now = sources(Map.of(ShardFields.SHARD, atStart.getKey()));
            if (now.isEmpty() || ImportPass.number(now.get(0), "lastBatch") != atStart.getValue()) {
                throw AdminError.CONFLICT.because(
                        "messages moved from shard " + atStart.getKey()
                                + " while it was read, so the result may be incomplete",
                        "discard any output, and " + REMEDY);
            }
        }
    }

    /** Returns nothing for a shard that was removed, or if a shard still runs release 0.3, which rules out a move. */
    private List<Map<String, Object>> sources(Map<String, Object> arguments) throws IOException {
        try {
            return PageCursor.completeItems(client.call("move sources", arguments));
        } catch (AdminException e) {
            if (e.error() != AdminError.NOT_FOUND && e.error() != AdminError.BAD_REQUEST) throw e;
            return List.of();
        }
    }
}
