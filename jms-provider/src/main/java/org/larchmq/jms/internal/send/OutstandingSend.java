package org.larchmq.jms.internal.send;

import jakarta.jms.JMSException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.NullMarked;
import org.larchmq.jms.internal.link.SendTarget;
import org.larchmq.message.DeduplicationId;
import org.larchmq.message.GroupId;
import org.larchmq.message.MessageRef;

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

    /** The hash of its JMSXGroupID, or else of its deduplication id; 0 for neither. */
    public int keyHash() {
        ByteBuffer message = ByteBuffer.wrap(sent.bytes());
        int group = new GroupId().hash(message, 0);
        if (group != 0) return group;
        byte[] id = new DeduplicationId().read(new MessageRef(message, 0, message.limit()));
        return id == null ? 0 : GroupId.hash(new String(id, StandardCharsets.UTF_8));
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
