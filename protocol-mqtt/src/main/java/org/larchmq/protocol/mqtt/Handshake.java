package org.larchmq.protocol.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import java.util.Arrays;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.access.AuditEvent;
import org.larchmq.broker.access.Caller;
import org.larchmq.broker.access.Identity;
import org.larchmq.broker.access.OwnClientIds;
import org.larchmq.broker.access.Permission;
import org.larchmq.broker.session.Answer;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.connection.EdgeConnection;
import org.larchmq.protocol.connection.Leadership;
import org.larchmq.protocol.edge.Authentication;
import org.larchmq.protocol.message.Address;
import org.larchmq.protocol.mqtt.flow.ConnectedClient;
import org.larchmq.protocol.mqtt.flow.FlowContext;
import org.larchmq.protocol.mqtt.message.InboundMessage;
import org.larchmq.protocol.mqtt.message.Publication;
import org.larchmq.protocol.mqtt.message.Topics;
import org.larchmq.protocol.mqtt.packet.ConnAck;
import org.larchmq.protocol.mqtt.packet.MqttException;
import org.larchmq.protocol.mqtt.packet.Packet;
import org.larchmq.protocol.mqtt.packet.PacketOutput;
import org.larchmq.protocol.mqtt.packet.ReasonCode;
import org.larchmq.protocol.mqtt.session.Claimant;
import org.larchmq.protocol.mqtt.session.ForbiddenPublications;
import org.larchmq.protocol.mqtt.session.Session;
import org.larchmq.protocol.mqtt.session.SessionSlot;
import org.larchmq.protocol.mqtt.session.Will;
import org.larchmq.protocol.session.EdgeSession;

/** Leads from CONNECT to CONNACK: the login, the claim of the client id, and the session. It holds the claim until the connection ends. */
@NullMarked
final class Handshake implements Claimant {
    private final MqttHandler handler;
    private final EdgeConnection connection;
    private final PacketOutput out;
    private final MqttService service;
    private final String clientId;
    private final Packet.Connect connect;
    private @Nullable Caller caller;
    private @Nullable SessionSlot slot;
    private @Nullable Publication will;
    private boolean isGranted;

    Handshake(
            MqttHandler handler,
            EdgeConnection connection,
            PacketOutput out,
            MqttService service,
            Packet.Connect connect) {
        this.handler = handler;
        this.connection = connection;
        this.out = out;
        this.service = service;
        this.connect = connect;
        this.will = connect.will();
        this.clientId = connect.clientId().isEmpty() ? "auto-" + UUID.randomUUID() : connect.clientId();
    }

    void start() {

        String user = requireNonNullElse(connect.user(), "");
        byte[] secret = requireNonNullElse(connect.password(), new byte[0]);
        String password = new String(secret, UTF_8);
        if (!Arrays.equals(secret, password.getBytes(UTF_8)))
            throw new ProtocolException(ErrorCode.AUTHENTICATION, "the password is not UTF-8; send it as text");
        Arrays.fill(secret, (byte) 0); // the packet lives as long as the connection
        if (user.isEmpty() && !password.isEmpty())
            throw new ProtocolException(
                    ErrorCode.AUTHENTICATION,
                    "a password needs a user name; give the user's name, or " + Identity.TOKEN_USER
                            + " for an access token");
        if (will != null && !will.hasValidFormat())
            throw new MqttException(
                    ReasonCode.PAYLOAD_FORMAT_INVALID, "the will is not UTF-8; leave out its Payload Format Indicator");
        Authentication.checkUserName(user);
        // a name alone proves nothing, so the client is the user of its certificate, or anonymous
        connection
                .authentication((text, answered) -> {}, who -> countingRefusal(() -> loggedIn(who)))
                .beginPlainOnly(password.isEmpty() ? "" : user, password);
    }

    /** The login has counted as successful, so without this no metric would show that the client is locked out. */
    private void countingRefusal(Runnable step) {
        try {
            step.run();
        } catch (ProtocolException e) {
            connection.endpoint().tallies().refused(e.code());
            throw e;
        }
    }

    /** All that can be refused without the session is checked before another connection is closed for this one. */
    private void loggedIn(Caller who) {
        caller = who;
        if (!connection.hasPermissions())
            throw denied(
                    "connect",
                    clientId,
                    who.user().isEmpty() && connection.route().origin().certificate() != null
                            ? " has no permissions, and its certificate maps to no user; "
                                    + Authentication.CERTIFICATE_REMEDY
                            : " has no permissions; log in, or have an administrator run `larchmq permission grant`");
        if (connect.clientId().isEmpty())
            OwnClientIds.checkAssignable(
                    connection.endpoint().logins().authenticator().access(), who);
        if (will != null && isDropped(will.topic(), who.withClientId(clientId))) will = null;
        if (will != null) {
            Leadership leadership = service.services().leadership();
            InboundMessage.check(
                    will.publishedBy(clientId, leadership.timeMillis()),
                    leadership.door().maxMessageBytes());
            Address to = Topics.target(will.topic());
            if (!leadership.allows(who.withClientId(clientId), Permission.SEND, to))
                throw denied(
                        "send",
                        (to.kind().isTopic() ? "topic://" : "queue://") + to.name(),
                        " lacks the permission 'send' on '" + to.name()
                                + "' for its will; an administrator can grant it with `larchmq permission grant ROLE send PATTERN`");
        }
        connection.handshakeCompleted();
        service.whenLoaded(() -> connection.run(() -> {
            countingRefusal(() -> slot = service.sessions().claim(clientId, who, this));
            connection.logAs(clientId);
        }));
    }

    private boolean isDropped(String willTopic, Caller who) {
        return Topics.isBridgeState(willTopic)
                || ForbiddenPublications.dropIfForbidden(service.services(), who, clientId, willTopic);
    }

    private ProtocolException denied(String action, String target, String why) {
        Caller who = requireNonNull(caller);
        connection
                .endpoint()
                .logins()
                .authenticator()
                .access()
                .audit()
                .record(AuditEvent.refused(who, action, target, "no permission"));
        return new ProtocolException(ErrorCode.AUTHORIZATION, who.who() + why);
    }

    @Override
    public Identity user() {
        return requireNonNull(caller).identity();
    }

    @Override
    public boolean wantsCleanStart() {
        return connect.cleanStart();
    }

    @Override
    public boolean wantsPersistence() {
        return connect.sessionExpirySeconds() > 0;
    }

    @Override
    public void granted() {
        isGranted = true;
        connection.execute(() -> connection.run(() -> {
            EdgeSession edge = connection.openSession(
                    requireNonNull(caller), connect.version().title());
            edge.countNoAttemptOnLoss();
            if (!connect.isV5()) edge.stopAtRefusal();
            edge.claimClientId(clientId, () -> openWillTopic(edge, () -> resume(edge, requireNonNull(slot))));
        }));
    }

    /** A will that could not create its topic is accepted only if that exists, and the connection then keeps the topic in use. */
    private void openWillTopic(EdgeSession edge, Runnable then) {
        Publication asked = will;
        if (asked == null || !needsExistingTopic(edge.caller(), Topics.target(asked.topic()))) {
            then.run();
            return;
        }
        edge.keepOpen(Topics.target(asked.topic()), answer -> {
            // any other refusal may have passed when the will is due
            if (answer instanceof Answer.Refused why
                    && (why.code() == ErrorCode.AUTHORIZATION || why.code() == ErrorCode.INVALID_DESTINATION)) {
                if (why.code() != ErrorCode.AUTHORIZATION
                        || !service.services().policy().dropsForbidden()) {
                    refuse(new Answer.Refused(why.code(), "the will cannot be published: " + why.why()));
                    return;
                }
                ForbiddenPublications.recordDrop(service.services(), edge.caller(), clientId, asked.topic());
                will = null;
            }
            then.run();
        });
    }

    private boolean needsExistingTopic(Caller who, Address to) {
        Leadership leadership = service.services().leadership();
        return !to.kind().isTemporary()
                && !(leadership.door().createsOnFirstUse() && leadership.allows(who, Permission.CREATE, to));
    }

    private void resume(EdgeSession edge, SessionSlot own) {
        Session session = own.prepare(wantsPersistence());
        var context = new FlowContext(connection, edge, out, service.services(), session);
        var client = new ConnectedClient(context, own, connect);
        client.reconcile(answer -> {
            if (answer instanceof Answer.Refused why) refuse(why);
            else accept(context, own, client);
        });
    }

    /** A session that has lost a subscription is reported as absent, since nothing else makes a client subscribe again. */
    private void accept(FlowContext context, SessionSlot own, ConnectedClient client) {
        Session session = context.session();
        boolean isPresent = own.session() != null && !session.hasGap();
        if (!isPresent) session.forgetPacketIds();
        own.accept(
                session,
                connect.sessionExpirySeconds(),
                will == null ? null : new Will(context.edge().caller(), will, connect.willDelaySeconds(), 0));
        long expirySeconds = session.effectiveExpirySeconds();
        context.whenDurable(() -> {
            out.connAck(new ConnAck(
                    isPresent,
                    connect.clientId().isEmpty() ? clientId : null,
                    ConnectedClient.RECEIVE_MAXIMUM,
                    -1,
                    expirySeconds == connect.sessionExpirySeconds() ? -1 : expirySeconds,
                    context.edge().announcedMessageBytes()));
            handler.connected(client, connect.keepAliveSeconds());
        });
    }

    @Override
    public void refuse(Answer.Refused why) {
        connection.fatal(why.code(), why.why());
    }

    @Override
    public void evict(ReasonCode reason, String why) {
        handler.evict(clientId, isGranted, reason, why);
    }

    void closed(boolean isInterrupted) {
        SessionSlot own = slot;
        if (own != null) service.services().leadership().execute(() -> own.closed(this, isInterrupted));
    }
}
