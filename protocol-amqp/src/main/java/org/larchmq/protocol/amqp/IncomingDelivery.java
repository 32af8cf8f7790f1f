package org.larchmq.protocol.amqp;

import java.util.Arrays;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.DeliveryTag;
import org.apache.qpid.protonj2.types.transactions.TransactionalState;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.apache.qpid.protonj2.types.transport.ReceiverSettleMode;
import org.apache.qpid.protonj2.types.transport.Transfer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What the transfers of one delivery say about it (specification 2.7.5). */
@NullMarked
final class IncomingDelivery {
    private final long id;
    private final DeliveryTag tag;
    private final long messageFormat;
    private @Nullable Binary transactionId;
    private boolean isSettled;
    private boolean isPartial;
    private long sizeBytes;

    /** @throws Violation without an id or tag */
    IncomingDelivery(Transfer first) {
        if (!first.hasDeliveryId() || !first.hasDeliveryTag())
            throw invalid("the first transfer of a message needs a delivery-id and a delivery-tag");
        if (first.getResume())
            throw Violation.ofLink(AmqpError.NOT_IMPLEMENTED, "a delivery cannot be resumed; send it as a new one");
        id = first.getDeliveryId();
        tag = first.getDeliveryTag();
        messageFormat = first.getMessageFormat();
    }

    /**
     * Takes each transfer, the first included.
     *
     * @throws Violation if it contradicts the link or an earlier transfer
     */
    void add(Transfer transfer, int payloadBytes) {
        if (isPartial && isOfAnother(transfer))
            throw invalid("the delivery-id, delivery-tag or message-format changes within a message");
        if (transfer.getState() instanceof TransactionalState state) {
            if (transactionId != null && !transactionId.equals(state.getTxnId()))
                throw invalid("the transaction changes within a message");
            transactionId = state.getTxnId();
        }
        isSettled |= transfer.getSettled();
        if (!isSettled && transfer.getRcvSettleMode() == ReceiverSettleMode.SECOND)
            throw invalid("a transfer asks for the rcv-settle-mode second, and its link has first");
        isPartial = transfer.getMore();
        sizeBytes += payloadBytes;
    }

    private boolean isOfAnother(Transfer transfer) {
        return (transfer.hasDeliveryId() && transfer.getDeliveryId() != id)
                || (transfer.hasDeliveryTag()
                        && !Arrays.equals(transfer.getDeliveryTag().tagBytes(), tag.tagBytes()))
                || (transfer.hasMessageFormat() && transfer.getMessageFormat() != messageFormat);
    }

    private static Violation invalid(String why) {
        return Violation.ofLink(AmqpError.INVALID_FIELD, why);
    }

    long id() {
        return id;
    }

    Binary tag() {
        return new Binary(tag.tagBytes());
    }

    long messageFormat() {
        return messageFormat;
    }

    @Nullable
    Binary transactionId() {
        return transactionId;
    }

    /** Whether the sender awaits no outcome. */
    boolean isSettled() {
        return isSettled;
    }

    boolean isPartial() {
        return isPartial;
    }

    long sizeBytes() {
        return sizeBytes;
    }
}
