package org.larchmq.broker.state;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import org.larchmq.broker.journal.OffsetRanges;

/**
 * Who wants a destination's messages: a cursor per priority over the log and one over memory. A queue has one, which its
 * consumers share; a topic one per subscription. Shard thread only.
 */
public final class Subscription {
    private final int id;
    private final Destination destination;
    private SubscriptionTerms terms;
    private final boolean durable;
    private long beganAt;
    private final Cursor[] logged = new Cursor[Destination.PRIORITIES];
    private final Cursor[] inMemory = new Cursor[Destination.PRIORITIES];
    private long sampledSettled = -1;
    private double consumedPerSecond;
    private Interest<?> interest;

    /** By priority; null unless its selector is indexed. */
    private Unselected[] unselected;

    private MemoryBudget indexBudget;
    private boolean gone;
    private boolean isGroup;
    private Set<SubscriptionPolicy> policies;
    private long dropped;
    /** By priority; null until {@link #isFirstDrop} is called. */
    private OffsetSet[] droppedOffsets;

    private Subscription(int id, Destination destination, SubscriptionTerms terms, boolean durable, long beganAt) {
        this.id = id;
        this.destination = destination;
        this.terms = terms;
        this.durable = durable;
        this.beganAt = beganAt;
        this.policies = terms.isManaged() ? SubscriptionPolicy.MANAGED : SubscriptionPolicy.STANDARD;
    }

    /** The one of a queue. */
    static Subscription ofQueue(Destination queue) {
        boolean durable = !queue.kind().isTemporary();
        return new Subscription(queue.id(), queue, SubscriptionTerms.OF_A_QUEUE, durable, 0);
    }

    /** @param id 0 for one that ends with its consumers */
    static Subscription ofTopic(int id, Destination topic, SubscriptionTerms terms, long beganAt) {
        return new Subscription(id, topic, terms, terms.durable(), beganAt);
    }

    /** The hidden one that holds a destination's retained messages. */
    static Subscription ofRetention(int id, Destination destination) {
        return new Subscription(id, destination, SubscriptionTerms.OF_A_QUEUE, true, 0);
    }

    /** Whether it is the hidden subscription of a {@link Retention}, which has no messages in memory. */
    public boolean isRetention() {
        return destination.retention() != null && destination.retention().subscription() == this;
    }

    /** Whether it was created as a consumer group, which has RocketMQ's redelivery defaults. */
    public boolean isGroup() {
        return isGroup;
    }

    public boolean has(SubscriptionPolicy policy) {
        return policies.contains(policy);
    }

    /** See {@link SubscriptionPolicy#BOUNDED}. */
    public boolean isBounded() {
        return has(SubscriptionPolicy.BOUNDED);
    }

    /**
     * Whether its non-persistent messages go through the log. A graceful stop would append them from memory behind later persistent
     * ones, which it cannot move atomically.
     */
    public boolean ordersAcrossDeliveryModes() {
        return durable && has(SubscriptionPolicy.ORDERS_ACROSS_DELIVERY_MODES);
    }

    /** For a subscription without a name, which ends with its consumer. */
    public void policies(Set<SubscriptionPolicy> ofItsClient) {
        policies = ofItsClient;
    }

    /** Messages that it has lost to a limit since this broker began to serve. */
    public long dropped() {
        return dropped;
    }

    public void countDropped(int messages) {
        dropped += messages;
        destination.countDropped(messages);
    }

    /** Notes that a logged message is dropped. Returns false if it was dropped before, since this broker began to serve. */
    public boolean isFirstDrop(int priority, long queueOffset) {
        if (droppedOffsets == null) droppedOffsets = new OffsetSet[Destination.PRIORITIES];
        if (droppedOffsets[priority] == null) droppedOffsets[priority] = new OffsetSet();
        OffsetSet offsets = droppedOffsets[priority];
        if (offsets.contains(queueOffset)) return false;
        long start = destination.lane(priority).logged().startOffset();
        if (!offsets.isEmpty() && offsets.firstFrom(0) < start) offsets.removeBelow(start);
        offsets.add(queueOffset);
        return true;
    }

    void markAsGroup() {
        isGroup = true;
    }

    void changeSelector(String selector, List<String> earlier) {
        terms = terms.withSelectors(selector, earlier);
    }

    /** Makes the topic's retained messages the backlog of a new subscription. */
    void startAtRetained() {
        if (destination.retention() == null) return;
        for (Lane lane : destination.lanes()) {
            logged[lane.priority()] = destination
                    .retention()
                    .subscription()
                    .logged(lane.priority())
                    .copy();
        }
    }

    /** After a seek, delayed messages are delivered even if they were sent before the subscription was created. */
    void acceptEarlierDelayed() {
        beganAt = 0;
    }

    /** Settles messages of the log, and keeps the index of a retention current. */
    void settle(int priority, long from, long count) {
        if (isRetention()) destination.retention().release(priority, from, from + count);
        else logged(priority).settle(from, count);
    }

    /** Makes retained messages unsettled again. */
    void rewind(int priority, OffsetSet queueOffsets) {
        logged(priority).rewind(queueOffsets);
        // a delayed or parked message must be the oldest of its group, which it may no longer be
        logged(priority).resetAttempts();
        inMemory(priority).resetAttempts();
        if (destination.positions() != null)
            destination.positions().settledBelow.remove(id);
    }

    /** What its subscriber asked for; nothing in particular for a queue's. */
    public SubscriptionTerms terms() {
        return terms;
    }

    /**
     * The physical offset from which on messages are for it. Only messages with a delivery delay can be older and become
     * visible later; those are not for it (7.9).
     */
    public long beganAt() {
        return beganAt;
    }

    void backdateTo(long physicalOffset) {
        beganAt = Math.min(beganAt, physicalOffset);
    }

    /** Ends a sampling interval. The first one yields no rate, because a subscription may start at any offset. */
    public void sampleRate(long elapsedNanos) {
        long settled = -unsettled();
        for (Lane lane : destination.lanes())
            settled += lane.visibleEnd() + lane.inMemory().endOffset();
        if (sampledSettled >= 0)
            consumedPerSecond = Math.round(Math.max(0, settled - sampledSettled) * 1e10 / elapsedNanos) / 10.0;
        sampledSettled = settled;
    }

    public double consumedPerSecond() {
        return consumedPerSecond;
    }

    /** Whether it ends with its last consumer: a topic's that is not durable. */
    public boolean endsWithItsConsumers() {
        return id == 0;
    }

    /** Whether it was deleted: what is held of it has no meaning any more. */
    public boolean isGone() {
        return gone;
    }

    void end() {
        gone = true;
        if (interest != null) interest.noteNews();
    }

    /** For a queue the id of the queue; 0 for a subscription that ends with its consumers. */
    public int id() {
        return id;
    }

    public Destination destination() {
        return destination;
    }

    /** Whether its state is in the log: of queues that are not temporary, and of durable subscriptions. */
    public boolean isDurable() {
        return durable;
    }

    /** A new subscription of a topic gets what is published from now on. */
    void startAtEnd() {
        for (int priority = 0; priority < Destination.PRIORITIES; priority++) {
            Lane lane = destination.lane(priority);
            if (lane == null) continue;
            logged[priority] = new Cursor(lane.logged().endOffset());
            inMemory[priority] = new Cursor(lane.inMemory().endOffset());
        }
    }

    /** How far it got in the log's messages of a priority; made on first use. */
    public Cursor logged(int priority) {
        if (logged[priority] == null) logged[priority] = new Cursor(0);
        return logged[priority];
    }

    /** How far it got in the messages in memory of a priority; made on first use. */
    public Cursor inMemory(int priority) {
        if (inMemory[priority] == null) inMemory[priority] = new Cursor(0);
        Lane lane = unselected == null ? null : destination.lane(priority);
        if (lane != null)
            unselected(priority)
                    .settleInMemory(inMemory[priority], lane.inMemory().endOffset());
        return inMemory[priority];
    }

    /** Tells it of the message that was just put into memory, for which it is a candidate. */
    void offerInMemory(int priority, long queueOffset, boolean isWanted) {
        if (inMemory[priority] == null) inMemory[priority] = new Cursor(0);
        if (unselected != null) unselected(priority).offeredInMemory(inMemory[priority], queueOffset);
        if (isWanted) messageCame(priority);
        else inMemory[priority].settle(queueOffset, 1);
    }

    /** Whether its topic's {@link Audience} withholds the messages that it cannot select. */
    public boolean isIndexed() {
        return unselected != null;
    }

    /** @param coversBacklog whether that also applies to the logged messages after the last settled one */
    public void beginIndexing(MemoryBudget budget, boolean coversBacklog) {
        indexBudget = budget;
        unselected = new Unselected[Destination.PRIORITIES];
        for (Lane lane : destination.lanes()) {
            long from = coversBacklog
                    ? logged(lane.priority()).settledEnd()
                    : lane.logged().endOffset();
            unselected[lane.priority()] =
                    new Unselected(budget, from, lane.inMemory().endOffset());
        }
    }

    public void endIndexing() {
        for (Lane lane : destination.lanes()) {
            inMemory(lane.priority());
            unselected(lane.priority()).clear();
        }
        unselected = null;
    }

    /** Whether a logged message is known not to be for it, though it may not be settled yet. */
    public boolean isUnselected(Lane lane, long queueOffset) {
        return unselected != null && unselected(lane.priority()).contains(lane, queueOffset);
    }

    /** Only while it {@link #isIndexed}. */
    public Unselected unselected(int priority) {
        if (unselected[priority] == null) unselected[priority] = new Unselected(indexBudget, 0, 0);
        return unselected[priority];
    }

    /**
     * Notes the redelivery delay of a message in memory, so that a clean stop can put it into the log with the message.
     *
     * @param readyAtMillis ms since 1970
     */
    public void retryInMemoryLater(int priority, long queueOffset, long readyAtMillis) {
        if (durable) inMemory(priority).retryLater(OffsetRanges.of(queueOffset), readyAtMillis);
    }

    /** Without making one: null when the priority was never used. */
    public Cursor loggedIfAny(int priority) {
        return logged[priority];
    }

    void restore(int priority, Cursor cursor) {
        logged[priority] = cursor;
    }

    /** Delivery says what it wants to know. */
    public void interest(Interest<?> stated) {
        interest = stated;
    }

    /** Whether a message is to be kept for it; true when delivery has not said yet what it wants. */
    public boolean wants(ByteBuffer buffer, int at, String publisher) {
        return interest == null || interest.wants(buffer, at, publisher);
    }

    /** A message came, or became visible, in this priority. */
    public void messageCame(int priority) {
        if (interest != null) interest.noteMessage(priority);
    }

    /** A logged message came that may be {@link Unselected}, so a sweep must follow. */
    public void messagePassed() {
        if (interest != null) interest.noteNews();
    }

    /** Whether any message is unsettled, including those that are scheduled or not committed yet. */
    public boolean hasOutstanding() {
        return destination.delayedMessages() > 0
                || unsettled() > 0
                || destination.lanes().stream().anyMatch(lane -> lane.logged().endOffset() > lane.visibleEnd());
    }

    /** Whether an unsettled message has a failed attempt. */
    public boolean hasAttempts() {
        for (int priority = 0; priority < Destination.PRIORITIES; priority++)
            if (hasAttempts(logged[priority]) || hasAttempts(inMemory[priority])) return true;
        return false;
    }

    private static boolean hasAttempts(Cursor cursor) {
        return cursor != null && cursor.firstWithAttempts(0, 1) >= 0;
    }

    /** Messages not settled yet, in the log and in memory. */
    public long unsettled() {
        long sum = 0;
        for (int priority = 0; priority < Destination.PRIORITIES; priority++) {
            Lane lane = destination.lane(priority);
            if (lane == null) continue;
            long logEnd = lane.visibleEnd();
            long memoryEnd = lane.inMemory().endOffset();
            sum += logged[priority] == null ? logEnd : logged[priority].unsettled(logEnd);
            if (isRetention()) continue;
            if (unselected != null) sum -= unselected(priority).countLogged(lane, logged(priority));
            sum += inMemory[priority] == null && unselected == null
                    ? memoryEnd
                    : inMemory(priority).unsettled(memoryEnd);
        }
        return sum;
    }
}
