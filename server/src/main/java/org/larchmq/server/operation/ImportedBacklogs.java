package org.larchmq.server.operation;

import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.records.RecordBatch;
import org.larchmq.broker.session.ImportedMessage;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.Names;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.mqtt.message.TopicFilter;
import org.larchmq.protocol.mqtt.session.Session;
import org.larchmq.routing.Routes;
import org.larchmq.server.monitor.AdminError;

/**
 * Keeps {@code message import} from filling the MQTT session of another user, because a line does not tell whose backlog it is. A client
 * id without a session is safe, since a new session never adopts a subscription. So is a session of the caller, who has the messages.
 */
@NullMarked
final class ImportedBacklogs {
    private ImportedBacklogs() {}

    static void check(Call call, List<ImportedMessage> messages) {
        if (call.get(TransferOperations.TRUST_CLIENT_IDS)) return;
        TreeSet<String> keys = sessionKeys(messages);
        boolean mayBeAnySession = keys.contains(RecordBatch.SESSION);
        String after = RecordBatch.SESSION;
        while (!after.isEmpty() && (mayBeAnySession || keys.higher(after) != null)) {
            String wanted = keys.higher(after);
            if (!mayBeAnySession && wanted != null) {
                String shortlyBefore = wanted.substring(0, wanted.offsetByCodePoints(wanted.length(), -1));
                if (shortlyBefore.compareTo(after) > 0) after = shortlyBefore;
            }
            NavigableMap<String, byte[]> records = new TreeMap<>();
            after = readBatch(ShardCall.of(call), after, records);
            records.forEach((key, value) -> {
                if (key.startsWith(RecordBatch.SESSION) && (mayBeAnySession || keys.contains(key)))
                    checkOwner(call, key.substring(RecordBatch.SESSION.length()), value);
            });
        }
    }

    /** A line without a client id gives the bare prefix. */
    private static TreeSet<String> sessionKeys(List<ImportedMessage> messages) {
        TreeSet<String> keys = new TreeSet<>();
        for (ImportedMessage message : messages) {
            for (ImportedMessage.SubscriptionRef named : message.subscriptions()) {
                if (named.name().startsWith(Names.MQTT_SUBSCRIPTION_PREFIX)
                        && !named.name().startsWith(Names.MQTT_SUBSCRIPTION_PREFIX + TopicFilter.SHARED_PREFIX))
                    keys.add(RecordBatch.SESSION + named.clientId().orElse(""));
            }
        }
        return keys;
    }

    /** Works whether MQTT is on or not. Returns the last key of the batch; empty if none is left. */
    private static String readBatch(ShardCall shards, String after, Map<String, byte[]> into) {
        ShardCall read = shards.other(
                "mqtt state read", Map.of("transfer", UUID.randomUUID().toString(), "after", after));
        ByteWriter batch = new ByteWriter(1024);
        Map<String, Object> part;
        do {
            part = read.ask(Routes.MAIN, Map.of("offset", (long) batch.size()));
            batch.putBytes(Base64.getDecoder().decode(String.valueOf(part.get("base64"))));
        } while (batch.size() < Totals.number(part, "total"));
        if (batch.size() > 0)
            into.putAll(RecordBatch.decode(batch.toByteArray()).records());
        return String.valueOf(part.get("next"));
    }

    private static void checkOwner(Call call, String clientId, byte[] session) {
        try {
            if (Session.ownerOf(session).isSameUser(call.caller().identity())) return;
        } catch (ProtocolException unreadable) {
            return; // the broker makes no session of it
        }
        throw AdminError.BAD_REQUEST.because(
                "the MQTT session '" + clientId
                        + "' exists, and the lines may hold another user's backlog; nothing of this batch was imported",
                "use this release's 'larchmq import', which compares the users, or set 'trustClientIds'");
    }
}
