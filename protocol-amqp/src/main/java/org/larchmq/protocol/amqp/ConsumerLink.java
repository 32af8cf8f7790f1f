package org.larchmq.protocol.amqp;

import static java.util.Objects.requireNonNull;

import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.apache.qpid.protonj2.buffer.ProtonBuffer;
import org.apache.qpid.protonj2.buffer.impl.ProtonByteArrayBufferAllocator;
import org.apache.qpid.protonj2.engine.Connection;
import org.apache.qpid.protonj2.engine.OutgoingDelivery;
import org.apache.qpid.protonj2.engine.Sender;
import org.apache.qpid.protonj2.types.UnsignedLong;
import org.apache.qpid.protonj2.types.messaging.Outcome;
import org.apache.qpid.protonj2.types.messaging.Released;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.messaging.Target;
import org.apache.qpid.protonj2.types.transport.SenderSettleMode;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.BrokerSession.GivenBack;
import org.larchmq.broker.session.ConsumerRequest;
import org.larchmq.broker.session.ConsumerRequest.Handling;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.MessageParts;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.amqp.message.OutboundMessage;
import org.larchmq.protocol.message.MessageReader;
import org.larchmq.protocol.session.DeliveryBody;
import org.larchmq.protocol.session.EdgeConsumer;
import org.larchmq.protocol.session.EdgeDelivery;

/** Delivers the messages of a consumer or browser, one transfer at a time. */
@NullMarked
final class ConsumerLink extends AmqpLink implements EdgeConsumer.Listener {
    private final Sender sender;
    private final Runnable resume = this::resume;
    private @Nullable SourceRequest request;
    private @Nullable EdgeConsumer consumer;
    private @Nullable OutgoingTransfer current;

    private record OutgoingTransfer(
            OutgoingDelivery delivery, OutboundMessage message, DeliveryBody body, EdgeDelivery held) {}

    /** What the session's window has left of the current transfer's last chunk. */
    private @Nullable ProtonBuffer unsent;

    /** Aborted deliveries use credit, which the engine overlooks. */
    private int aborted;

    private int unsettled;

    ConsumerLink(LinkContext context, Sender sender) {
        super(context, sender);
        this.sender = sender;
    }

    @Override
    void attach() {
        if (sender.getRemoteTarget() instanceof Target target) sender.setTarget(target);
        sender.setSenderSettleMode(sender.getRemoteSenderSettleMode())
                .setReceiverSettleMode(sender.getRemoteReceiverSettleMode());
        Source source = sender.getRemoteSource();
        if (source == null) findSubscription();
        else if (source.isDynamic())
            createTemporary(
                    source.getCapabilities(),
                    created -> open(SourceRequest.of(sender.getName(), source.setAddress(created.name()))));
        else open(SourceRequest.of(sender.getName(), source));
    }

    private void findSubscription() {
        String name = SourceRequest.subscriptionName(sender.getName());
        boolean isGlobal = sender.getName().startsWith("|global", name.length())
                || Capabilities.has(sender.getRemoteDesiredCapabilities(), Capabilities.GLOBAL);
        if (!isGlobal) claimClientId();
        session.request(
                (broker, id) -> broker.findSubscription(id, name, isGlobal),
                attachStep(found -> open(SourceRequest.of((Answer.SubscriptionFound) found))));
    }

    private void claimClientId() {
        session.claimClientId(sender.getConnection().getRemoteContainerId());
    }

    private void open(SourceRequest wanted) {
        if (wanted.needsClientId()) claimClientId();
        request = wanted;
        Consumer<Answer> opened = attachStep(answer -> {
            sender.setSource(wanted.echo());
            sender.creditStateUpdateHandler(link -> flow());
            sender.deliveryStateUpdatedHandler(AmqpConnection.guarded(context.connection(), delivery -> {
                if (!isEnded() && !isPresettled())
                    delivery.getLinkedResource(Settlement.class).updated();
            }));
            attached();
        });
        // a group's next message waits for its predecessor's outcome, which would stall a client that acknowledges in
        // batches
        Handling handling = context.isQpidJms() ? Handling.ACKNOWLEDGED : Handling.LENT;
        consumer = wanted.isBrowser()
                ? session.browse(wanted.source(), this, opened)
                : session.consume(wanted.source(), wanted.terms(), handling, this, opened);
    }

    private boolean isPresettled() {
        SenderSettleMode mode = sender.getSenderSettleMode();
        return mode == SenderSettleMode.SETTLED
                || (mode != SenderSettleMode.UNSETTLED
                        && requireNonNull(request).isBrowser());
    }

    /** The outcome of a delivery that the client settles without one. */
    @Nullable
    Outcome defaultOutcome() {
        return requireNonNull(request).echo().getDefaultOutcome();
    }

    // ---- flow control

    /** The engine counts a delivery against the credit when its last frame is sent. */
    private void flow() {
        if (isEnded() || consumer == null) return;
        consumer.setCredit(sender.getCredit() - aborted - (current == null ? 0 : 1));
        if (sender.isDraining() && current == null)
            consumer.drain(() -> {
                if (current != null) return;
                sender.drained();
                aborted = 0;
            });
    }

    @Override
    public boolean isReady() {
        if (current != null) return false;
        if (canSend()) return true;
        context.blocked().add(this);
        return false;
    }

    private boolean canSend() {
        return sender.isSendable() && (current != null || context.unsettled().permits(unsettled));
    }

    void countUnsettled(int deliveries) {
        unsettled += deliveries;
        context.unsettled().add(deliveries);
    }

    boolean resumeIfUnblocked() {
        if (!isEnded() && !sender.isSendable() && sender.getCredit() > 0) {
            // closing and reopening the local window makes the engine re-evaluate the session's senders
            sender.getSession().setOutgoingCapacity(0).setOutgoingCapacity(-1);
        }
        if (!isEnded() && !canSend()) return false;
        context.connection().execute(resume);
        return true;
    }

    private void resume() {
        if (isEnded() || !context.connection().isOpen()) return;
        write();
        if (current == null) flow();
    }

    // ---- transfers

    @Override
    public boolean canStream(MessageReader message) {
        return !MessageParts.hasValues(message.bodyType());
    }

    @Override
    public void deliver(EdgeDelivery held, MessageReader stored, DeliveryBody body) {
        var message = new OutboundMessage(
                stored,
                body.isStreamed() ? body : null,
                requireNonNull(request).destinationOf(stored),
                held.deliveryCount(),
                session.timeMillis());
        UnsignedLong limit = sender.getRemoteMaxMessageSize();
        if (limit != null && limit.longValue() > 0 && message.bytesLeft() > limit.longValue()) {
            throw new ProtocolException(
                    ErrorCode.MESSAGE_TOO_LARGE,
                    "the message has " + message.bytesLeft() + " bytes, and the receiver's max-message-size is "
                            + limit);
        }
        unsent = nextChunk(message);
        OutgoingDelivery delivery = sender.next()
                .setTag(ByteBuffer.allocate(Long.BYTES).putLong(held.sequence()).array());
        if (isPresettled()) {
            delivery.settle();
        } else {
            delivery.setLinkedResource(new Settlement(this, delivery, held));
            countUnsettled(1);
        }
        body.retain();
        current = new OutgoingTransfer(delivery, message, body, held);
        write();
    }

    private static ProtonBuffer nextChunk(OutboundMessage message) {
        ByteBuffer chunk = message.nextChunk();
        return ProtonByteArrayBufferAllocator.wrapped(chunk.array(), 0, chunk.limit());
    }

    private void write() {
        OutgoingTransfer transfer = current;
        if (transfer == null) return;
        while (transfer.delivery.isPartial()) {
            if (!sender.isSendable()) {
                context.blocked().add(this);
                return;
            }
            if (!context.connection().isWritable()) {
                session.whenWritable(resume);
                return;
            }
            if (!transfer.body.isReady(resume)) return;
            try {
                if (unsent == null || !unsent.isReadable()) unsent = nextChunk(transfer.message);
            } catch (ProtocolException corrupt) { // logged; the message stays with this consumer
                transfer.delivery.abort();
                aborted++;
                releaseBuffers();
                return;
            }
            EngineWorkarounds.streamBytes(transfer.delivery, unsent, transfer.message.bytesLeft() == 0);
        }
        releaseBuffers();
        if (isPresettled()) transfer.held.acknowledge();
        else if (transfer.delivery.getRemoteState() != null || transfer.delivery.isRemotelySettled())
            transfer.delivery.getLinkedResource(Settlement.class).updated();
    }

    // ---- the end

    @Override
    public void ended(Answer.Refused why) {
        fail(why);
    }

    @Override
    void releaseBuffers() {
        if (current != null) current.body.close();
        current = null;
        unsent = null;
    }

    @Override
    void detach(boolean isClosed, Consumer<Answer> done) {
        countUnsettled(-unsettled);
        if (consumer == null || consumer.isClosed()) {
            done.accept(Answer.DONE);
            return;
        }
        // clients name "failed" as the default outcome, but most of what they leave unsettled was only prefetched
        boolean isUnseen = defaultOutcome() instanceof Released || (context.isQpidJms() && !isFailing());
        ConsumerRequest.Terms terms = requireNonNull(request).terms();
        consumer.close(
                isUnseen ? GivenBack.UNSEEN : GivenBack.MAYBE_SEEN,
                !isClosed || !terms.durable()
                        ? done
                        : closed -> session.request(
                                (broker, id) -> broker.unsubscribe(id, terms.name(), terms.global()), done));
    }

    /** Whether the link ends without the client having wound it up. */
    private boolean isFailing() {
        Connection connection = sender.getConnection();
        boolean isRequested = sender.isRemotelyClosedOrDetached()
                || sender.getSession().isRemotelyClosed()
                || connection.isRemotelyClosed();
        return !isRequested || connection.getRemoteCondition() != null;
    }
}
