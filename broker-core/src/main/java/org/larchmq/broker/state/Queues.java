package org.larchmq.broker.state;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.larchmq.broker.journal.FirstOffset;
import org.larchmq.store.queue.ConsumeQueue;
import org.larchmq.store.queue.ConsumeQueueStore;

/**
 * The rows of the destinations' queues: one for each message of the log that has a place in one. Only the appliers of
 * entries change them. Their records go with those of the destinations, see {@link DestinationRecords}. Shard thread only.
 */
final class Queues {
    /** In place of a place: the next one. */
    static final long NEXT = -1;
    /** Rows settled before the queue is asked again to free its pages. */
    static final int RELEASE_STEP = 1024;

    private static final int FEW_SUBSCRIPTIONS = 64;

    private final Directory directory;
    private final ConsumeQueueStore store;
    private final MemoryBudget budget;
    private final LateArrivals arrivals;
    private final UncommittedRows uncommitted = new UncommittedRows();
    private final ExpiringLanes expiring = new ExpiringLanes();
    private final Set<Destination> unassigned = new LinkedHashSet<>();
    private long emptyPlaces;
    private long entryOffset;
    private long entryMillis;

    Queues(Directory directory, ConsumeQueueStore store, MemoryBudget budget, LateArrivals arrivals) {
        this.arrivals = arrivals;
        this.directory = directory;
        this.store = store;
        this.budget = budget;
    }

    static long idOf(int destinationId, int priority) {
        return (long) destinationId << 4 | priority;
    }

    ConsumeQueueStore store() {
        return store;
    }

    UncommittedRows uncommitted() {
        return uncommitted;
    }

    /** The timestamp of the entry that is being applied. */
    long entryMillis() {
        return entryMillis;
    }

    /** The physicalOffset of the entry that is being applied. */
    long entryOffset() {
        return entryOffset;
    }

    /** See {@link QueuePositions#unassigned}. */
    Set<Destination> unassigned() {
        return unassigned;
    }

    ExpiringLanes expiring() {
        return expiring;
    }

    /** Places whose messages were lost to damage, found while reading the log. */
    long emptyPlaces() {
        return emptyPlaces;
    }

    // ---- lanes

    /** The lane of a priority, made on first use. */
    Lane lane(Destination destination, int priority) {
        Lane lane = destination.lane(priority);
        if (lane != null) return lane;
        long queueId = idOf(destination.id(), priority);
        boolean isTemporary = destination.kind().isTemporary();
        return addLane(destination, priority, isTemporary ? store.createInMemory(queueId) : store.create(queueId));
    }

    Lane addLane(Destination destination, int priority, ConsumeQueue queue) {
        Lane lane = new Lane(destination, priority, queue, budget);
        destination.lane(priority, lane);
        return lane;
    }

    /** Where the next logged message of a destination and priority goes; 0 when the destination is not there. */
    long nextPlace(int destinationId, int priority) {
        Destination destination = directory.find(destinationId);
        Lane lane = destination == null ? null : destination.lane(priority);
        return lane == null ? 0 : lane.logged().endOffset();
    }

    // ---- changes

    /** Notes the position and timestamp of the entry that is applied next. */
    void beforeEntry(long physicalOffset, long timestampMillis) {
        entryOffset = physicalOffset;
        entryMillis = timestampMillis;
        arrivals.beforeEntry(physicalOffset, timestampMillis);
    }

    /**
     * Indexes a retained message by the entry that makes it visible. A message of a transaction or the schedule was stored
     * at some time before that entry. A relocated copy has the store time, which may be before its delivery time.
     */
    private void retain(Destination destination, NewMessage message, long queueOffset) {
        if (destination.retention() == null) return;
        boolean isOwnEntry = message.physicalOffset == entryOffset;
        long latestMillis = isOwnEntry ? Math.max(entryMillis, message.deliveryTimeMillis) : entryMillis;
        destination.retention().add(message, queueOffset, isOwnEntry ? latestMillis : 0, latestMillis);
    }

    /** Appends a row. @param queueOffset its place, or {@link #NEXT} */
    void append(NewMessage message, long queueOffset) {
        append(directory.find(message.destinationId), message, queueOffset);
    }

    void append(Destination destination, NewMessage message, long queueOffset) {
        if (destination == null) return; // deleted meanwhile, or a temporary one of an earlier process
        Lane lane = lane(destination, message.priority);
        if (queueOffset != NEXT) fillUpTo(lane, queueOffset);
        boolean mayExpire = message.expirationMillis != NewMessage.NEVER;
        int flags = RowFlags.of(message.isVolatile, mayExpire, message.keyHash);
        long place = lane.logged().append(message.physicalOffset, message.entryBytes, message.tagHash, flags);
        if (mayExpire) expiring.note(lane, place, message.expirationMillis);
        // a topic often carries a state, whose latest value must arrive last whatever its delivery mode
        if (destination.isTopic()
                || message.isVolatile
                || message.isNonPersistent
                || !destination.hasDurableSubscriptions()) lane.overflowed();
        retain(destination, message, place);
        arrivals.arrived(lane, place, message.physicalOffset, entryMillis);
        uncommitted.appended(lane);
        if (destination.positions() != null) unassigned.add(destination);
        destination.count(Traffic.Event.IN, 1);
        directory.markChanged(destination);
        if (destination.subscriptions().isEmpty() && lane.logged().endOffset() % RELEASE_STEP == 0) release(lane);
    }

    /** Leaves places empty whose messages the log does not have, so that those after them get their own. */
    void fillUpTo(List<FirstOffset> places) {
        for (FirstOffset place : places) {
            if (place.isEnd()) continue; // or a temporary destination, which no replay has
            Destination destination = directory.find(place.destinationId());
            if (destination != null) fillUpTo(lane(destination, place.priority()), place.queueOffset());
        }
    }

    private void fillUpTo(Lane lane, long queueOffset) {
        long from = lane.logged().endOffset();
        if (from >= queueOffset) return;
        if (lane.destination().hasUnknownStart()) { // RebuiltPlaces settles those that stay empty
            if (lane.logged().startOffset() == from) lane.logged().startAt(queueOffset);
            else lane.logged().skipTo(queueOffset);
            return;
        }
        lane.logged().skipTo(queueOffset);
        emptyPlaces += queueOffset - from;
        for (Subscription subscription : lane.destination().holders()) {
            subscription.settle(lane.priority(), from, queueOffset - from);
        }
    }

    /** The entry of a message that has a place was copied to another one of the log. */
    void moved(NewMessage message, long queueOffset) {
        Destination destination = directory.find(message.destinationId);
        Lane lane = lane(destination, message.priority);
        if (destination.hasUnknownStart()) {
            fillUpTo(lane, queueOffset + 1);
            addEarly(lane, message, queueOffset);
        } else if (queueOffset >= lane.logged().endOffset()) {
            message.expirationMillis = NewMessage.AT_ANY_TIME;
            append(message, queueOffset);
        } else if (lane.isKept(queueOffset)) {
            if (queueOffset >= lane.logged().startOffset()) {
                lane.logged().update(queueOffset, message.physicalOffset);
            } else {
                addEarly(lane, message, queueOffset);
            }
            directory.markChanged(destination);
        }
    }

    private void addEarly(Lane lane, NewMessage message, long queueOffset) {
        int flags = RowFlags.of(message.isVolatile, true, message.keyHash);
        lane.addEarly(queueOffset, message.physicalOffset, message.entryBytes, message.tagHash, flags);
        retain(lane.destination(), message, queueOffset);
    }

    /** Gives up the pages before the first message that a subscription waits for. */
    void release(Lane lane) {
        if (lane.destination().hasUnknownStart()) return; // a seek or a later head may show that they were retained
        lane.logged().releaseBefore(lane.nextKept(0));
        directory.markChanged(lane.destination()); // the next checkpoint must not name pages that are given up
    }

    /** Frees pages when a low-water mark has passed a step. */
    void releaseAfterStep(Lane lane, long lowWaterBefore, long lowWater) {
        if (lowWater / RELEASE_STEP != lowWaterBefore / RELEASE_STEP) releaseIfLastToLeave(lane, lowWaterBefore);
    }

    /** Releasing visits all subscriptions, so among many only the last one to leave the step of an offset does it. */
    void releaseIfLastToLeave(Lane lane, long queueOffset) {
        long stepEnd = (queueOffset / RELEASE_STEP + 1) * RELEASE_STEP;
        if (lane.destination().subscriptions().size() <= FEW_SUBSCRIPTIONS || !lane.hasSubscriptionBelow(stepEnd))
            release(lane);
    }

    /** See {@link ShardState#forgetSettled}. */
    long forgetSettled(Lane lane, long physicalOffset, long queueOffset) {
        directory.markChanged(lane.destination()); // as in release
        return lane.logged().forgetUnneeded(physicalOffset, queueOffset, lane::nextKept);
    }

    /** The end of a destination's queues. */
    void remove(Destination destination) {
        for (int priority = 0; priority < Destination.PRIORITIES; priority++) {
            Lane lane = destination.lane(priority);
            if (lane == null) continue;
            lane.inMemory().clear();
            lane.logged().delete();
            expiring.remove(lane);
        }
        uncommitted.forget(destination);
    }

    // ---- recovery and checkpoints

    /** Makes every row visible, after recovery. */
    void makeAllVisible() {
        for (Destination destination : directory.all()) {
            for (int priority = 0; priority < Destination.PRIORITIES; priority++) {
                Lane lane = destination.lane(priority);
                if (lane != null) lane.makeAllVisible();
            }
        }
        uncommitted.clear();
    }

    /** From where on the log has to be kept for what waits in a queue. */
    long oldestNeeded() {
        long oldest = Long.MAX_VALUE;
        for (Destination destination : directory.all()) {
            for (int priority = 0; priority < Destination.PRIORITIES; priority++) {
                Lane lane = destination.lane(priority);
                if (lane == null) continue;
                oldest = Math.min(oldest, lane.logged().minPhysicalOffsetFrom(lane.nextKept(0)));
            }
        }
        return oldest;
    }

    /** Reads and checks what is on disk; throws what {@link ConsumeQueueStore#verify} throws. */
    void verify() {
        for (Destination destination : directory.all()) {
            for (int priority = 0; priority < Destination.PRIORITIES; priority++) {
                Lane lane = destination.lane(priority);
                if (lane != null) store.verify(lane.logged());
            }
        }
    }
}
