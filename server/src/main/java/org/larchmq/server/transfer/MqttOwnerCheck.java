package org.larchmq.server.transfer;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.access.Identity;
import org.larchmq.broker.records.RecordBatch;
import org.larchmq.broker.session.ImportedMessage;
import org.larchmq.broker.session.ImportedMessage.SubscriptionRef;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.mqtt.session.Session;
import org.larchmq.server.monitor.Address;
import org.larchmq.server.process.AdminClient;

/**
 * Keeps an imported MQTT backlog from the session of another user. A subscription is identified by its client id and filter, so only the
 * sessions in the file and in the broker tell whose it is. A shared subscription has no client id, and belongs to no user.
 */
@NullMarked
final class MqttOwnerCheck {
    private final AdminClient client;
    private final Map<String, Long> firstLineByClientId = new TreeMap<>();
    private final Map<String, Identity> ownersInFile = new HashMap<>();
    private final Set<List<String>> resolvedNames = new HashSet<>();
    private long lastSessionLine;

    MqttOwnerCheck(AdminClient client) {
        this.client = client;
    }

    void addSessions(long line, Definition.MqttRecords records) {
        int known = ownersInFile.size();
        collectOwners(records, ownersInFile);
        if (ownersInFile.size() > known) lastSessionLine = line;
    }

    /** 0 if the file has no sessions. */
    long lastSessionLine() {
        return lastSessionLine;
    }

    void addMessage(long line, ImportedMessage message) throws IOException {
        for (SubscriptionRef named : message.subscriptions()) {
            if (!MqttTransfer.isSubscription(named.name())) continue;
            if (named.clientId().isPresent()) {
                firstLineByClientId.putIfAbsent(named.clientId().get(), line);
            } else if (resolvedNames.add(List.of(message.name(), named.name()))) {
                for (var row : PageCursor.durableSubscriptions(client, new Address(true, message.name()))) {
                    if (named.name().equals(row.get("name")))
                        firstLineByClientId.putIfAbsent(String.valueOf(row.get("client")), line);
                }
            }
        }
    }

    /** Returns the reasons by the first line of each backlog, and warns of sessions that both sides have. */
    Map<Long, String> refusals(boolean trustsClientIds, Consumer<String> warnings) throws IOException {
        Map<String, Identity> ownersHere = new HashMap<>();
        if ((!firstLineByClientId.isEmpty() || !ownersInFile.isEmpty()) && MqttTransfer.hasRecords(client))
            MqttTransfer.read(client, false, records -> collectOwners(records, ownersHere), unreadable -> {});
        Map<Long, String> refusals = new TreeMap<>();
        firstLineByClientId.forEach((clientId, line) -> {
            Identity here = ownersHere.get(clientId);
            Identity inFile = ownersInFile.get(clientId);
            if (here == null || (inFile == null ? trustsClientIds : inFile.isSameUser(here))) return;
            String conflict = inFile == null
                    ? "the file does not tell whose backlog this is; import an export with sessions (--definitions),"
                            + " or add --trust-client-ids if the client ids still belong to the same users"
                    : "this backlog belongs to another account, " + describe(inFile)
                            + "; remove the lines with that 'clientId', or delete the session and its messages with"
                            + " 'larchmq mqtt session delete CLIENT_ID'";
            refusals.putIfAbsent(
                    line, "the MQTT session '" + clientId + "' belongs to " + describe(here) + ", and " + conflict);
        });
        if (refusals.isEmpty() && ownersInFile.keySet().stream().anyMatch(ownersHere::containsKey))
            warnings.accept(MqttTransfer.KEPT_SESSIONS);
        return refusals;
    }

    private static String describe(Identity owner) {
        return owner.user().isEmpty() ? "the anonymous user" : "user '" + owner.user() + "'";
    }

    private static void collectOwners(Definition.MqttRecords records, Map<String, Identity> byClientId) {
        RecordBatch.decode(records.batch()).records().forEach((key, value) -> {
            if (!key.startsWith(RecordBatch.SESSION)) return;
            try {
                byClientId.put(key.substring(RecordBatch.SESSION.length()), Session.ownerOf(value));
            } catch (ProtocolException ignored) {
                // the broker reports an unreadable record, and makes no session of it
            }
        });
    }
}
