package org.larchmq.protocol.amqp;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.Answer;

/**
 * Lets a link's transaction collect several messages of one group. When it has accepted or rejected one, the link gets the next:
 * a <em>follower</em>.
 *
 * <p>A follower that the client has only prefetched at a rollback cannot be recalled. It is requeued all the same, and a transaction
 * that accepts it cannot commit. That must be rare, and must not repeat with each failed commit. Followers therefore fill a transaction
 * only to the size of the link's previous one. A transaction that then stays open evidently wants more, and gets it.
 */
@NullMarked
final class GroupBatches {
    private static final long MIN_WAIT_MILLIS = 250;
    private static final int MAX_INTERRUPTED = 100_000;

    /** A group of which a transaction has consumed a message. */
    private static final class Group {
        /** The consumed deliveries in order, and then possibly a follower without an outcome. */
        final ArrayDeque<Settlement> deliveries = new ArrayDeque<>(2);

        /** Whether the broker may send a follower. */
        boolean isContinued;

        boolean isProcessed() {
            return !deliveries.isEmpty() && deliveries.getLast().isConsumedInOpenTransaction();
        }
    }

    /** The link's share of a transaction. */
    private static final class Batch {
        final AmqpTransaction transaction;
        int size;
        /** The size from which it may exceed the previous one; 0 while it may not. */
        int unlimitedFrom;

        boolean hasExtraFollower;
        boolean overtakes;

        Batch(AmqpTransaction transaction) {
            this.transaction = transaction;
        }
    }

    private final ConsumerLink link;
    private final Map<Integer, Group> groups = new HashMap<>(0);
    /** The groups that may be due to be continued. */
    private final Set<Group> waiting = new LinkedHashSet<>(0);
    /** The groups that were continued at a rollback. Their next message may be a follower that was on its way. */
    private final Set<Integer> interrupted = new LinkedHashSet<>(0);

    private @Nullable Batch batch;
    private int expectedSize = 1;
    /** The link's deliveries without an outcome. */
    private int undecided;

    private long waitMillis = MIN_WAIT_MILLIS;
    private long activeAtNanos;
    private boolean isWatching;

    GroupBatches(ConsumerLink link) {
        this.link = link;
    }

    boolean isIdle() {
        return groups.isEmpty() && interrupted.isEmpty();
    }

    // ---- deliveries

    /** Whether the next message of a group must go back. The broker then sends it again only in its turn, or when asked to. */
    boolean postpones(int hash) {
        if (interrupted.remove(hash)) return true;
        Group group = groups.get(hash);
        if (group == null || !group.isContinued || (group.isProcessed() && hasRoom())) return false;
        group.isContinued = false;
        waiting.add(group);
        return true;
    }

    void sent(Settlement delivery) {
        undecided++;
        Group group = groups.get(delivery.group());
        if (group == null || !group.isContinued) return;
        group.isContinued = false;
        group.deliveries.add(delivery);
        if (batch != null && batch.unlimitedFrom > 0) batch.hasExtraFollower = true;
    }

    /** Returns the unfinished delivery that a follower without an outcome follows, if there is one. */
    @Nullable
    Settlement predecessorOf(Settlement follower) {
        Group group = groups.get(follower.group());
        if (group == null || group.deliveries.size() < 2) return null;
        Iterator<Settlement> latestFirst = group.deliveries.descendingIterator();
        return follower.equals(latestFirst.next()) ? latestFirst.next() : null;
    }

    void countUndecided(int more) {
        undecided += more;
    }

    // ---- outcomes; call advance() after them

    /** @param overtakes whether the delivery is a follower that was taken back, which makes the commit fail */
    void enlisted(AmqpTransaction transaction, boolean overtakes) {
        Batch current = batch;
        if (current == null || !current.transaction.equals(transaction)) {
            Batch begun = new Batch(transaction);
            transaction.onCompletion(isCommitted -> ended(begun, isCommitted));
            batch = current = begun;
        }
        current.size++;
        current.overtakes |= overtakes;
    }

    private void ended(Batch ended, boolean isCommitted) {
        // a rollback may have cut the batch short
        expectedSize = isCommitted || ended.overtakes ? ended.size : Math.max(expectedSize, ended.size);
        // if it has not taken the extra follower, the client was only slow
        if (ended.hasExtraFollower) waitMillis = ended.size == ended.unlimitedFrom ? 2 * waitMillis : MIN_WAIT_MILLIS;
        if (ended.equals(batch)) batch = null;
    }

    void consumed(Settlement delivery) {
        if (delivery.group() == 0) return;
        Group group = groups.computeIfAbsent(delivery.group(), absent -> new Group());
        if (!delivery.equals(group.deliveries.peekLast())) group.deliveries.add(delivery);
        waiting.add(group);
    }

    /** The broker has a delivery's final outcome. */
    void finished(Settlement delivery) {
        Group group = groups.get(delivery.group());
        if (group == null || !group.deliveries.remove(delivery)) return;
        if (group.deliveries.isEmpty()) forget(delivery.group(), group);
        else waiting.add(group);
    }

    /** Takes back the followers of a delivery. */
    void rolledBack(Settlement delivery) {
        Group group = groups.get(delivery.group());
        if (group == null || !group.deliveries.contains(delivery)) return;
        while (!delivery.equals(group.deliveries.getLast()))
            group.deliveries.removeLast().takeBack();
        if (group.isContinued) interrupted.add(delivery.group());
        if (interrupted.size() > MAX_INTERRUPTED)
            interrupted.remove(interrupted.iterator().next());
        group.isContinued = false;
        boolean isFollowerAgain = delivery.delivery().isHeld() && group.deliveries.size() > 1;
        if (!isFollowerAgain) finished(delivery);
    }

    private void forget(int hash, Group group) {
        groups.remove(hash, group);
        waiting.remove(group);
    }

    // ---- asking for followers

    /** Continues the groups that may go on, after the client has given an outcome or credit. */
    void advance() {
        if (groups.isEmpty() || link.isEnded()) return;
        activeAtNanos = System.nanoTime();
        if (!isWatching) watch(waitMillis);
        if (!hasRoom()) return;
        List<Group> due = List.copyOf(waiting);
        waiting.clear();
        for (Group group : due) {
            if (!group.isContinued) askForFollower(group);
        }
    }

    private boolean hasRoom() {
        return batch != null
                && batch.transaction.isOpen()
                && (batch.unlimitedFrom > 0 || batch.size + undecided < expectedSize);
    }

    private void askForFollower(Group group) {
        if (!group.isProcessed()) return;
        Settlement last = group.deliveries.getLast();
        group.isContinued = true;
        interrupted.remove(last.group());
        last.delivery().continueGroup(group.deliveries.size(), answer -> {
            if (answer == Answer.Fact.UNORDERED) forget(last.group(), group);
        });
    }

    private void watch(long delayMillis) {
        isWatching = true;
        link.context.connection().schedule(this::checkForStall, delayMillis);
    }

    /** Also asks again for followers that were requeued on their way, because the link had no credit. */
    private void checkForStall() {
        isWatching = false;
        if (link.isEnded() || batch == null || !batch.transaction.isOpen() || undecided > 0) return;
        long leftMillis = waitMillis - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - activeAtNanos);
        if (leftMillis > 0) {
            watch(leftMillis);
            return;
        }
        if (batch.unlimitedFrom == 0 && batch.size >= expectedSize) batch.unlimitedFrom = batch.size;
        waiting.clear();
        groups.values().forEach(this::askForFollower);
    }
}
