package org.larchmq.jms.internal.receive;

import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.jms.internal.link.Binding;
import org.larchmq.message.BranchId;
import org.larchmq.message.ByteWriter;
import org.larchmq.wire.ClaimGroupsFrame;
import org.larchmq.wire.FrameType;

/**
 * Lets a consumer continue the message groups that its session's transaction has received through other consumers, or
 * during earlier work for the same XA branch. The consumer inherits the seen keys, so that a rollback also returns the
 * messages that it has prefetched for these groups.
 */
@NullMarked
public final class GroupClaimer {
    private final InboxState state;
    private final Redelivery redelivery;
    private volatile @Nullable BranchId continuedBranch;

    public GroupClaimer(SessionInbox inbox, Redelivery redelivery) {
        this.state = inbox.state();
        this.redelivery = redelivery;
    }

    /** Sets the branch that the session has joined or resumed; null when that work ends. */
    public void continueBranch(@Nullable BranchId branch) {
        continuedBranch = branch;
    }

    /** Claims the groups if the consumer has nothing buffered. Call before the application waits for a message. */
    public void claimFor(ConsumerInbox consumer) throws JMSException {
        if (state.acknowledger().isAutomatic()) return;
        BranchId branch = continuedBranch;
        List<ConsumerInbox> siblings;
        state.lock().lock();
        try {
            if (consumer.hasMessages()) return;
            siblings = siblingsOf(consumer);
        } finally {
            state.lock().unlock();
        }
        if (siblings.isEmpty() && branch == null) return;
        Binding.Route route = state.binding().route();
        if (!route.isAttached() || !route.transport().supports(5)) return;
        redelivery.returnFollowers(route, out -> encodeClaim(consumer, siblings, branch, out));
    }

    private List<ConsumerInbox> siblingsOf(ConsumerInbox consumer) {
        List<ConsumerInbox> siblings = new ArrayList<>(0);
        for (ConsumerInbox other : state.consumers()) {
            if (other == consumer || other.isLent() || other.keys().isEmpty()) continue;
            if (other.destination().equals(consumer.destination())) siblings.add(other);
        }
        return siblings;
    }

    private void encodeClaim(
            ConsumerInbox consumer, List<ConsumerInbox> siblings, @Nullable BranchId branch, ByteWriter out) {
        state.lock().lock();
        try {
            for (ConsumerInbox sibling : siblings) {
                consumer.keys().addAll(sibling.keys());
                if (sibling.isClosed()) continue;
                int mark = FrameType.SEEN.begin(out); // groups that are only prefetched stay with the sibling
                out.putInt(sibling.id()).putLong(sibling.lastSeen());
                FrameType.end(out, mark);
            }
            if (branch != null) consumer.keys().addUnknown();
        } finally {
            state.lock().unlock();
        }
        new ClaimGroupsFrame(
                        consumer.id(), siblings.stream().map(ConsumerInbox::id).toList(), branch)
                .encode(out);
    }
}
