package org.larchmq.jms.internal.receive;

import java.util.ArrayDeque;
import java.util.IdentityHashMap;
import java.util.List;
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
    private static final int MAX_DISPLACED = 64;

    private final Map<ConsumerInbox, SeenMessages> byConsumer = new IdentityHashMap<>(2);

    /** The latest earlier branches that got messages from the session. Those of a still older one may follow the prefetch. */
    private final ArrayDeque<BranchId> displaced = new ArrayDeque<>();

    private @Nullable BranchId branch;
    private boolean isNew;
    private int epoch;

    /** @param continued the branch if the work resumes or joins it; null for a new one */
    void workBegins(@Nullable BranchId continued, int currentEpoch) {
        if (continued != null && continued.equals(branch)) return;
        if (branch != null && !byConsumer.isEmpty()) displace(branch);
        byConsumer.clear();
        branch = null;
        isNew = continued == null || !displaced.contains(continued); // otherwise its earlier messages are unknown
        epoch = currentEpoch;
    }

    private void displace(BranchId earlier) {
        if (displaced.size() == MAX_DISPLACED) displaced.removeFirst();
        displaced.addLast(earlier);
    }

    /** Notes that the work has added nothing to its branch. */
    void workRefused(BranchId by) {
        workAccepted(by, List.of());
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
        byConsumer.clear();
        return taken;
    }
}
