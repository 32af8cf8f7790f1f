package org.larchmq.jms.internal.send;

import jakarta.jms.JMSException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;
import org.larchmq.jms.internal.link.SendTarget;
import org.larchmq.message.MessageRef;
import org.larchmq.routing.MessageSlots;

/** A snapshot of an asynchronous send that is unconfirmed, or that was refused with STALE_ROUTE and must be rerouted. */
@NullMarked
public final class OutstandingSend {
    private final Unanswered owner;
    private final Unanswered.Sent sent;
    private final boolean isStale;

    OutstandingSend(Unanswered owner, Unanswered.Sent sent, boolean isStale) {
        this.owner = owner;
        this.sent = sent;
        this.isStale = isStale;
    }

    public SendTarget target() {
        return sent.destination();
    }

    /** Its position among the session's sends. Rerouting keeps it. */
    public long order() {
        return sent.order();
    }

    /** The slot of its JMSXGroupID or deduplication id; see {@link MessageSlots}. */
    public int keySlot() {
        ByteBuffer message = ByteBuffer.wrap(sent.bytes());
        return new MessageSlots().ignoringQueueNumber(new MessageRef(message, 0, message.limit()));
    }

    /** Whether the shard has refused it, so that it is certainly not stored. */
    public boolean isStale() {
        return isStale;
    }

    public long staleSinceNanos() {
        return sent.staleSinceNanos();
    }

    /** Sends a stale message through another sender, or the same one, under a new message id. */
    public void reroute(MessageSender via, SendTarget target) throws JMSException {
        via.adopt(sent, target);
        owner.remove(sent);
    }

    /** Completes the send with an exception. */
    public void fail(JMSException why) {
        owner.giveUp(sent, owner.last(sent).on(), why);
    }
}
