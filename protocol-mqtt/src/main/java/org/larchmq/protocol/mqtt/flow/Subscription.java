package org.larchmq.protocol.mqtt.flow;

import static java.util.Objects.requireNonNull;

import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.BrokerSession;
import org.larchmq.broker.session.ConsumerRequest;
import org.larchmq.broker.session.MqttTerms;
import org.larchmq.broker.session.OnReturn;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.MessageRef;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.message.MessageReader;
import org.larchmq.protocol.mqtt.message.OutboundMessage;
import org.larchmq.protocol.mqtt.packet.Envelope;
import org.larchmq.protocol.mqtt.session.Flight;
import org.larchmq.protocol.mqtt.session.SessionFilter;
import org.larchmq.protocol.session.DeliveryBody;
import org.larchmq.protocol.session.EdgeConsumer;
import org.larchmq.protocol.session.EdgeDelivery;

/** The consumer of one filter. It takes turns with the {@link RetainedReplay}, if there is one. */
@NullMarked
final class Subscription implements EdgeConsumer.Listener {
    /** Beyond the window. A member of a shared subscription has none, because it would keep messages from the others. */
    private static final int PREFETCH = 32;

    private static final long RECHECK_MILLIS = 1_000;

    private final FlowContext context;
    private final Deliveries deliveries;
    private final SessionFilter filter;
    private final int maxHeld;
    private final Runnable resume = this::resume;
    private @Nullable EdgeConsumer consumer;
    private @Nullable RetainedReplay replay;
    private int held;
    private boolean isRunning;
    private boolean isRecheckScheduled;

    Subscription(FlowContext context, Deliveries deliveries, SessionFilter filter) {
        this.context = context;
        this.deliveries = deliveries;
        this.filter = filter;
        this.maxHeld = deliveries.window() + (filter.topics().isShared() ? 0 : PREFETCH);
    }

    /** Creates or resumes the subscription. Nothing is delivered before {@link #start}. */
    void open(Consumer<Answer> done) {
        var source = new ConsumerRequest.Source(
                DestinationKind.TOPIC, filter.topics().pattern(), "", true);
        ConsumerRequest.Terms terms = filter.topics().isShared()
                ? MqttTerms.ofShared(filter.text(), true)
                : MqttTerms.of(filter.label(), context.session().isPersistent());
        consumer = context.edge().consume(source, terms, ConsumerRequest.Handling.ACKNOWLEDGED, this, done);
    }

    void start() {
        if (isRunning) return;
        isRunning = true;
        if (replay == null && filter.retainedAfter() != null) replay = new RetainedReplay(context, this, filter);
        resume();
    }

    /** Offers nothing until the next {@link #start}. */
    void stop() {
        isRunning = false;
        if (replay != null) replay.cancel();
        replay = null;
    }

    /** Like {@link #stop}, but the current replay then finishes its redeliveries, so that the backlog does not overtake them. */
    void stopForNewReplay() {
        isRunning = false;
        if (replay != null) replay.supersede();
    }

    boolean hasInterrupted() {
        return deliveries.exchanges().hasInterrupted(filter.text());
    }

    void resume() {
        if (!isRunning) return;
        if (replay != null && replay.canBeReplaced()) {
            replay.cancel();
            replay = new RetainedReplay(context, this, filter);
        }
        if (replay != null && replay.hasTurn()) {
            replay.resume();
            return;
        }
        requireNonNull(consumer).setCredit(maxHeld - held);
        if (held >= maxHeld) return;
        if (replay != null && replay.awaitsBacklog()) consumer.drain(replay::caughtUp);
        else if ((replay != null && replay.hasDeferred()) || hasInterrupted()) lookForEnd(consumer);
    }

    /** Every delivery sets the credit anew, so this drain completes only when the subscription delivers nothing for now. */
    private void lookForEnd(EdgeConsumer open) {
        if (isRecheckScheduled) return;
        open.drain(() -> {
            if (!isReady()) return;
            // a shared subscription has no QoS 2, and its other members may always hold some messages
            if (open.hasDeliveredAll() || filter.topics().isShared()) {
                if (replay != null && replay.hasDeferred()) replay.caughtUp();
                else deliveries.exchanges().endInterrupted(filter.text());
            } else {
                isRecheckScheduled = true;
                context.connection().schedule(this::recheck, RECHECK_MILLIS);
            }
            resume();
        });
    }

    private void recheck() {
        isRecheckScheduled = false;
        resume();
    }

    /** If not, the subscription is resumed when that may have changed. */
    boolean canOffer() {
        return isRunning
                && !context.connection().hasInputEnded()
                && !deliveries.isWaiting(this)
                && context.out().isFree(resume);
    }

    @Override
    public boolean isReady() {
        return (replay == null || !replay.hasTurn()) && canOffer();
    }

    @Override
    public boolean prepareFor(MessageReader next) {
        if (replay != null) replay.prepareFor(next);
        return isReady();
    }

    @Override
    public boolean canStream(MessageReader message) {
        return OutboundMessage.canStream(message);
    }

    @Override
    public void deliver(EdgeDelivery delivery, MessageReader reader, DeliveryBody body) {
        var message = new OutboundMessage(
                reader, body, filter.topics(), context.edge().timeMillis());
        SessionFilter.Options options = filter.options();
        int qos = Math.min(message.qos(), options.qos());
        boolean mayBeRepeated = qos == 1
                && delivery.deliveryCount() > 1
                && context.session().flights().isRecovered();
        var envelope = new Envelope(
                qos, 0, mayBeRepeated, options.retainAsPublished() && message.retain(), options.subscriptionId());
        if (accepts(message, envelope)) {
            MessageRef stored = reader.stored();
            var key = new Flight.Key(filter.text(), message.topic(), stored.producerId(), stored.sequence());
            held++;
            offer(new Offer(
                    key,
                    message,
                    envelope,
                    reader.expirationMillis(),
                    stored.size(),
                    () -> acknowledge(delivery),
                    failure -> delivery.fail(OnReturn.causedBy(String.valueOf(failure.getMessage())))));
        } else {
            delivery.acknowledge();
        }
        if (replay != null && message.retain()) replay.deliveredLive(message.topic(), reader.timestampMillis());
        resume();
    }

    /** @throws ProtocolException to dead-letter an oversized message that another member could have taken */
    boolean accepts(OutboundMessage message, Envelope envelope) {
        String clientId = context.session().clientId();
        if (filter.options().noLocal() && message.publisher().equals(clientId)) return false;
        if (message.topic().startsWith("$") && !filter.topics().matches(message.topic())) return false;
        if (context.out().fits(message, envelope)) return true;
        context.services().incidents().oversized(clientId, message.topic());
        if (!filter.topics().isShared() || envelope.qos() == 0) return false;
        throw new ProtocolException(
                ErrorCode.MESSAGE_TOO_LARGE, "it exceeds the Maximum Packet Size of client '" + clientId + "'");
    }

    void offer(Offer offer) {
        deliveries.offer(this, offer);
    }

    private void acknowledge(EdgeDelivery delivery) {
        delivery.acknowledge();
        held--;
        resume();
    }

    /** MQTT cannot end one subscription. The next CONNECT finds out what is left. */
    @Override
    public void ended(Answer.Refused why) {
        context.fail(
                new Answer.Refused(why.code(), "the subscription '" + filter.text() + "' has ended: " + why.why()));
    }

    /** The client may still complete the exchanges that have begun. */
    void close(Consumer<Answer> done) {
        stop();
        deliveries.withdraw(this);
        requireNonNull(consumer).close(BrokerSession.GivenBack.MAYBE_SEEN, done);
    }
}
