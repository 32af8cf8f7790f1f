package org.larchmq.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.deadletter.Failure;
import org.larchmq.broker.journal.AckList;
import org.larchmq.broker.journal.BranchEntry;
import org.larchmq.broker.journal.Detour;
import org.larchmq.broker.journal.Entry;
import org.larchmq.broker.journal.ForwardEntry;
import org.larchmq.broker.journal.LargeBody;
import org.larchmq.broker.journal.MessageEntry;
import org.larchmq.broker.journal.OffsetRanges;
import org.larchmq.broker.journal.SettlementEntry;
import org.larchmq.broker.journal.ShardEntry;
import org.larchmq.broker.journal.TopologyEntry;
import org.larchmq.broker.journal.TopologyEntry.Terms;
import org.larchmq.broker.upkeep.RecoveredStore;
import org.larchmq.message.ByteReader;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.GroupId;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.MessageRef;
import org.larchmq.message.ProtocolException;
import org.larchmq.message.Trail;
import org.larchmq.message.Values;
import org.larchmq.upgrade.Format1State.Acknowledgement;
import org.larchmq.upgrade.Format1State.Branch;
import org.larchmq.upgrade.Format1State.Destination;
import org.larchmq.upgrade.Format1State.Outcome;
import org.larchmq.upgrade.Format1State.Subscription;
import org.larchmq.upgrade.Format1State.Unpublished;

/** Appends the pending contents of a format 1 store to an empty store. Ids are kept; queue offsets restart at 0. */
@NullMarked
final class StoreWriter {
    private static final int WRITE_BYTES = 256 << 10;
    private static final byte[] GROUP_ID = GroupId.PROPERTY.getBytes(UTF_8);

    private final Format1State state;
    private final Format1Log source;
    private final RecoveredStore target;
    /** The new acknowledgements of each branch, by transaction id. */
    private final Map<Long, AckList> acknowledged = new HashMap<>();
    /** The same lists, by the old position of each message that the branch has consumed. */
    private final Map<Position, AckList> consumedByBranch = new HashMap<>();

    private long messages;
    private long missingMessages;

    private record Position(int subscriptionId, int priority, long queueOffset) {}

    StoreWriter(Format1State state, Format1Log source, RecoveredStore target) {
        this.state = state;
        this.source = source;
        this.target = target;
    }

    UpgradeReport write() {
        for (Destination destination : state.destinations.values()) {
            append(new TopologyEntry.DestinationCreated(destination.id(), destination.kind(), destination.name()));
        }
        writeSubscriptionsAndUnpublished();
        state.branches.forEach(this::indexConsumed);
        Map<Integer, List<Subscription>> subscriptions =
                state.subscriptions.values().stream().collect(Collectors.groupingBy(Subscription::destinationId));
        for (Destination destination : state.destinations.values()) {
            for (int priority : destination.queues().keySet()) {
                writeQueue(destination.id(), priority, subscriptions.getOrDefault(destination.id(), List.of()));
            }
        }
        state.branches.forEach(this::writeBranch);
        append(new ShardEntry.CleanlyStopped());
        target.log().write();
        target.log().force();
        return new UpgradeReport(
                state.destinations.size(),
                target.state().durableSubscriptions(),
                messages,
                state.branches.size(),
                missingMessages);
    }

    /** Keeps their order in the log: a delayed message goes only to subscriptions that existed when it was sent. */
    private void writeSubscriptionsAndUnpublished() {
        Map<Long, Runnable> byOffset = new TreeMap<>();
        for (Subscription subscription : state.subscriptions.values()) {
            Terms terms = subscription.terms();
            if (terms == null) continue;
            var created = new TopologyEntry.SubscriptionCreated(subscription.id(), subscription.destinationId(), terms);
            byOffset.put(subscription.beganAt(), () -> append(created));
        }
        state.delayed.forEach((offset, message) -> byOffset.put(offset, () -> writeUnpublished(message, 0)));
        state.branches.forEach((transactionId, branch) -> {
            for (Unpublished message : branch.staged()) {
                byOffset.put(message.physicalOffset(), () -> writeUnpublished(message, transactionId));
            }
        });
        byOffset.values().forEach(Runnable::run);
    }

    private void writeUnpublished(Unpublished message, long transactionId) {
        Format1Message stored = copy(message.physicalOffset());
        if (stored == null) return;
        long queueOffset = message.isDelayed() ? MessageEntry.DELAYED : MessageEntry.IN_TRANSACTION;
        store(stored, transactionId, queueOffset, message.isVolatile());
    }

    private void writeQueue(int destinationId, int priority, List<Subscription> subscriptions) {
        Format1Queue queue = state.queue(destinationId, priority);
        for (long old = nextPending(subscriptions, priority, 0);
                old < queue.endOffset();
                old = nextPending(subscriptions, priority, old + 1)) {
            Format1Message stored = queue.isDiscarded(old) ? null : copy(queue.physicalOffset(old));
            if (stored == null) continue;
            long queueOffset = target.state().nextQueueOffset(destinationId, priority);
            if (stored.destinationId() == destinationId) store(stored, 0, queueOffset, queue.isVolatile(old));
            else storeDeadLetter(stored, destinationId, queueOffset, queue.deadLetter(old));

            boolean wasDelayed = MessageLayout.deliveryTimeMillis(stored.content(), 0) != 0;
            for (Subscription subscription : subscriptions) {
                boolean predatesSubscription = wasDelayed && queue.physicalOffset(old) < subscription.beganAt();
                if (predatesSubscription || subscription.cursor(priority).nextPending(old) != old) {
                    append(new SettlementEntry.Settled(subscription.id(), priority, OffsetRanges.of(queueOffset)));
                } else {
                    writeDeliveryState(new Position(subscription.id(), priority, old), queueOffset);
                }
            }
        }
    }

    private static long nextPending(List<Subscription> subscriptions, int priority, long from) {
        long next = Long.MAX_VALUE;
        for (Subscription subscription : subscriptions)
            next = Math.min(next, subscription.cursor(priority).nextPending(from));
        return next;
    }

    private void writeDeliveryState(Position old, long queueOffset) {
        Format1Cursor cursor = state.cursor(old.subscriptionId(), old.priority());
        OffsetRanges offsets = OffsetRanges.of(queueOffset);
        if (cursor.mayHaveBeenDelivered(old.queueOffset())) {
            append(new SettlementEntry.Returned(old.subscriptionId(), old.priority(), offsets, false));
        }
        for (int left = cursor.attempts(old.queueOffset()); left > 0; left--) {
            append(new SettlementEntry.Returned(old.subscriptionId(), old.priority(), offsets, true));
        }
        AckList ofBranch = consumedByBranch.get(old);
        if (ofBranch != null) ofBranch.of(old.subscriptionId(), old.priority()).add(queueOffset);
    }

    private void indexConsumed(long transactionId, Branch branch) {
        AckList list = new AckList();
        acknowledged.put(transactionId, list);
        for (Acknowledgement part : branch.acknowledged()) {
            part.queueOffsets()
                    .forEach(offset ->
                            consumedByBranch.put(new Position(part.subscriptionId(), part.priority(), offset), list));
        }
    }

    private void writeBranch(long transactionId, Branch branch) {
        append(new BranchEntry.BranchPrepared(
                transactionId, branch.id(), branch.user(), branch.preparedAtMillis(), acknowledged.get(transactionId)));
        if (branch.outcome() == Outcome.HEURISTIC_COMMIT) {
            append(new BranchEntry.BranchCommitted(transactionId, true, List.of()));
        } else if (branch.outcome() == Outcome.HEURISTIC_ROLLBACK) {
            append(new BranchEntry.BranchRolledBack(transactionId, true));
        }
    }

    private void store(Format1Message message, long transactionId, long queueOffset, boolean isVolatile) {
        append(new MessageEntry.MessageStored()
                .set(
                        message.destinationId(),
                        transactionId,
                        queueOffset,
                        isVolatile,
                        message.publisher(),
                        reference(message)));
    }

    private void storeDeadLetter(
            Format1Message message, int holderId, long queueOffset, Format1Queue.DeadLetter details) {
        Destination origin = state.destinations.get(message.destinationId());
        Subscription subscription = state.subscriptions.get(details.subscriptionId());
        Terms terms = subscription == null ? null : subscription.terms();
        Trail trail = new Trail(
                origin == null ? DestinationKind.QUEUE : origin.kind(),
                origin == null ? "(deleted)" : origin.name(),
                terms == null ? "" : terms.name(),
                Failure.SPENT,
                "",
                details.attempts(),
                details.atMillis(),
                "",
                0);
        // the ids of deleted objects must not be stored, since the new store may assign them again
        int subscriptionId = subscription == null ? 0 : subscription.id();
        Detour detour = new Detour(subscriptionId, Detour.IN_MEMORY, subscriptionId, trail);
        append(new ForwardEntry.MessageForwarded(
                origin == null ? holderId : origin.id(), holderId, 0, queueOffset, detour, reference(message)));
    }

    /** Reads a message, updates its flags and appends the parts of its body. Returns null if the log lacks any of it. */
    private @Nullable Format1Message copy(long physicalOffset) {
        Format1Log.Entry entry = source.read(physicalOffset);
        if (entry != null && entry.type() > 0) {
            ByteBuffer payload = ByteBuffer.allocate(entry.payload().remaining())
                    .put(entry.payload())
                    .flip();
            Format1Message message = Format1Message.decode(payload);
            ByteBuffer content = message.content();
            int flags = content.get(MessageLayout.FLAGS) & ~MessageLayout.FLAG_TRACKED;
            content.put(MessageLayout.FLAGS, (byte) (hasGroup(content) ? flags | MessageLayout.FLAG_KEYED : flags));
            if (!MessageLayout.isLarge(content, 0) || copyParts(content)) {
                messages++;
                return message;
            }
        }
        missingMessages++;
        return null;
    }

    private boolean copyParts(ByteBuffer message) {
        for (int i = 0; i < LargeBody.parts(message, 0); i++) {
            Format1Log.Entry part = source.read(LargeBody.physicalOffset(message, 0, i));
            if (part == null || part.type() <= 0) return false;
            LargeBody.movePart(
                    message,
                    0,
                    i,
                    append(new MessageEntry.LargePart(
                            part.payload(), 0, part.payload().limit())));
        }
        return true;
    }

    private static boolean hasGroup(ByteBuffer message) {
        try {
            return Values.findProperty(message, 0, GROUP_ID, new ByteReader());
        } catch (ProtocolException malformedProperties) {
            return false; // the consumer reports them
        }
    }

    private static MessageRef reference(Format1Message message) {
        return new MessageRef(message.content(), 0, message.content().limit());
    }

    private long append(Entry entry) {
        long physicalOffset = target.journal().appendAccepted(entry);
        if (target.log().endOffset() - target.log().writtenOffset() >= WRITE_BYTES)
            target.log().write();
        return physicalOffset;
    }
}
