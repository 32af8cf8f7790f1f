package org.larchmq.protocol.amqp;

import static java.util.Objects.requireNonNull;

import java.nio.ByteBuffer;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.Target;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.Answer;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.protocol.amqp.message.Addresses;
import org.larchmq.protocol.amqp.message.NodeName;
import org.larchmq.protocol.message.Address;
import org.larchmq.protocol.session.ProducerCredit;

/**
 * Stores the messages that a client sends, and grants it the credit that the broker's limits allow. Without a target address, each
 * message names its destination.
 */
@NullMarked
final class ProducerLink extends InboundLink {
    private @Nullable Address address;
    private @Nullable DestinationKind askedKind;
    private @Nullable ProducerCredit credit;
    private @Nullable IncomingTransfer current;

    ProducerLink(AmqpSession parent, Attach remote) {
        super(parent, remote, ProducerCredit.MAX_MESSAGES);
    }

    @Override
    void attach() {
        Target target = remote.getTarget() instanceof Target given ? given : new Target();
        askedKind = Capabilities.kindOf(target.getCapabilities());
        if (target.isDynamic()) {
            createTemporary(
                    target.getCapabilities(), target.getDynamicNodeProperties(), created -> accept(target, created));
        } else if (target.getAddress() == null || target.getAddress().isEmpty()) {
            accept(target, null);
        } else if (target.getAddress().equals("$management")) {
            throw Errors.unsupported("AMQP management");
        } else {
            NodeName node = Addresses.parse(target.getAddress()).or(askedKind);
            askedKind = node.kind();
            resolve(node, AddressResolver.Use.SEND, to -> session.open(to, attachStep(opened -> accept(target, to))));
        }
    }

    private void accept(Target asked, @Nullable Address to) {
        address = to;
        Target target = Termini.target(asked, to);
        credit = session.producerCredit(to, this::replenish);
        credit.allowSingleMessages();
        credit.start(() -> accept(target, session.announcedMessageBytes()));
    }

    @Override
    int creditLimit() {
        return credit == null ? 0 : credit.available();
    }

    @Override
    void transfer(IncomingDelivery delivery, ByteBuffer payload) {
        // Qpid JMS reports a rejection, whereas a detach would close its producer for good
        if (delivery.sizeBytes() > session.maxMessageBytes() && !context.isQpidJms()) {
            refuseOversized(delivery);
            return;
        }
        IncomingTransfer transfer = current != null ? current : new IncomingTransfer(context, requireNonNull(credit));
        current = delivery.isPartial() ? transfer : null;
        transfer.feed(delivery, payload);
        if (!delivery.isPartial()) transfer.send(address, askedKind, answer -> answered(delivery, answer));
    }

    private void refuseOversized(IncomingDelivery delivery) {
        var why = new Answer.Refused(
                ErrorCode.MESSAGE_TOO_LARGE,
                "the message exceeds limits.maxMessage (" + session.maxMessageBytes()
                        + " bytes); send a smaller one or raise the limit");
        context.connection().endpoint().tallies().refused(why.code());
        context.transactions().fail(delivery.transactionId(), why.why());
        reject(delivery, Errors.condition(why));
        fail(why);
    }

    private void answered(IncomingDelivery delivery, Answer answer) {
        if (!(answer instanceof Answer.Refused refused)) settle(delivery, Accepted.getInstance());
        else if (refused.code() == ErrorCode.TRANSACTION_UNKNOWN) fail(refused);
        else reject(delivery, Errors.condition(refused));
    }

    @Override
    void releaseBuffers() {
        if (current != null) current.abort();
        current = null;
    }

    @Override
    void afterOutcomes(Runnable task) {
        if (credit == null) task.run();
        else credit.afterOutcomes(task);
    }

    @Override
    void stopWithholding() {
        if (credit != null) credit.stopWithholding();
    }

    @Override
    void release() {
        if (credit != null) credit.close();
        if (address != null) session.release(address);
    }
}
