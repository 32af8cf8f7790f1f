package org.larchmq.protocol.amqp;

import static java.util.Objects.requireNonNullElse;

import java.util.function.Consumer;
import org.apache.qpid.protonj2.engine.IncomingDelivery;
import org.apache.qpid.protonj2.engine.Receiver;
import org.apache.qpid.protonj2.types.messaging.Outcome;
import org.apache.qpid.protonj2.types.messaging.Target;
import org.apache.qpid.protonj2.types.transactions.TransactionalState;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.Answer;
import org.larchmq.protocol.amqp.message.Addresses;
import org.larchmq.protocol.message.Address;

/** Stores the messages that a client sends. Without a target address, each message names its destination. */
@NullMarked
final class ProducerLink extends InboundLink {
    private static final int CREDIT = 2000;

    private @Nullable Address address;
    private @Nullable IncomingTransfer current;

    ProducerLink(LinkContext context, Receiver receiver) {
        super(context, receiver, CREDIT);
    }

    @Override
    void attachTarget() {
        Target target = requireNonNullElse(receiver.<Target>getRemoteTarget(), new Target());
        if (target.isDynamic()) {
            createTemporary(target.getCapabilities(), created -> accept(target.setAddress(created.name()), created));
        } else if (target.getAddress() == null || target.getAddress().isEmpty()) {
            accept(target, null);
        } else if (target.getAddress().equals("$management")) {
            throw Errors.unsupported("AMQP management");
        } else {
            Address named = Addresses.parse(
                    target.getAddress(), Capabilities.has(target.getCapabilities(), Capabilities.TOPIC));
            session.open(named, attachStep(opened -> accept(target, named)));
        }
    }

    private void accept(Target target, @Nullable Address to) {
        address = to;
        receiver.setTarget(target);
        accept(session.maxMessageBytes());
    }

    @Override
    void transfer(IncomingDelivery delivery, byte[] payload) {
        IncomingTransfer transfer = current != null ? current : new IncomingTransfer(context);
        current = delivery.isPartial() ? transfer : null;
        transfer.feed(delivery, payload);
        if (!delivery.isPartial()) transfer.send(address, answer -> answered(delivery, answer));
    }

    private void answered(IncomingDelivery delivery, Answer answer) {
        Outcome outcome = Errors.outcome(answer);
        if (answer instanceof Answer.Refused refused && delivery.isRemotelySettled()) {
            fail(refused); // the only way to tell a sender that awaits no outcome
        } else if (delivery.getRemoteState() instanceof TransactionalState state) {
            settle(delivery, new TransactionalState().setTxnId(state.getTxnId()).setOutcome(outcome));
        } else {
            settle(delivery, (DeliveryState) outcome);
        }
    }

    @Override
    void releaseBuffers() {
        if (current != null) current.abort();
        current = null;
    }

    @Override
    void detach(boolean isClosed, Consumer<Answer> done) {
        if (address != null) session.release(address);
        done.accept(Answer.DONE);
    }
}
