package org.larchmq.broker.redelivery;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.larchmq.broker.delivery.Consumer;
import org.larchmq.broker.delivery.Feed;
import org.larchmq.broker.delivery.Feeds;
import org.larchmq.broker.delivery.Settling;
import org.larchmq.broker.journal.AckList;
import org.larchmq.broker.journal.Journal;
import org.larchmq.broker.journal.OffsetRanges;
import org.larchmq.broker.journal.TransactionEntry.TransactionCommitted;
import org.larchmq.broker.order.Place;
import org.larchmq.broker.session.TraceEvent;
import org.larchmq.broker.state.ShardState;
import org.larchmq.broker.state.Subscription;
import org.larchmq.broker.trace.Tracer;

/**
 * What a branch of a distributed transaction has acknowledged: no consumer holds it any more, and nobody else gets it
 * until the branch ends. Shard thread only.
 */
public final class BranchHoldings {
    private final ShardState state;
    private final Journal journal;
    private final Feeds feeds;
    private final Tracer tracer;
    private final BranchKeys branchKeys;
    private final Redeliveries redeliveries;
    private final AckList logged = new AckList();
    private final List<Settling.Received> soft = new ArrayList<>(0);
    /** What each consumer has received last. */
    private final Map<Consumer.Identity, Settling.Received> last = new LinkedHashMap<>(2);

    /** Made at a stop, which asks about every message in memory; null before. */
    private Set<Settling.Received> softIndex;

    private GivingBack givingBack;
    private int softGivenBack;
    private boolean isExcused;
    /** Whether a consumer that works for the branch may get more messages of its groups. */
    private boolean areGroupsResumed;

    public BranchHoldings(
            ShardState state,
            Journal journal,
            Feeds feeds,
            Tracer tracer,
            BranchKeys branchKeys,
            Redeliveries redeliveries) {
        this.state = state;
        this.journal = journal;
        this.feeds = feeds;
        this.tracer = tracer;
        this.branchKeys = branchKeys;
        this.redeliveries = redeliveries;
    }

    /** The consumers let go of what was collected, and the branch holds it. */
    public void takeOver(Settling acknowledged) {
        takeOverKeepingLeases(acknowledged);
        closeKeys(acknowledged.logged(), acknowledged.soft());
        closeResumedGroups();
    }

    /** Like {@link #takeOver}, but the consumers keep their message groups, as they do during a local transaction. */
    public void takeOverKeepingLeases(Settling acknowledged) {
        logged.addAll(acknowledged.logged());
        soft.addAll(acknowledged.soft());
        softIndex = null;
        acknowledged.addLastOfEach(last);
        if (!last.isEmpty()) branchKeys.addUnlogged(this);
        acknowledged.releaseHolders(false);
    }

    /** Stops the delivery of its message groups until the branch ends. */
    public void closeGroups() {
        closeKeys(logged, soft);
    }

    /** Returns the places of its messages in a subscription. Their groups are closed again when the next work ends. */
    long[] resumeGroups(Subscription subscription) {
        areGroupsResumed = true;
        LongStream.Builder places = LongStream.builder();
        for (AckList.Part part : logged.parts()) {
            if (part.subscriptionId() != subscription.id()) continue;
            OffsetRanges ranges = part.queueOffsets();
            for (int i = 0; i < ranges.size(); i++) {
                long end = ranges.from(i) + ranges.count(i);
                for (long offset = ranges.from(i); offset < end; offset++)
                    places.add(Place.of(part.priority(), offset, false));
            }
        }
        for (Settling.Received message : soft) {
            if (message.subscription() == subscription)
                places.add(Place.of(message.priority(), message.queueOffset(), message.inMemory()));
        }
        return places.build().toArray();
    }

    private void closeResumedGroups() {
        if (areGroupsResumed) closeKeys(logged, soft);
        areGroupsResumed = false;
    }

    /** Until the branch ends, nobody gets more of the keys that it holds: not even its consumer, for other work. */
    private void closeKeys(AckList ofLog, List<Settling.Received> others) {
        branchKeys.closed(ofLog);
        for (Settling.Received message : others) {
            feedOf(message).heldKeys().close(message.priority(), message.queueOffset(), message.inMemory());
        }
    }

    public boolean isEmpty() {
        return logged.isEmpty() && soft.isEmpty();
    }

    public boolean isFrom(Subscription subscription) {
        return last.values().stream().anyMatch(message -> message.subscription() == subscription);
    }

    /** The branch is prepared: the log names what it holds, except {@link #hasSoft}. */
    public void prepared() {
        closeResumedGroups();
        if (!hasSoft()) branchKeys.removeUnlogged(this);
    }

    /** Whether it holds something that the entry of a prepare does not name. */
    public boolean hasSoft() {
        return !soft.isEmpty();
    }

    /** Whether it holds this message, which is in memory only. */
    public boolean holdsInMemory(Subscription subscription, int priority, long queueOffset) {
        if (softIndex == null) softIndex = new HashSet<>(soft);
        return softIndex.contains(new Settling.Received(subscription, priority, queueOffset, true));
    }

    /** What survives: for the entry of a prepare. Not to be changed. */
    public AckList logged() {
        return logged;
    }

    /** Commits a branch that was not prepared. */
    public void commit(long transactionId) {
        journal.appendAccepted(new TransactionCommitted(transactionId, state.placesOf(transactionId), logged));
        branchKeys.settled(logged);
        settleSoft();
    }

    private Feed feedOf(Settling.Received message) {
        return feeds.feed(message.subscription());
    }

    /** The branch is committed: what does not survive is settled too. */
    public void settleSoft() {
        for (Settling.Received message : soft) {
            tracer.record(TraceEvent.Type.ACKNOWLEDGED, message.waiting(), "XA commit");
            if (message.inMemory()) {
                state.settleInMemory(message.subscription(), message.priority(), message.queueOffset());
            } else {
                state.settleSoft(message.subscription(), message.priority(), message.queueOffset());
            }
            feedOf(message).heldKeys().settled(message.priority(), message.queueOffset(), message.inMemory());
            feedOf(message).policies().committedByBranch(message.waiting().place());
        }
        branchKeys.removeUnlogged(this);
    }

    /**
     * The branch was not prepared and its work has failed: each message counts an attempt, as in a local transaction. Can be called
     * again as {@link #giveBackLost}.
     */
    public void giveBackFailed() {
        closeResumedGroups();
        if (givingBack == null) {
            announceFailed();
            givingBack = new GivingBack(
                    state, journal, redeliveries, logged, isExcused ? GivingBack.How.EXCUSED : GivingBack.How.COUNTED);
        }
        givingBack.run();
        giveBackSoft();
    }

    /**
     * The branch was not prepared and is taken from its application, or lost with a connection: everything goes back, as if its consumers
     * still held it. The last message of each of them counts as an attempt, the others are only flagged ({@link
     * Redeliveries#giveBackAll}). When the log has no room this throws, and goes on where it was when it is called again.
     */
    public void giveBackLost() {
        closeResumedGroups();
        if (givingBack == null) {
            givingBack = new GivingBack(state, journal, redeliveries, loggedButTheLast(), GivingBack.How.FLAGGED);
            soft.removeAll(new HashSet<>(last.values()));
        }
        givingBack.run();
        for (; softGivenBack < soft.size(); softGivenBack++) {
            Settling.Received message = soft.get(softGivenBack);
            redeliveries.maybeSeen(
                    message.subscription(), message.priority(), message.queueOffset(), message.inMemory());
        }
        while (!last.isEmpty()) {
            Map.Entry<Consumer.Identity, Settling.Received> next =
                    last.entrySet().iterator().next();
            Settling.Received message = next.getValue();
            redeliveries.attemptFailed(message.waiting(), Redeliveries.Attempt.OF_A_LOST_BRANCH);
            last.remove(next.getKey());
        }
        branchKeys.removeUnlogged(this);
    }

    /** Its rollback uses up no attempt, because the broker has refused a send of the transaction. */
    public void excuse() {
        isExcused = true;
    }

    /** Tells the circuit breakers that all its messages are about to fail together. */
    public void announceFailed() {
        redeliveries.announceFailed(logged.parts(), soft);
    }

    private AckList loggedButTheLast() {
        record PartId(int subscriptionId, int priority) {}
        Map<PartId, TreeSet<Long>> lastOffsets = new HashMap<>();
        for (Settling.Received message : last.values()) {
            if (message.inMemory()) continue;
            PartId id = new PartId(message.subscription().id(), message.priority());
            lastOffsets.computeIfAbsent(id, absent -> new TreeSet<>()).add(message.queueOffset());
        }
        AckList others = new AckList();
        for (AckList.Part part : logged.parts()) {
            PartId id = new PartId(part.subscriptionId(), part.priority());
            TreeSet<Long> without = lastOffsets.getOrDefault(id, new TreeSet<>());
            OffsetRanges ranges = part.queueOffsets();
            OffsetRanges target = others.of(part.subscriptionId(), part.priority());
            for (int i = 0; i < ranges.size(); i++) {
                long from = ranges.from(i);
                long end = from + ranges.count(i);
                for (long hole : without.subSet(from, end)) {
                    if (hole > from) target.add(from, hole - from);
                    from = hole + 1;
                }
                if (end > from) target.add(from, end - from);
            }
        }
        return others;
    }

    /** The branch is rolled back: what does not survive goes back too. Can be called again as {@link #giveBackLost}. */
    public void giveBackSoft() {
        for (; softGivenBack < soft.size(); softGivenBack++) {
            Settling.Received message = soft.get(softGivenBack);
            if (isExcused) redeliveries.sendRefused(message.waiting(), Redeliveries.Attempt.OF_A_BRANCH);
            else redeliveries.attemptFailed(message.waiting(), Redeliveries.Attempt.OF_A_BRANCH);
        }
        branchKeys.removeUnlogged(this);
    }
}
