package org.larchmq.protocol.amqp;

import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.Answer;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.amqp.message.InboundMessage;
import org.larchmq.protocol.message.Address;
import org.larchmq.protocol.message.MessageBuilder;
import org.larchmq.protocol.session.EdgeTransaction;
import org.larchmq.protocol.session.MemoryAccount;
import org.larchmq.protocol.session.Upload;

/** A message that is arriving, possibly in many frames. After a failure the rest is discarded, and the message is refused at its end. */
@NullMarked
final class IncomingTransfer {
    private final LinkContext context;
    private @Nullable InboundMessage message;
    private @Nullable AmqpTransaction transaction;
    private @Nullable ByteBuffer wholeBody;
    private @Nullable Upload upload;
    private Answer.@Nullable Refused failure;
    private long reservedBytes;

    IncomingTransfer(LinkContext context) {
        this.context = context;
        this.message = new InboundMessage(context.session().timeMillis(), this::addToBody);
    }

    void feed(IncomingDelivery delivery, ByteBuffer payload) {
        try {
            if (transaction == null && delivery.transactionId() != null) {
                transaction = context.transactions().find(delivery.transactionId());
                transaction.transferStarted();
            }
            InboundMessage parsing = message;
            if (parsing == null) return;
            if (delivery.messageFormat() != 0) throw Errors.unsupported("message-format " + delivery.messageFormat());
            if (delivery.isPartial() && upload == null)
                upload = context.session().upload();
            parsing.feed(payload, !delivery.isPartial());
            reserve(delivery.isPartial() ? parsing.memoryBytes() : 0);
        } catch (ProtocolException e) {
            fail(e);
        }
    }

    private void reserve(long bytes) {
        MemoryAccount memory = context.connection().memory();
        if (bytes > reservedBytes) memory.reserve(bytes - reservedBytes);
        else memory.release(reservedBytes - bytes);
        reservedBytes = bytes;
    }

    private void addToBody(ByteBuffer piece) {
        if (upload == null) {
            if (wholeBody == null) {
                wholeBody = piece;
                return;
            }
            upload = context.session().upload();
            upload.write(wholeBody);
        }
        upload.write(piece);
    }

    /** @param target null on an anonymous link */
    void send(@Nullable Address target, Consumer<Answer> done) {
        if (transaction != null) transaction.transferEnded();
        try {
            if (message != null) send(message, target != null ? target : message.to(), done);
        } catch (ProtocolException e) {
            fail(e);
        }
        if (failure == null) return;
        if (transaction != null) transaction.work().setRollbackOnly(failure);
        context.connection().endpoint().tallies().refused(failure.code());
        done.accept(failure);
    }

    private void send(InboundMessage complete, @Nullable Address to, Consumer<Answer> done) {
        if (to == null)
            throw new ProtocolException(
                    ErrorCode.INVALID_DESTINATION, "the link has no target address, so the message needs a 'to' field");
        MessageBuilder builder = complete.finish();
        EdgeTransaction work = transaction == null ? null : transaction.work();
        if (upload != null) context.session().send(to, builder, upload, work, done);
        else context.session().send(to, builder, wholeBody != null ? wholeBody : ByteBuffer.allocate(0), work, done);
    }

    private void fail(ProtocolException why) {
        if (failure == null) failure = Errors.refusal(why);
        discard();
    }

    void abort() {
        if (transaction != null) transaction.transferEnded();
        discard();
    }

    private void discard() {
        message = null;
        if (upload != null) upload.abort();
        reserve(0);
    }
}
