package org.larchmq.protocol.amqp;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.Answer;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.amqp.message.InboundMessage;
import org.larchmq.protocol.amqp.message.NodeName;
import org.larchmq.protocol.message.Address;
import org.larchmq.protocol.message.MessageBuilder;
import org.larchmq.protocol.session.EdgeTransaction;
import org.larchmq.protocol.session.MemoryAccount;
import org.larchmq.protocol.session.ProducerCredit;
import org.larchmq.protocol.session.Upload;

/** A message that is arriving, possibly in many frames. After a failure the rest is discarded, and the message is refused at its end. */
@NullMarked
final class IncomingTransfer {
    private static final ByteBuffer NO_BODY = ByteBuffer.allocate(0);

    private final LinkContext context;
    private final ProducerCredit credit;
    private @Nullable InboundMessage message;
    private @Nullable AmqpTransaction transaction;
    private @Nullable ByteBuffer wholeBody;
    private @Nullable Upload upload;
    private Answer.@Nullable Refused failure;
    private long reservedBytes;
    private boolean isArriving = true;

    IncomingTransfer(LinkContext context, ProducerCredit credit) {
        this.context = context;
        this.credit = credit;
        credit.countArriving(1);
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

    /**
     * Resolves the message's addresses, and sends it.
     *
     * @param target null on an anonymous link
     * @param askedKind what the link's prefix or capabilities ask for
     */
    void send(@Nullable Address target, @Nullable DestinationKind askedKind, Consumer<Answer> done) {
        if (transaction != null) transaction.transferEnded();
        InboundMessage complete = message;
        try {
            if (complete != null) {
                NodeName recipient = recipientOf(complete, target, askedKind);
                if (recipient == null) sendTo(requireNonNull(target), complete, done);
                else
                    context.addresses()
                            .resolveRecipient(recipient, to -> sendTo(to, complete, done), why -> refuse(why, done));
                return;
            }
        } catch (ProtocolException e) {
            fail(e);
        }
        refuse(requireNonNull(failure), done);
    }

    /** Returns null if the message goes to the link's target. */
    private @Nullable NodeName recipientOf(
            InboundMessage complete, @Nullable Address target, @Nullable DestinationKind askedKind) {
        if (target != null) {
            DestinationKind wanted = askedKind != null || target.kind().isTemporary() ? null : complete.routingKind();
            // a bare name may mean another destination now
            if (askedKind == null && credit.hasLostTarget()) return new NodeName(wanted, target.name());
            return wanted == null || wanted == target.kind() ? null : new NodeName(wanted, target.name());
        }
        NodeName to = complete.to(askedKind);
        if (to == null)
            throw new ProtocolException(
                    ErrorCode.INVALID_DESTINATION, "the link has no target address, so the message needs a 'to' field");
        return to;
    }

    private void sendTo(Address to, InboundMessage complete, Consumer<Answer> done) {
        String bareReplyTo = complete.bareReplyTo();
        if (bareReplyTo == null) {
            admit(to, complete, done);
            return;
        }
        context.addresses().resolveReplyTo(bareReplyTo, replyTo -> {
            complete.replyTo(replyTo);
            admit(to, complete, done);
        });
    }

    private void admit(Address to, InboundMessage complete, Consumer<Answer> done) {
        MessageBuilder builder;
        try {
            builder = complete.finish();
        } catch (ProtocolException e) {
            refuse(Errors.refusal(e), done);
            return;
        }
        credit.admit(to, builder, () -> store(to, builder, done), why -> answerRefusal(why, done));
    }

    private void store(Address to, MessageBuilder builder, Consumer<Answer> done) {
        EdgeTransaction work = transaction == null ? null : transaction.work();
        Consumer<Answer> paced = done;
        try {
            countAsArrived();
            paced = credit.use(to, work, done);
            if (upload != null) context.session().send(to, builder, upload, work, paced);
            else context.session().send(to, builder, requireNonNullElse(wholeBody, NO_BODY), work, paced);
        } catch (ProtocolException e) {
            refuse(Errors.refusal(e), paced);
        }
    }

    private void refuse(Answer.Refused why, Consumer<Answer> done) {
        context.connection().endpoint().tallies().refused(why.code());
        answerRefusal(why, done);
    }

    private void answerRefusal(Answer.Refused why, Consumer<Answer> done) {
        discard();
        if (transaction != null) transaction.work().setRollbackOnly(why);
        done.accept(why);
    }

    private void fail(ProtocolException why) {
        if (failure == null) failure = Errors.refusal(why);
        discard();
    }

    void abort() {
        if (transaction != null) transaction.transferEnded();
        discard();
    }

    private void countAsArrived() {
        if (isArriving) credit.countArriving(-1);
        isArriving = false;
    }

    private void discard() {
        countAsArrived();
        message = null;
        if (upload != null) upload.abort();
        reserve(0);
    }
}
