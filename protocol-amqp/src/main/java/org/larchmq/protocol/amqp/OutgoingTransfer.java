package org.larchmq.protocol.amqp;

import java.nio.ByteBuffer;
import org.apache.qpid.protonj2.types.transport.Transfer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.amqp.message.OutboundMessage;
import org.larchmq.protocol.session.DeliveryBody;

/** Cuts a message that is being delivered into transfers. */
@NullMarked
final class OutgoingTransfer {
    private final AmqpSession session;
    private final OutboundMessage message;
    private final DeliveryBody body;
    private final long handle;
    private @Nullable Transfer first;
    private ByteBuffer chunk;

    /**
     * The first transfer must be sent at once, because it carries the delivery's id.
     *
     * @param chunk the message's first one
     */
    OutgoingTransfer(
            AmqpSession session, Transfer first, OutboundMessage message, ByteBuffer chunk, DeliveryBody body) {
        this.session = session;
        this.first = first;
        this.handle = first.getHandle();
        this.message = message;
        this.chunk = chunk;
        this.body = body;
        body.retain();
    }

    boolean isComplete() {
        return !chunk.hasRemaining() && message.bytesLeft() == 0;
    }

    /** Whether the next transfer's bytes are at hand. If not, the task runs when they are. */
    boolean isReady(Runnable resume) {
        return chunk.hasRemaining() || body.isReady(resume);
    }

    /** Returns false if the stored body is corrupt, which aborts the delivery. */
    boolean sendNext() {
        Transfer transfer = first != null ? first : new Transfer().setHandle(handle);
        first = null;
        try {
            if (!chunk.hasRemaining()) chunk = message.nextChunk();
        } catch (ProtocolException corrupt) {
            session.sendTransfer(transfer.setAborted(true), chunk, 0);
            return false;
        }
        int length = Math.min(chunk.remaining(), session.context().out().maxPayloadBytes());
        if (length < chunk.remaining() || message.bytesLeft() > 0) transfer.setMore(true);
        session.sendTransfer(transfer, chunk, length);
        return true;
    }

    void close() {
        body.close();
    }
}
