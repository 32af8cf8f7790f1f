package org.larchmq.protocol.amqp;

import org.apache.qpid.protonj2.types.transport.Flow;
import org.jspecify.annotations.NullMarked;

/** The flow state of a link on which the broker sends (specification 2.6.7). Delivery counts wrap at 32 bits. */
@NullMarked
final class SenderCredit {
    private int deliveryCount;
    private long credit;
    private boolean drain;

    /** Deliveries that the receiver has not counted yet have used some of the credit that it grants. */
    void update(Flow flow) {
        int inFlight = Math.max(0, deliveryCount - (int) flow.getDeliveryCount());
        if (flow.hasLinkCredit()) credit = Math.max(0, flow.getLinkCredit() - inFlight);
        drain = flow.getDrain();
    }

    long remaining() {
        return credit;
    }

    boolean isDraining() {
        return drain && credit > 0;
    }

    /** Unlike {@link #isDraining}, this lasts until the receiver's next flow. */
    boolean isDrainRequested() {
        return drain;
    }

    void use(long amount) {
        deliveryCount += (int) amount;
        credit -= amount;
    }

    Flow toFlow() {
        return new Flow()
                .setDeliveryCount(Integer.toUnsignedLong(deliveryCount))
                .setLinkCredit(credit)
                .setDrain(drain);
    }
}
