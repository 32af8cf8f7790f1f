package org.larchmq.broker.delivery;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.larchmq.broker.journal.OffsetRanges;
import org.larchmq.broker.loop.Earnings;
import org.larchmq.broker.order.Place;
import org.larchmq.broker.outage.BatchGate.Admission;
import org.larchmq.broker.outage.DeadLetterBurst;
import org.larchmq.broker.outage.RefusalBackoff;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.Interest;
import org.larchmq.broker.state.Lane;
import org.larchmq.broker.state.Subscription;
import org.larchmq.store.io.StoreException;

/**
 * The consumers of one subscription, and their turns: each that has credit gets some messages, then the next one. Which
 * message a consumer gets is up to {@link InOrder}, or to {@link SelectiveScan} for one with a selector; {@link HandOver}
 * sends it. Shard thread only.
 */
public final class Feed {
    private static final int MAX_CHUNK = 64;

    private final Subscription subscription;
    private final Dispatcher dispatcher;
    private final Interest<Feed> interest;
    private final List<Consumer> consumers = new ArrayList<>(1);
    private final LeavingConsumers leaving = new LeavingConsumers();
    private final Handouts handouts;
    private final HandOver handOver;

    private final KeyedTurns keyed;

    private final HeldKeys heldKeys;
    private final InOrder inOrder;
    private final SelectiveScan scan;
    private final ReturnNotes returns;
    private final Recalls recalls;
    private final Object identity = new Object();
    /** Null when the subscription takes every message. */
    private SubscriptionSweep sweep;

    /** Null unless it is a last-value queue. */
    private LastValues lastValues;
    /** Null unless {@code redelivery.circuitBreaker} is set. */
    private CircuitBreaker breaker;
    /** Null before the first dead letter. */
    private DeadLetterBurst deadLetterBurst;
    /** Null before the first refusal. */
    private RefusalBackoff refusals;

    /** Null unless it is exclusive. */
    private ExclusiveRole role;

    private boolean isExclusive;
    private Set<String> servedSelectors = Set.of();
    private int turn;
    private boolean inReadyList;
    private boolean wasCutShort;
    private boolean hasWorked;
    private int returnsOwed;
    private int uncommittedReservations;
    private long committedReservations;

    Feed(Subscription subscription, Dispatcher dispatcher) {
        this.subscription = subscription;
        this.dispatcher = dispatcher;
        this.handouts = new Handouts(subscription);
        this.handOver = new HandOver(subscription, handouts, dispatcher);
        this.keyed = new KeyedTurns(this, handouts, handOver, dispatcher);
        this.heldKeys = new HeldKeys(keyed, dispatcher);
        this.inOrder = new InOrder(this, keyed, handouts, handOver, dispatcher);
        this.scan = new SelectiveScan(this, dispatcher);
        this.returns = new ReturnNotes(scan.pickers());
        this.recalls = new Recalls(consumers, dispatcher::monotonicMillis, () -> dispatcher.delayed(this));
        this.interest = new Interest<>(this, handOver::wants, dispatcher.withNews());
        this.sweep = SubscriptionSweep.ifNeeded(subscription, handOver, dispatcher);
        subscription.interest(interest);
        readModes();
    }

    /** Applies the settings for exclusive consumers, last values and the circuit breaker. */
    void readModes() {
        if (subscription.isGone() || subscription.isRetention()) return;
        readBreaker();
        LastValues.Rule rule = dispatcher.queueModes().lastValueRule(subscription.destination());
        if (!Objects.equals(rule, lastValues == null ? null : lastValues.rule())) {
            forgetLastValues();
            if (rule != null) lastValues = new LastValues(this, dispatcher, rule);
            everythingAvailable();
        }
        if (isExclusive == dispatcher.queueModes().isExclusive(subscription)) return;
        if (breaker != null) breaker.unshelveAll(); // it knows the messages by their present groups
        isExclusive = !isExclusive;
        role = isExclusive ? new ExclusiveRole(consumers) : null;
        for (Pickers pickers : scan.pickers()) pickers.beginAgain(this);
        keyed.regroup();
        if (isExclusive) recallPrefetched();
        everythingAvailable();
    }

    private void readBreaker() {
        CircuitBreakers breakers = dispatcher.breakers();
        if (breakers.isOnFor(subscription) == (breaker != null)) return;
        if (breaker == null) {
            breaker = breakers.create(
                    subscription,
                    consumers,
                    new BreakerDelivery(this, handouts, keyed, () -> dispatcher.delayed(this)));
        } else {
            breaker.close("redelivery.circuitBreaker was turned off");
            breaker.unshelveAll();
            discardBreaker();
            everythingAvailable();
        }
    }

    /** Null unless {@code redelivery.circuitBreaker} is set. */
    CircuitBreaker breaker() {
        return breaker;
    }

    void discardBreaker() {
        if (breaker != null) breaker.discard();
        breaker = null;
    }

    void passExclusiveRole() {
        if (isExclusive) role.passOn();
    }

    boolean isCircuitOpen() {
        return breaker != null && breaker.isOpen();
    }

    /**
     * Asks the circuit breaker about a message whose turn has come, and delays one that later messages are to pass.
     * A message with a group is delayed with that group, which then keeps it from being delivered.
     */
    Admission admit(Consumer consumer, int priority, long offset, boolean inMemory) {
        if (breaker == null || handouts.of(priority, inMemory).cursor().attempts(offset) == 0) return Admission.DELIVER;
        long place = Place.of(priority, offset, inMemory);
        Admission admission = breaker.admit(consumer, place);
        if (admission != Admission.DEFER) return admission;
        long untilMillis = dispatcher.monotonicMillis() + CircuitBreaker.TICK_MILLIS;
        if (keyed.delayGroupOf(place, untilMillis)) return Admission.DELIVER;
        Handout handout = handouts.of(priority, inMemory);
        if (handout.isUnheld(offset)) handout.take(offset);
        makeReady(priority, offset, inMemory, untilMillis);
        return Admission.DEFER;
    }

    RefusalBackoff refusals() {
        if (refusals == null) refusals = new RefusalBackoff();
        return refusals;
    }

    /** Whether the broker has lately refused sends of its consumers' transactions. */
    boolean hasRefusals() {
        return refusals != null && refusals.isOngoing(dispatcher.monotonicMillis());
    }

    DeadLetterBurst deadLetterBurst() {
        if (deadLetterBurst == null) deadLetterBurst = new DeadLetterBurst();
        return deadLetterBurst;
    }

    boolean isExclusive() {
        return isExclusive;
    }

    /** Null unless it is a last-value queue. */
    LastValues lastValues() {
        return lastValues;
    }

    void forgetLastValues() {
        if (lastValues != null) lastValues.index().clear();
        lastValues = null;
    }

    /** Whether superseded messages may still be waiting. */
    enum Conflation {
        DONE,
        UNFINISHED,
        NO_ROOM
    }

    /** Removes superseded messages. Nothing may be delivered unless this is done. */
    Conflation conflate() {
        if (lastValues == null || subscription.isGone()) return Conflation.DONE;
        try {
            return lastValues.catchUp() ? Conflation.DONE : Conflation.UNFINISHED;
        } catch (StoreException e) {
            dispatcher.waitForRoom(this, e);
            return Conflation.NO_ROOM;
        }
    }

    /** A message that was settled while it was held has come back. */
    void cameBackSettled(int priority, long offset, boolean inMemory) {
        if (breaker != null) breaker.returned(Place.of(priority, offset, inMemory));
        heldKeys.settled(priority, offset, inMemory);
        if (lastValues != null) lastValues.cameBack(priority, offset, inMemory);
    }

    public Subscription subscription() {
        return subscription;
    }

    /** Tells feeds apart without keeping them in memory. */
    Object identity() {
        return identity;
    }

    Earnings.Account earned() {
        return subscription.destination().earned();
    }

    /** What it has handed out and can hand out. */
    Handouts handouts() {
        return handouts;
    }

    SubscriptionSweep sweep() {
        return sweep;
    }

    HandOver handOver() {
        return handOver;
    }

    /** Applies the subscription's new selector to every message that no consumer holds. */
    public void selectorChanged() {
        handOver.readFilter();
        handOver.filterAllInMemory();
        sweep = SubscriptionSweep.ifNeeded(subscription, handOver, dispatcher);
        if (sweep != null) dispatcher.sweepDue(sweep);
        everythingAvailable();
    }

    // ---- consumers

    /** Lets a consumer take part. */
    public void attach(Consumer consumer) {
        consumer.feed(this);
        consumers.add(consumer);
        if (consumer.isOrdered()) keyed.countOrderedConsumers(1);
        if (consumer.isSelective()) scan.join(consumer);
        consumersChanged();
    }

    /** A consumer has opened, started, stopped or closed. */
    void consumersChanged() {
        if (isExclusive) role.update();
        everythingAvailable();
    }

    /** A consumer gets no more messages; what it holds stays its own. */
    public void detach(Consumer consumer) {
        consumer.close();
        recalls.forget(consumer);
        dispatcher.retryPermits().forget(consumer);
        if (breaker != null) breaker.closed(consumer);
        int index = consumers.indexOf(consumer);
        if (index >= 0) consumers.remove(index);
        if (index >= 0 && consumer.isSelective()) scan.leave(consumer);
        if (index >= 0 && consumer.isOrdered()) keyed.countOrderedConsumers(-1);
        if (index >= 0 && index < turn) turn--;
        keyed.order().left(consumer);
        leaving.add(consumer);
        subscription.destination().countUse();
        if (isExclusive || lastValues != null) consumersChanged();
        if (consumers.isEmpty() && subscription.endsWithItsConsumers()) dispatcher.forget(this);
        consumer.recallEnded();
    }

    /** Whether a consumer is untracked although the destination has redelivery rules. */
    public boolean needsTracking(Consumer consumer) {
        return consumer.isUntracked() && dispatcher.redeliveryRules().hasRedeliveryRule(subscription.destination());
    }

    /** The open consumers, and the closed ones that may still hold messages. */
    Stream<Consumer> holders() {
        return Stream.concat(consumers.stream(), leaving.stream());
    }

    /** The messages that its consumers have prefetched or received, and not acknowledged. */
    public long unacknowledged() {
        return holders().mapToLong(consumer -> consumer.held().size()).sum();
    }

    /** Number of open consumers. */
    public int consumers() {
        return consumers.size();
    }

    public boolean hasOnlySelectiveConsumers() {
        return consumers.size() == scan.consumers();
    }

    Set<String> selectors() {
        return scan.selectors();
    }

    /** Restricts deliveries to the consumers with these selectors. An empty set lifts the restriction. */
    void serveOnly(Set<String> selectors) {
        servedSelectors = selectors;
    }

    /** Whether the queue is exclusive, and this is not its active consumer. */
    public boolean isStandby(Consumer consumer) {
        return isExclusive && !role.isHeldBy(consumer);
    }

    boolean serves(Consumer consumer) {
        if (consumer.isStopped() || isStandby(consumer)) return false;
        if (breaker != null && !breaker.serves(consumer)) return false;
        return servedSelectors.isEmpty() || servedSelectors.contains(consumer.selectorText());
    }

    /** Asks the consumers that can do so to return what they have only prefetched. */
    public void recallPrefetched() {
        for (Consumer consumer : consumers) if (consumer.mayHoldUnseen(dispatcher.monotonicMillis())) consumer.recall();
    }

    public boolean hasParkedGroups() {
        return dispatcher.failureStatus().firstParked(subscription).isPresent();
    }

    /** Whether it has an open consumer. */
    public boolean hasConsumers() {
        return !consumers.isEmpty();
    }

    /** Whether somebody holds messages of it: an open consumer, or a closed one whose session has not settled them. */
    public boolean isInUse() {
        return leaving.holdAny() || hasConsumers();
    }

    /** A consumer has new credit, or its connection can be written to again. */
    public void consumerReady() {
        dispatcher.ready(this);
    }

    HeapThrottle throttle() {
        return dispatcher.throttle();
    }

    /** An application waits for a message of this consumer and has none. */
    public void ask(Consumer consumer) {
        if (consumer.isClosed()) return;
        consumer.setWaiting();
        recalls.wanted();
        dispatcher.ready(this);
    }

    /**
     * An application asks whether this consumer has a message, and does not wait for one.
     *
     * @return whether there is more to look at, in another turn
     */
    public boolean lookFor(Consumer consumer) {
        consumer.setWantsRecall();
        recalls.wanted();
        return dispatcher.runOnce(this);
    }

    /** Runs one turn at once. */
    public void dispatchNow() {
        inOrder.mayHaveWorkAnywhere();
        dispatcher.runOnce(this);
    }

    /** The answer to a recall; the messages were given back already. */
    public void recallAnswered(Consumer consumer, boolean hadSome) {
        recalls.answered(consumer, hadSome);
        dispatcher.ready(this);
        consumer.recallEnded();
        if (breaker != null) breaker.recallIfThrottled(consumer);
    }

    // ---- turns

    /** Looks at everything again. */
    void everythingAvailable() {
        inOrder.mayHaveWorkAnywhere();
        dispatcher.ready(this);
    }

    /** The state has noted something: new messages, or the end of the subscription. */
    void collectNews() {
        interest.collect();
        if (subscription.isBounded() && !subscription.isGone()) dispatcher.boundedBacklogGrew(subscription);
        if (sweep != null && !subscription.isGone()) dispatcher.sweepDue(sweep);
        if (subscription.isGone()) dispatcher.forget(this);
        else if (!consumers.isEmpty() || lastValues != null) dispatcher.ready(this);
    }

    /** Hands out up to about {@code most} messages; true when there may be more to hand out right away. */
    boolean dispatch(int most) {
        if (returnsOwed > 0) return false;
        int left = most;
        wasCutShort = false;
        hasWorked = false;
        inOrder.mayHaveWork(interest.takeNewPriorities());
        inOrder.begin();
        scan.begin();
        keyed.begin();
        if (breaker != null && breaker.isProbing()) turn = breaker.probeTurn();
        else if (recalls.isWanted()) left -= serveWaiting();
        boolean progress = true;
        while (left > 0 && progress && !wasCutShort) {
            progress = false;
            int chunk = chunk();
            int first = turn;
            for (int i = 0; i < consumers.size() && left > 0 && !wasCutShort; i++) {
                int index = (first + i) % consumers.size();
                int delivered = deliver(consumers.get(index), chunk);
                if (wasCutShort) turn = index;
                if (delivered == 0) continue;
                turn = index + 1; // who got nothing has not had a turn
                progress = true;
                left -= delivered;
            }
        }
        writeSettled();
        boolean unfinished = wasCutShort || inOrder.isUnfinished() || scan.isUnfinished();
        if (recalls.isWanted() && !unfinished && !isExclusive && !isCircuitOpen()) recalls.next();
        if (breaker != null && !unfinished && !isReserving()) breaker.ranDry();
        // what selectors leave in a queue is no backlog of their consumers
        if (left < most && scan.consumers() < consumers.size())
            dispatcher.reportDeliveries(subscription, most - left, inOrder.waiting());
        return left <= 0 || unfinished;
    }

    /** Whether this feed evaluates selectors, and the cycle's budget for them is spent. */
    boolean isOverSelectorBudget() {
        return (handOver.isFiltered() || scan.consumers() > 0) && dispatcher.isWorkUsedUp();
    }

    private int deliver(Consumer consumer, int most) {
        if (!consumer.canTake()) return 0;
        if (isOverSelectorBudget() || hasWorked && dispatcher.isTurnOver()) {
            wasCutShort = true;
            return 0;
        }
        boolean hasMoreKeys = keyed.turnOf(consumer);
        int delivered = consumer.isSelective() ? scan.deliver(consumer, most) : inOrder.deliver(consumer, most);
        if (hasMoreKeys && delivered == 0) inOrder.needsAnotherTurn(); // what was called up may be expired or removed
        hasWorked |= delivered > 0 || scan.hasLooked() || inOrder.hasPassedOver(); // a round of idle ones must end
        return delivered;
    }

    /** Whose application waits comes first; one message each. */
    private int serveWaiting() {
        int delivered = 0;
        int first = turn;
        for (int i = 0; i < consumers.size(); i++) {
            int index = (first + i) % consumers.size();
            int given = consumers.get(index).isWaiting() ? deliver(consumers.get(index), 1) : 0;
            if (given > 0) turn = index + 1;
            delivered += given;
        }
        return delivered;
    }

    /** One by one while few messages wait, so that every consumer finds one; in runs when there are plenty. */
    private int chunk() {
        if (consumers.size() <= 1 || isExclusive) return MAX_CHUNK;
        return (int) Math.max(1, Math.min(MAX_CHUNK, inOrder.waiting() / (2L * consumers.size())));
    }

    private void writeSettled() {
        try {
            handOver.writeSettled();
        } catch (StoreException e) {
            dispatcher.waitForRoom(this, e); // nothing has changed: they are settled with the next ones
        }
    }

    boolean joinReadyList() {
        if (inReadyList) return false;
        inReadyList = true;
        return true;
    }

    void leftReadyList() {
        inReadyList = false;
    }

    boolean isInReadyList() {
        return inReadyList;
    }

    // ---- reservations

    /** Reserves the delivery of a message that was just appended, in the same batch, if it is about to be delivered. */
    void reserveAppended(int priority) {
        if (consumers.size() == scan.consumers() || !subscription.isDurable())
            return; // those who pick reserve what they get
        inOrder.reserveAppended(priority);
    }

    /** Whether a message that is picked may be delivered: the log must say first that it may have been. */
    boolean mayPick(int priority, long queueOffset) {
        return !subscription.isDurable() || handouts.reservations(priority).mayBeDelivered(queueOffset);
    }

    /** Reserves what is about to be picked, and nothing else. */
    void reserveSingly(int priority, OffsetRanges singles) {
        dispatcher.reserveSingly(this, handouts.reservations(priority), priority, singles);
    }

    /** The log says that messages may have been delivered, and that is not committed. */
    void reservationWritten() {
        uncommittedReservations++;
    }

    /** Messages of a priority that waited for their reservation can be delivered. */
    void reservationCommitted(int priority) {
        uncommittedReservations--;
        committedReservations++;
        workAvailable(priority);
    }

    /** Grows with each reservation that is committed: who waits for one looks again then. */
    long committedReservations() {
        return committedReservations;
    }

    /** Whether deliveries may wait for a reservation to be committed. */
    public boolean isReserving() {
        return uncommittedReservations > 0;
    }

    // ---- the order within keys

    KeyedTurns keyed() {
        return keyed;
    }

    /** What is told of messages that are held. */
    HeldKeys heldKeys() {
        return heldKeys;
    }

    /** A prepared branch has held a message since before the start. */
    void heldByBranch(int priority, long offset) {
        Handout handout = handouts.logged(priority);
        if (handout.isAvailable(offset)) handout.take(offset);
        else if (!handout.cursor().isSettled(offset)) return;
        keyed.heldByBranch(priority, offset);
    }

    // ---- coming back

    /**
     * Messages that a lost consumer holds are about to come back, now or when the log has room: until {@link #returnsDone}
     * nothing is handed out, since what is newer would overtake them (6.2.9).
     */
    public void returnsOwed() {
        returnsOwed++;
    }

    /** Messages that were owed have come back. */
    public void returnsDone() {
        returnsOwed--;
        everythingAvailable();
    }

    /** Gives a consumer a message that it has released again, ahead of its prefetch; see {@link Reclaims}. */
    public Answer reclaim(Consumer consumer, long sequence) {
        return new Reclaims(this, dispatcher).reclaim(consumer, sequence);
    }

    /** Whether any message whose first attempt fails could go back to this consumer at once, without being read again. */
    boolean redeliversAtOnce(Consumer consumer) {
        if (consumer.isClosed() || subscription.isGone() || lastValues != null || isCircuitOpen()) return false;
        if (dispatcher.tracer().mayTrace(subscription)) return false;
        if (consumer.isSelective() && consumer.selector().mayUseDeliveryCount()) return false;
        if (handOver.isFiltered() && handOver.filter().mayUseDeliveryCount()) return false;
        RedeliveryRules rules = dispatcher.redeliveryRules();
        return rules.maxDeliveries(subscription) > 1 && rules.delayMillis(subscription, 1) == 0 && !isHalted(consumer);
    }

    /** Whether nothing may be delivered to a consumer for now. */
    boolean isHalted(Consumer consumer) {
        return returnsOwed > 0 || handOver.halt().isOn() || dispatcher.pauses().holdsBack(this) || !serves(consumer);
    }

    /** Records in the trace that the application gets a delivery. */
    public void traceSeen(Consumer consumer, long sequence) {
        HeldMessages held = consumer.held();
        if (!held.isHeld(sequence)) return;
        dispatcher
                .tracer()
                .seen(subscription, held.priority(sequence), held.queueOffset(sequence), held.inMemory(sequence));
    }

    /** An application has seen a message that was held, and it becomes ready again; see {@link #makeReady}. */
    void attemptFailed(int priority, long offset, boolean inMemory, long readyAtMillis) {
        boolean waits = keyed.cameBack(priority, offset, inMemory, true, readyAtMillis);
        if (!waits) makeReady(priority, offset, inMemory, readyAtMillis);
    }

    /** A message has waited for its redelivery since before the start. @param readyAtMillis by the monotonic clock */
    void hasWaited(int priority, long offset, long readyAtMillis) {
        Handout handout = handouts.logged(priority);
        if (!handout.isAvailable(offset)) return; // a prepared branch may hold it
        handout.take(offset);
        Lane lane = subscription.destination().lane(priority);
        if (!keyed.rest(lane, offset, readyAtMillis)) makeReady(priority, offset, false, readyAtMillis);
    }

    /** Makes a message that was held ready again. @param readyAtMillis by the monotonic clock; 0 for now */
    void makeReady(int priority, long offset, boolean inMemory, long readyAtMillis) {
        if (breaker != null) breaker.returned(Place.of(priority, offset, inMemory));
        if (lastValues != null && handouts.of(priority, inMemory).cursor().isSettled(offset)) {
            cameBackSettled(priority, offset, inMemory);
            return;
        }
        if (keyed.cameBack(priority, offset, inMemory, false, readyAtMillis)) return;
        Handout handout = handouts.of(priority, inMemory);
        if (readyAtMillis == 0) {
            handout.makeReady(offset);
            noteReturn(priority, offset, inMemory);
            workAvailable(priority);
        } else {
            handout.makeReadyLater(offset, readyAtMillis, dispatcher.monotonicMillis());
            dispatcher.delayed(this);
        }
    }

    /** A message that had waited for its key is ready. @param needsTurn whether a turn is needed for it */
    void calledUp(int priority, boolean needsTurn) {
        if (needsTurn) workAvailable(priority);
        else inOrder.mayHaveWork(1 << priority);
    }

    /** A message that was held waits for its key: those who pick look whether they want it. */
    void cameBackToWait(int priority, long offset, boolean inMemory) {
        if (scan.consumers() == 0) return;
        noteReturn(priority, offset, inMemory);
        dispatcher.ready(this);
    }

    private void workAvailable(int priority) {
        inOrder.mayHaveWork(1 << priority);
        if (!consumers.isEmpty()) dispatcher.ready(this);
    }

    private void noteReturn(int priority, long offset, boolean inMemory) {
        if (scan.consumers() > 0) returns.add(priority, offset, inMemory);
    }

    /** What came back of a priority; null when nothing ever did. */
    RecentReturns recentReturns(int priority, boolean inMemory) {
        return returns.of(priority, inMemory);
    }

    /** Makes ready what has waited out its back-off, and recalls again. Returns when the next one is due. */
    long releaseDelayed(long nowMillis) {
        long next = Math.min(recalls.lookAgain(nowMillis), handOver.halt().endIfDue(nowMillis));
        if (breaker != null) next = Math.min(next, breaker.tick(nowMillis));
        next = Math.min(next, keyed.order().endRests(nowMillis));
        for (int p = 0; p < Destination.PRIORITIES; p++) {
            int priority = p;
            if (subscription.destination().lane(priority) == null) continue;
            long due = handouts.releaseDelayed(
                    priority,
                    nowMillis,
                    offset -> noteReturn(priority, offset, false),
                    offset -> noteReturn(priority, offset, true));
            next = Math.min(next, due);
            workAvailable(priority);
        }
        return next;
    }
}
