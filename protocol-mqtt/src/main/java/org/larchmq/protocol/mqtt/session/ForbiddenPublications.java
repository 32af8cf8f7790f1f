package org.larchmq.protocol.mqtt.session;

import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.access.AuditEvent;
import org.larchmq.broker.access.Caller;
import org.larchmq.broker.access.Permission;
import org.larchmq.protocol.message.Address;
import org.larchmq.protocol.mqtt.message.MqttStrings;
import org.larchmq.protocol.mqtt.message.Topics;

/** Applies {@code mqtt.dropForbidden} to publications and wills. */
@NullMarked
public final class ForbiddenPublications {
    private ForbiddenPublications() {}

    /** Returns whether a message is to be dropped instead of sent, and if so counts and audits that. */
    public static boolean dropIfForbidden(Services services, Caller caller, String clientId, String topic) {
        if (!services.policy().dropsForbidden()) return false;
        if (!Topics.isReserved(topic) && services.leadership().allows(caller, Permission.SEND, Topics.target(topic)))
            return false;
        recordDrop(services, caller, clientId, topic);
        return true;
    }

    public static void recordDrop(Services services, Caller caller, String clientId, String topic) {
        Address to = Topics.addressOf(topic);
        String target = (to.kind().isTopic() ? "topic://" : "queue://") + to.name();
        var event = AuditEvent.refused(caller, "send", target, "no permission; dropped (mqtt.dropForbidden)");
        services.leadership()
                .endpoint()
                .logins()
                .authenticator()
                .access()
                .audit()
                .record(event);
        services.incidents().forbiddenDropped(MqttStrings.escape(clientId), topic);
    }
}
