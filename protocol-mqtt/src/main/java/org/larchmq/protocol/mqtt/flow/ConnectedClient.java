package org.larchmq.protocol.mqtt.flow;

import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.Answer;
import org.larchmq.protocol.connection.EdgeConnection;
import org.larchmq.protocol.mqtt.packet.MqttException;
import org.larchmq.protocol.mqtt.packet.Packet;
import org.larchmq.protocol.mqtt.packet.PacketType;
import org.larchmq.protocol.mqtt.packet.ReasonCode;
import org.larchmq.protocol.mqtt.session.Session;
import org.larchmq.protocol.mqtt.session.SessionSlot;

/** Executes the packets of a client that has its session. */
@NullMarked
public final class ConnectedClient {
    /** How many incomplete publications an MQTT 5 client may have. */
    public static final int RECEIVE_MAXIMUM = 1024;

    private static final long POSTPONED_RETRY_MILLIS = 1_000;

    private final FlowContext context;
    private final EdgeConnection connection;
    private final SessionSlot slot;
    private final Publications publications;
    private final Deliveries deliveries;
    private final Subscriptions subscriptions;
    private boolean isRunningAlone;
    private @Nullable Runnable drained;

    public ConnectedClient(FlowContext context, SessionSlot slot, Packet.Connect connect) {
        this.context = context;
        this.connection = context.connection();
        this.slot = slot;
        this.publications = new Publications(context, connect.isV5());
        this.deliveries = new Deliveries(context, connect.receiveMaximum());
        this.subscriptions = new Subscriptions(context, deliveries, this::deleteCompleted);
    }

    /** Resumes the session's subscriptions, before CONNACK. */
    public void reconcile(Consumer<Answer> done) {
        subscriptions.reconcile(done);
    }

    /** Starts the deliveries, after CONNACK. */
    public void start() {
        subscriptions.start();
        watchPostponed();
    }

    private void watchPostponed() {
        if (subscriptions.hasPostponed()) connection.schedule(this::retryPostponed, POSTPONED_RETRY_MILLIS);
    }

    private void retryPostponed() {
        if (isRunningAlone || !subscriptions.canCompletePostponed()) watchPostponed();
        else
            runAlone(done -> subscriptions.completePostponed(() -> {
                watchPostponed();
                done.run();
            }));
    }

    private void deleteCompleted() {
        if (isRunningAlone) connection.schedule(this::deleteCompleted, POSTPONED_RETRY_MILLIS);
        else runAlone(done -> context.later(() -> subscriptions.deleteCompleted(done)));
    }

    public void handle(Packet packet, boolean isSubscribeFollowing) {
        // clients send PUBLISH without waiting for CONNACK, so it does not show that they have read it
        if (context.session().hasGap() && !(packet instanceof Packet.Publish))
            context.session().gapReported();
        if (packet instanceof Packet.Publish publish) {
            publications.publish(publish);
        } else if (packet instanceof Packet.Ack ack) {
            if (ack.type() == PacketType.PUBREL) publications.release(ack.packetId());
            else deliveries.answered(ack);
        } else if (packet instanceof Packet.Subscribe subscribe) {
            boolean hasRoom = subscriptions.gather(subscribe);
            if (!hasRoom || !isSubscribeFollowing) runAlone(subscriptions::subscribeGathered);
        } else if (packet instanceof Packet.Unsubscribe unsubscribe) {
            runAlone(done -> subscriptions.unsubscribe(unsubscribe, done));
        } else if (packet instanceof Packet.Disconnect disconnect) {
            disconnect(disconnect);
        } else {
            context.out().pingResp();
        }
    }

    /** Runs a request after the earlier publications, and reads nothing until it is done. */
    private void runAlone(Consumer<Runnable> request) {
        isRunningAlone = true;
        connection.pauseReads();
        publications.whenAnswered(() -> request.accept(() -> {
            isRunningAlone = false;
            connection.resumeReads();
            if (drained != null) drained.run();
        }));
    }

    private void disconnect(Packet.Disconnect packet) {
        Session session = context.session();
        if (packet.sessionExpirySeconds() > 0 && session.expirySeconds() == 0)
            throw new MqttException(
                    ReasonCode.PROTOCOL_ERROR,
                    "DISCONNECT cannot prolong a session that ends with its connection; set the Session Expiry Interval in CONNECT");
        if (packet.sessionExpirySeconds() >= 0) {
            session.expirySeconds(packet.sessionExpirySeconds());
            session.trySave();
        }
        if (!packet.keepsWill()) slot.discardWill();
        subscriptions.stop();
        runAlone(never -> context.whenDurable(() -> context.edge().leave(left -> connection.closeGracefully())));
    }

    /** Whether no packet of the client is in progress. */
    public boolean isIdle() {
        return !isRunningAlone && publications.isIdle();
    }

    /** The client has gone. Defers the end of the connection until its publications are stored and retained. */
    public void inputEnded() {
        if (!isRunningAlone && !publications.isIdle()) runAlone(Runnable::run);
    }

    /** Reads no more packets, and calls back when those in progress are answered. */
    public void drain(Runnable done) {
        connection.pauseReads();
        if (isRunningAlone) drained = done;
        else publications.whenAnswered(done);
    }

    public void closed() {
        slot.renewWill(context.edge().caller());
        publications.close();
        deliveries.close();
    }
}
