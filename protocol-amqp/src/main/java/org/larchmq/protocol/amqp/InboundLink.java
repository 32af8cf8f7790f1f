package org.larchmq.protocol.amqp;

import org.apache.qpid.protonj2.buffer.ProtonBuffer;
import org.apache.qpid.protonj2.engine.EventHandler;
import org.apache.qpid.protonj2.engine.IncomingDelivery;
import org.apache.qpid.protonj2.engine.Receiver;
import org.apache.qpid.protonj2.types.UnsignedLong;
import org.apache.qpid.protonj2.types.messaging.Released;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.apache.qpid.protonj2.types.transport.ReceiverSettleMode;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;

/** A link on which the client sends. Grants and enforces credit, which the engine does not check. */
@NullMarked
abstract class InboundLink extends AmqpLink {
    final Receiver receiver;

    private final int window;
    private int credit;
    private int unsettled;

    InboundLink(LinkContext context, Receiver receiver, int window) {
        super(context, receiver);
        this.receiver = receiver;
        this.window = window;
    }

    /** Like {@link #attach}; calls {@link #accept}. */
    abstract void attachTarget();

    /** Takes the payload of a transfer. After the last one the delivery must be {@link #settle}d. */
    abstract void transfer(IncomingDelivery delivery, byte[] payload);

    @Override
    final void attach() {
        EventHandler<IncomingDelivery> reader = AmqpConnection.guarded(context.connection(), this::read);
        receiver.deliveryReadHandler(reader).deliveryAbortedHandler(reader);
        receiver.setSource(receiver.getRemoteSource());
        receiver.setSenderSettleMode(receiver.getRemoteSenderSettleMode())
                .setReceiverSettleMode(ReceiverSettleMode.FIRST);
        attachTarget();
    }

    final void accept(int maxMessageBytes) {
        receiver.setMaxMessageSize(UnsignedLong.valueOf(maxMessageBytes));
        attached();
        replenish();
    }

    private void read(IncomingDelivery delivery) {

        if (credit == 0)
            throw new ProtocolException(
                    ErrorCode.LIMIT_REACHED,
                    "a message was sent on link '" + receiver.getName() + "' without link credit");
        if (delivery.isAborted() || !delivery.isPartial()) {
            credit--;
            unsettled++;
        }
        if (delivery.isAborted()) {
            releaseBuffers();
            settle(delivery, Released.getInstance());
            return;
        }
        byte[] payload = new byte[delivery.available()];
        try (ProtonBuffer bytes = delivery.readAll()) {
            if (bytes != null) bytes.readBytes(payload, 0, payload.length);
        }
        if (!isEnded()) transfer(delivery, payload);
    }

    final void settle(IncomingDelivery delivery, DeliveryState state) {
        if (isEnded()) return;
        delivery.disposition(state, true);
        unsettled--;
        replenish();
    }

    private void replenish() {
        int more = window - credit - unsettled;
        if (more < window / 4) return;
        credit += more;
        receiver.addCredit(more);
    }
}
