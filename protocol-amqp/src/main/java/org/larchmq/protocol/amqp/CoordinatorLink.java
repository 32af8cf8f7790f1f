package org.larchmq.protocol.amqp;

import java.util.function.Consumer;
import org.apache.qpid.protonj2.buffer.ProtonBuffer;
import org.apache.qpid.protonj2.buffer.impl.ProtonByteArrayBufferAllocator;
import org.apache.qpid.protonj2.codec.CodecFactory;
import org.apache.qpid.protonj2.codec.Decoder;
import org.apache.qpid.protonj2.engine.IncomingDelivery;
import org.apache.qpid.protonj2.engine.Receiver;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.transactions.Coordinator;
import org.apache.qpid.protonj2.types.transactions.Declare;
import org.apache.qpid.protonj2.types.transactions.Declared;
import org.apache.qpid.protonj2.types.transactions.Discharge;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.Answer;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;

/** Declares and discharges transactions. Those still open at its end are rolled back. */
@NullMarked
final class CoordinatorLink extends InboundLink {
    private static final int CREDIT = 128;
    private static final int MAX_REQUEST_BYTES = 1024;

    private final ByteWriter request = new ByteWriter(64);

    CoordinatorLink(LinkContext context, Receiver receiver) {
        super(context, receiver, CREDIT);
    }

    @Override
    void attachTarget() {
        receiver.setTarget(new Coordinator()
                .setCapabilities(
                        Symbol.valueOf("amqp:local-transactions"),
                        Symbol.valueOf("amqp:multi-txns-per-ssn"),
                        Symbol.valueOf("amqp:multi-ssns-per-txn")));
        accept(MAX_REQUEST_BYTES);
    }

    @Override
    void transfer(IncomingDelivery delivery, byte[] payload) {
        if (request.size() + payload.length > MAX_REQUEST_BYTES) {
            fail(new Answer.Refused(
                    ErrorCode.MESSAGE_TOO_LARGE,
                    "a request to the coordinator exceeds " + MAX_REQUEST_BYTES + " bytes"));
            return;
        }
        request.putBytes(payload);
        if (delivery.isPartial()) return;
        Consumer<Answer> reply = answer -> settle(delivery, (DeliveryState) Errors.outcome(answer));
        Transactions transactions = context.transactions();
        try {
            Object body = takeBody();
            if (body instanceof Declare declare) {
                if (declare.getGlobalId() != null) throw Errors.unsupported("a distributed transaction");
                settle(delivery, new Declared().setTxnId(transactions.declare(this)));
            } else if (body instanceof Discharge discharge) {
                transactions.discharge(transactions.find(discharge.getTxnId()), !discharge.getFail(), reply);
            } else {
                throw ProtocolException.malformed("the coordinator accepts only declare and discharge");
            }
        } catch (ProtocolException e) {
            reply.accept(Errors.refusal(e));
        }
    }

    private @Nullable Object takeBody() {
        ProtonBuffer sections = ProtonByteArrayBufferAllocator.wrapped(request.toByteArray());
        request.clear();
        Decoder decoder = CodecFactory.getDecoder();
        try {
            while (sections.isReadable()) {
                if (decoder.readObject(sections, decoder.newDecoderState()) instanceof AmqpValue<?> body)
                    return body.getValue();
            }
            return null;
        } catch (RuntimeException e) {
            throw ProtocolException.malformed("a request to the coordinator cannot be decoded: " + e.getMessage());
        }
    }

    @Override
    void releaseBuffers() {
        request.clear();
    }

    @Override
    void detach(boolean isClosed, Consumer<Answer> done) {
        context.transactions().rollBackAll(this);
        done.accept(Answer.DONE);
    }
}
