package org.larchmq.protocol.amqp;

import java.nio.ByteBuffer;
import org.apache.qpid.protonj2.buffer.ProtonBuffer;
import org.apache.qpid.protonj2.buffer.impl.ProtonByteArrayBufferAllocator;
import org.apache.qpid.protonj2.codec.CodecFactory;
import org.apache.qpid.protonj2.codec.Decoder;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.transactions.Coordinator;
import org.apache.qpid.protonj2.types.transactions.Declare;
import org.apache.qpid.protonj2.types.transactions.Declared;
import org.apache.qpid.protonj2.types.transactions.Discharge;
import org.apache.qpid.protonj2.types.transactions.TransactionErrors;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.apache.qpid.protonj2.types.transport.ErrorCondition;
import org.apache.qpid.protonj2.types.transport.LinkError;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.Answer;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.ProtocolException;

/** Declares and discharges transactions (specification 4.2 and 4.3). Those still open at its end are rolled back. */
@NullMarked
final class CoordinatorLink extends InboundLink {
    private static final int CREDIT = 128;
    private static final int MAX_REQUEST_BYTES = 1024;

    private final ByteWriter request = new ByteWriter(64);

    CoordinatorLink(AmqpSession parent, Attach remote) {
        super(parent, remote, CREDIT);
    }

    @Override
    void attach() {
        accept(
                new Coordinator()
                        .setCapabilities(
                                Symbol.valueOf("amqp:local-transactions"),
                                Symbol.valueOf("amqp:multi-txns-per-ssn"),
                                Symbol.valueOf("amqp:multi-ssns-per-txn")),
                MAX_REQUEST_BYTES);
    }

    @Override
    void transfer(IncomingDelivery delivery, ByteBuffer payload) {
        if (delivery.sizeBytes() > MAX_REQUEST_BYTES)
            throw Violation.ofLink(
                    LinkError.MESSAGE_SIZE_EXCEEDED,
                    "a request to the coordinator exceeds " + MAX_REQUEST_BYTES + " bytes");
        if (delivery.isSettled())
            throw Violation.ofLink(AmqpError.ILLEGAL_STATE, "a request to the coordinator must be sent unsettled");
        request.putBytes(payload.array(), payload.arrayOffset() + payload.position(), payload.remaining());
        if (delivery.isPartial()) return;
        Transactions transactions = context.transactions();
        try {
            Object body = takeBody();
            if (body instanceof Declare declare) {
                if (declare.getGlobalId() != null) throw Errors.unsupported("a distributed transaction");
                settle(delivery, new Declared().setTxnId(transactions.declare(this)));
            } else if (body instanceof Discharge discharge) {
                if (transactions.isDraining()) return; // some of its work may have been ignored
                transactions.discharge(
                        transactions.find(discharge.getTxnId()),
                        !discharge.getFail(),
                        answer -> discharged(delivery, answer));
            } else {
                throw ProtocolException.malformed("the coordinator accepts only declare and discharge");
            }
        } catch (ProtocolException e) {
            reject(delivery, Errors.condition(Errors.refusal(e)));
        }
    }

    private void discharged(IncomingDelivery delivery, Answer answer) {
        if (answer instanceof Answer.Refused refused) reject(delivery, rolledBack(refused));
        else settle(delivery, Accepted.getInstance());
    }

    /** Qpid JMS reports the specification's condition as a transaction in doubt, and any other as a rollback. */
    private ErrorCondition rolledBack(Answer.Refused refused) {
        return context.isQpidJms()
                ? Errors.condition(refused)
                : Errors.condition(TransactionErrors.TRANSACTION_ROLLBACK, refused);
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
    void release() {
        context.transactions().rollBackAll(this);
    }
}
