package org.larchmq.server.transfer;

import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.ActiveMqName;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ProtocolException;
import org.larchmq.server.json.Json;
import org.larchmq.server.monitor.Address;
import org.larchmq.server.monitor.AdminError;
import org.larchmq.server.monitor.AdminException;
import org.larchmq.server.process.AdminClient;

/**
 * What a name on the command line of an export means to the broker, which depends on its {@code destinations.names}.
 *
 * @param subscription empty for the whole destination
 */
@NullMarked
public record ExportSource(Address address, String subscription) {
    public static ExportSource of(AdminClient client, String text) throws IOException {
        Address literal = Address.parse(text);
        if (!literal.name().equals(text) || !ActiveMqName.isTranslated(text)) return new ExportSource(literal, "");
        try {
            Object figures =
                    client.call("destination show", Map.of("destination", text)).get("figures");
            return new ExportSource(
                    Address.parse(String.valueOf(Json.object(figures).get("destination"))), "");
        } catch (AdminException refusal) {
            // only a broker that translates names finds fault with this one
            return refusal.error() == AdminError.BAD_REQUEST
                    ? translated(text, refusal)
                    : new ExportSource(literal, "");
        }
    }

    private static ExportSource translated(String text, AdminException refusal) {
        try {
            ActiveMqName meant = ActiveMqName.ofSource(DestinationKind.QUEUE, text);
            return new ExportSource(new Address(meant.kind().isTopic(), meant.destination()), meant.subscription());
        } catch (ProtocolException unsupported) {
            throw refusal;
        }
    }

    public boolean isSubscription() {
        return !subscription.isEmpty();
    }

    /** The arguments for {@link Exporter#exportSource}. */
    public Map<String, Object> backlog() {
        return Map.of("queue", address, "subscription", subscription, "client", "");
    }
}
