package org.larchmq.jms.internal.receive;

import java.util.IdentityHashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.message.BranchId;

/**
 * What a session has passed to the XA branch that it began last, kept so that it can be reclaimed after a rollback. Guarded by the
 * inbox's lock.
 */
@NullMarked
final class BranchDeliveries {
    private final Map<ConsumerInbox, SeenMessages> byConsumer = new IdentityHashMap<>(2);
    private @Nullable BranchId branch;
    private boolean isNew;
    private int epoch;

    /** @param continued the branch if the work resumes or joins it; null for a new one */
    void workBegins(@Nullable BranchId continued, int currentEpoch) {
        if (continued != null && continued.equals(branch)) return;
        forget();
        isNew = continued == null; // otherwise its earlier messages are unknown
        epoch = currentEpoch;
    }

    /** Takes over what the consumers have delivered during the work. */
    void workAccepted(BranchId by, Iterable<ConsumerInbox> consumers) {
        if (isNew) branch = by;
        isNew = false;
        if (!by.equals(branch)) return;
        for (ConsumerInbox consumer : consumers) {
            if (!consumer.seen().isEmpty())
                byConsumer
                        .computeIfAbsent(consumer, ConsumerInbox::newSeenMessages)
                        .addAll(consumer.seen());
        }
    }

    /** Returns all that the session has passed to a branch, and forgets it; null if that is not known. */
    @Nullable
    Map<ConsumerInbox, SeenMessages> take(BranchId of, int currentEpoch) {
        if (!of.equals(branch)) return null;
        // delivery sequences start again on each transport
        Map<ConsumerInbox, SeenMessages> taken = epoch == currentEpoch ? new IdentityHashMap<>(byConsumer) : null;
        forget();
        return taken;
    }

    private void forget() {
        byConsumer.clear();
        branch = null;
    }
}
