package org.larchmq.broker.delivery;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;
import org.larchmq.broker.commit.CommitLedger;
import org.larchmq.broker.commit.DeliveryTurn;
import org.larchmq.broker.commit.SendSlices;
import org.larchmq.broker.deadletter.Forwarder;
import org.larchmq.broker.deadletter.WaitingMessage;
import org.larchmq.broker.journal.Journal;
import org.larchmq.broker.journal.OffsetRanges;
import org.larchmq.broker.journal.SettlementEntry.DeliveryReserved;
import org.larchmq.broker.journal.SettlementEntry.Returned;
import org.larchmq.broker.loop.Earnings;
import org.larchmq.broker.policy.DestinationPolicy;
import org.larchmq.broker.selector.Selector;
import org.larchmq.broker.selector.Selectors;
import org.larchmq.broker.session.TraceEvent;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.ShardState;
import org.larchmq.broker.state.Subscription;
import org.larchmq.broker.trace.Tracer;
import org.larchmq.message.DeliveryProperties;
import org.larchmq.message.Trail;
import org.larchmq.store.io.Clock;
import org.larchmq.store.io.StoreException;
import org.larchmq.store.log.CommitLog;

/**
 * Keeps the list of feeds that may have something to hand out, and gives each its turn. Also keeps the promise behind
 * JMSRedelivered: nothing durable is delivered before the log says that it may have been. Shard thread only.
 */
public final class Dispatcher implements DeliveryTurn {
    /** Messages that one feed may hand out before the others get their turn. */
    private static final int TURN_MESSAGES = 4096;
    /** Work of selectors that is done in one piece: less than a millisecond. */
    public static final long MOST_WORK = 100_000;
    /** Time of each turn for all destinations that want more than they have earned, see {@link Earnings}. */
    public static final long SHARED_NANOS = TimeUnit.MICROSECONDS.toNanos(500);
    /** What one of them gets before the next, and what is done before a request is answered. */
    private static final long SLICE_NANOS = TimeUnit.MICROSECONDS.toNanos(125);
    /** For less than this no turn is begun. */
    private static final long LEAST_NANOS = TimeUnit.MICROSECONDS.toNanos(20);

    private final ShardState state;
    private final Journal journal;
    private final CommitLog log;
    private final CommitLedger ledger;
    private final DueDeadLetters dueDeadLetters;
    private final StoredMessage message;
    private final Clock clock;
    private final long originNanos;
    private final RedeliveryRules redeliveryRules;
    private final BranchKeys branchKeys;
    private final Forwarder forwarder;
    private final Tracer tracer;
    private final DeadLetters deadLetters;
    private final Redeliveries redeliveries;
    private final CircuitBreakers breakers;
    private DeliveryPositions positions = (destination, priority, queueOffset) -> null;
    private final ExpiredMessages expired;
    private final RetryPermits retryPermits = new RetryPermits();
    private final Pauses pauses;
    private final QueueModes queueModes;
    private final Selectors selectors = new Selectors();
    /** What wants little, and what takes its turn with others that want much. */
    private final ArrayDeque<Feed> ready = new ArrayDeque<>();

    private final ArrayDeque<Feed> waiting = new ArrayDeque<>();
    private final DeferredFeeds deferred = new DeferredFeeds();
    private boolean wereDeferredSkipped;
    private final Map<Subscription, Feed> feeds = new IdentityHashMap<>();
    private final HeapThrottle throttle = new HeapThrottle(feeds.values());
    private ToIntFunction<Subscription> positionReaders = subscription -> 0;
    /** Those about which the state has noted something since the last turn. */
    private final ArrayDeque<Feed> withNews = new ArrayDeque<>();

    private final Earnings earnings = new Earnings();
    private long turnUntilNanos;
    private boolean hasTurn;
    private SendSlices sendSlices; // null without a commit cycle
    private final DueFeeds withDelayed = new DueFeeds();
    private final Set<Feed> withoutRoom = new LinkedHashSet<>();
    private Runnable whenDelayed = () -> {};
    private boolean toldOfDelayed;
    private java.util.function.Consumer<SubscriptionSweep> whenSweepDue = sweep -> {};
    private java.util.function.Consumer<Subscription> whenBoundedBacklogGrew = subscription -> {};
    private long workBegan = Selector.workSoFar(); // of all brokers of the process

    public Dispatcher(
            ShardState state,
            Journal journal,
            CommitLog log,
            CommitLedger ledger,
            Clock clock,
            RedeliveryRules redeliveryRules,
            DestinationPolicy policy) {
        this.state = state;
        this.journal = journal;
        this.log = log;
        this.ledger = ledger;
        this.dueDeadLetters = new DueDeadLetters(() -> ledger.bytesOfNextBatch(log.endOffset()));
        this.message = new StoredMessage(log);
        this.clock = clock;
        this.originNanos = Math.min(0, clock.nanoTime());
        this.redeliveryRules = redeliveryRules;
        this.tracer = new Tracer(state, log);
        this.forwarder = new Forwarder(
                state, journal, log, tracer, new PriorityRule(policy, journal)::apply, clock::currentTimeMillis);
        this.deadLetters =
                new DeadLetters(redeliveryRules, forwarder, dueDeadLetters, this::feed, this::monotonicMillis);
        this.redeliveries = new Redeliveries(
                state, journal, redeliveryRules, deadLetters, tracer, this::feed, clock, this::monotonicMillis);
        this.breakers = new CircuitBreakers(redeliveryRules, feeds, clock, this::monotonicMillis);
        this.queueModes = new QueueModes(policy, this, clock);
        this.expired =
                new ExpiredMessages(redeliveryRules, forwarder, new RetainedRange(journal, log, clock), queueModes);
        this.pauses = new Pauses(redeliveryRules);
        this.branchKeys = new BranchKeys(state, this);
        branchKeys.recovered();
        forwarder.keepFailureTimeIn(queueModes::keepsLastValues);
    }

    /** Restores the redelivery delays, and the groups with exhausted messages. To be called before anything is handed out. */
    public void recovered() {
        redeliveries.recovered();
        for (Destination destination : state.destinations())
            for (Subscription subscription : destination.subscriptions())
                UnreachedGroups.of(subscription, this)
                        .forEach(group -> feed(subscription).keyed().requeue(group.hash(), group.place()));
    }

    /** The feed of a subscription, made when it is asked for first. */
    public Feed feed(Subscription subscription) {
        Feed feed = feeds.get(subscription);
        if (feed != null) return feed;
        Feed made = new Feed(subscription, this);
        if (!subscription.isGone()) feeds.put(subscription, made);
        return made;
    }

    /** Whether no message of a subscription is held by a consumer, or about to be dead-lettered. */
    public boolean isIdle(Subscription subscription) {
        return !isInUse(subscription) && dueDeadLetters.isEmpty();
    }

    /**
     * Replaces the feed of an idle subscription after a seek, because group order, scans and reservations assume that settled
     * messages stay settled. The new feed delivers nothing until the seek and earlier reservations are committed.
     */
    public void restart(Subscription subscription) {
        forget(feed(subscription));
        Feed feed = feed(subscription);
        feed.handOver().filterAllInMemory();
        feed.collectNews();
        feed.returnsOwed();
        whenCommitted(feed::returnsDone);
    }

    /** Sets the count of the consumers that read a subscription by position, and so are not part of its feed. */
    public void countReadersWith(ToIntFunction<Subscription> readers) {
        positionReaders = readers;
    }

    /** Number of open consumers of a subscription, including those that read by position. */
    public int consumers(Subscription subscription) {
        Feed feed = feeds.get(subscription);
        return (feed == null ? 0 : feed.consumers()) + positionReaders.applyAsInt(subscription);
    }

    /** Whether somebody holds messages of a subscription, or may get some; see {@link Feed#isInUse}. */
    public boolean isInUse(Subscription subscription) {
        Feed feed = feeds.get(subscription);
        return feed != null && feed.isInUse();
    }

    /** A message that nobody has is about to be removed: a group that it blocks continues at once. */
    public void beforeRemoval(WaitingMessage message) {
        Feed feed = feeds.get(message.subscription());
        if (feed != null) feed.keyed().reviewRestOf(DeadLetters.placeOf(message));
    }

    /** Whether nobody has a message of a subscription; it may wait for its redelivery. */
    public boolean isAvailable(Subscription subscription, int priority, long queueOffset, boolean inMemory) {
        Feed feed = feeds.get(subscription);
        if (feed != null) return feed.handouts().of(priority, inMemory).isWithNobody(queueOffset);
        return !(inMemory ? subscription.inMemory(priority) : subscription.logged(priority)).isSettled(queueOffset);
    }

    /** Reserves the delivery of a destination's message that was just appended, so that it need not wait for a second batch. */
    public void reserveAppended(Destination destination, int priority) {
        List<Subscription> all = destination.subscriptions();
        for (int i = 0; i < all.size(); i++) {
            Feed feed = feeds.get(all.get(i));
            if (feed != null) feed.reserveAppended(priority);
        }
    }

    /** Where the state notes that a subscription has news. */
    Queue<Feed> withNews() {
        return withNews;
    }

    private void collectNews() {
        while (!withNews.isEmpty()) withNews.poll().collectNews();
    }

    @Override
    public boolean run() {
        dueDeadLetters.goOn();
        beginWork();
        collectNews();
        boolean deferredGoFirst = wereDeferredSkipped;
        if (deferredGoFirst) serveDeferred();
        long sharedUsed = 0;
        for (int turns = ready.size(); turns > 0; turns--) {
            Feed feed = ready.poll();
            if (deferIfOverBudget(feed)) continue;
            long now = clock.nanoTime();
            long earned = earnings.of(feed.earned(), now);
            long shared = waiting.isEmpty() ? SHARED_NANOS - sharedUsed : 0;
            if (earned < LEAST_NANOS && shared <= 0) waiting.add(feed);
            else sharedUsed += serve(feed, now, earned + Math.max(0, shared));
        }
        for (int turns = waiting.size(); turns > 0 && sharedUsed < SHARED_NANOS; turns--) {
            Feed feed = waiting.poll();
            if (deferIfOverBudget(feed)) continue;
            long nanos = waiting.isEmpty() ? Math.max(SLICE_NANOS, SHARED_NANOS - sharedUsed) : SLICE_NANOS;
            sharedUsed += serve(feed, clock.nanoTime(), nanos);
        }
        wereDeferredSkipped = !deferredGoFirst && deferred.size() > 0 && isWorkUsedUp();
        if (!deferredGoFirst) serveDeferred();
        earnings.turnEnds();
        beginWork();
        collectNews();
        return !ready.isEmpty() || !waiting.isEmpty() || deferred.size() > 0;
    }

    private boolean deferIfOverBudget(Feed feed) {
        if (!feed.isOverSelectorBudget()) return false;
        deferred.add(feed);
        return true;
    }

    private void serveDeferred() {
        long usedNanos = 0;
        for (int turns = deferred.size(); turns > 0 && usedNanos < SHARED_NANOS && !isWorkUsedUp(); turns--) {
            usedNanos += serve(deferred.next(), clock.nanoTime(), SLICE_NANOS);
        }
    }

    private long serve(Feed feed, long now, long nanos) {
        feed.leftReadyList();
        boolean more = dispatch(feed, now, nanos);
        long after = clock.nanoTime();
        long unearned = earnings.spend(feed.earned(), Math.max(0, after - now), after);
        if (more && feed.joinReadyList() && !deferIfOverBudget(feed))
            (after - now >= nanos ? waiting : ready).add(feed);
        return unearned;
    }

    private boolean dispatch(Feed feed, long now, long nanos) {
        turnUntilNanos = now + nanos;
        hasTurn = true;
        try {
            Feed.Conflation conflation = feed.conflate();
            if (conflation != Feed.Conflation.DONE) return conflation == Feed.Conflation.UNFINISHED;
            return !pauses.holdsBack(feed) && feed.dispatch(TURN_MESSAGES);
        } finally {
            hasTurn = false;
        }
    }

    /** Whether what is handed out now has taken its time: the rest waits for another turn. */
    boolean isTurnOver() {
        return hasTurn && clock.nanoTime() - turnUntilNanos >= 0;
    }

    private void beginWork() {
        workBegan = Selector.workSoFar();
    }

    /** What selectors have cost since the last cycle, or in this one. */
    public long workOfThisTurn() {
        return Selector.workSoFar() - workBegan;
    }

    /**
     * Whether selectors have cost so much since the last cycle, or in this one, that everything else comes first. What is
     * not evaluated now is evaluated in a later cycle.
     */
    boolean isWorkUsedUp() {
        return workOfThisTurn() > MOST_WORK;
    }

    /** What a feed can hand out in one turn, before something is answered; true when there may be more. */
    boolean runOnce(Feed feed) {
        long now = clock.nanoTime();
        boolean more = dispatch(feed, now, SLICE_NANOS);
        long after = clock.nanoTime();
        earnings.spend(feed.earned(), Math.max(0, after - now), after);
        return more;
    }

    /** Begins something short that is done before a request is answered; {@link #isTurnOver} says when it has to end. */
    void beginSlice() {
        turnUntilNanos = clock.nanoTime() + SLICE_NANOS;
        hasTurn = true;
    }

    void endSlice() {
        hasTurn = false;
    }

    /** Sets the receiver of delivery counts, which is created after the dispatcher. */
    public void reportDeliveriesTo(SendSlices slices) {
        sendSlices = slices;
    }

    /** Reports a run of deliveries, whose size is estimated from the last one. */
    void reportDeliveries(Subscription subscription, int messages, long backlogMessages) {
        if (sendSlices != null)
            sendSlices.delivered(subscription, messages, (long) messages * message.size(), backlogMessages);
    }

    void ready(Feed feed) {
        if (feed.joinReadyList()) ready.add(feed);
    }

    // ---- unselected messages of topics

    /** Returns null if the subscription takes every message. */
    public SubscriptionSweep sweepOf(Subscription subscription) {
        Feed feed = feeds.get(subscription);
        return feed == null ? null : feed.sweep();
    }

    /** @param listener called now for each sweep that has a backlog, and whenever its topic gets a message */
    public void onSweepDue(java.util.function.Consumer<SubscriptionSweep> listener) {
        whenSweepDue = listener;
        for (Destination destination : state.destinations()) {
            for (Subscription subscription : destination.subscriptions()) {
                SubscriptionSweep sweep = sweepOf(subscription);
                if (sweep != null && subscription.unsettled() > 0) listener.accept(sweep);
            }
        }
    }

    void sweepDue(SubscriptionSweep sweep) {
        whenSweepDue.accept(sweep);
    }

    /** @param listener called when a bounded subscription has new messages, however they have arrived */
    public void onBoundedBacklogGrew(java.util.function.Consumer<Subscription> listener) {
        whenBoundedBacklogGrew = listener;
    }

    void boundedBacklogGrew(Subscription subscription) {
        whenBoundedBacklogGrew.accept(subscription);
    }

    // ---- reservations

    /** Without room in the log nothing is reserved: the feed waits for it, see {@link #retryWithoutRoom}. */
    void reserve(Feed feed, Reservations reservations, int priority, long upTo) {
        try {
            journal.append(new DeliveryReserved(feed.subscription().id(), priority, upTo));
        } catch (StoreException e) {
            waitForRoom(feed, e);
            return;
        }
        reserved(new Reservation(feed, reservations, priority, upTo, null));
    }

    /** Reserves these alone: the log says of each that it may have been delivered. Without room as {@link #reserve}. */
    void reserveSingly(Feed feed, Reservations reservations, int priority, OffsetRanges singles) {
        try {
            Returned.appendTo(journal, feed.subscription().id(), priority, singles, false);
        } catch (StoreException e) {
            waitForRoom(feed, e);
            return;
        }
        reservations.reserved(singles);
        reserved(new Reservation(feed, reservations, priority, 0, singles));
    }

    private void reserved(Reservation reservation) {
        reservation.feed().reservationWritten();
        whenCommitted(reservation);
    }

    DeadLetters deadLetters() {
        return deadLetters;
    }

    public Redeliveries redeliveries() {
        return redeliveries;
    }

    public FailureStatus failureStatus() {
        return new FailureStatus(this);
    }

    public CircuitBreakers breakers() {
        return breakers;
    }

    /** Runs something when all that was appended until now is committed. */
    void whenCommitted(Runnable then) {
        ledger.whenCommitted(log.endOffset(), then);
    }

    /** @throws StoreException the failure, unless it passes: a full disk, or no more files */
    void waitForRoom(Feed feed, StoreException failure) {
        if (!failure.error().isPassing()) throw failure;
        withoutRoom.add(feed);
    }

    @Override
    public boolean lacksRoom() {
        return !withoutRoom.isEmpty();
    }

    @Override
    public void retryWithoutRoom() {
        List<Feed> waiting = List.copyOf(withoutRoom);
        withoutRoom.clear();
        for (Feed feed : waiting) feed.everythingAvailable();
    }

    /** Destinations' subscriptions that wait for a turn. */
    public int waitingFeeds() {
        return waiting.size() + deferred.size();
    }

    /** Returns the feeds that were made so far. */
    Map<Subscription, Feed> feeds() {
        return Collections.unmodifiableMap(feeds);
    }

    // ---- redelivery delays

    /** @param listener told once when messages wait for their redelivery, until {@link #releaseDelayed} is called */
    public void onDelayed(Runnable listener) {
        whenDelayed = listener;
    }

    void delayed(Feed feed) {
        withDelayed.add(feed);
        if (toldOfDelayed) return;
        toldOfDelayed = true;
        whenDelayed.run();
    }

    /** Makes ready whose delay is over. Returns when the next is due, monotonic ms, {@link Long#MAX_VALUE} for never. */
    public long releaseDelayed() {
        toldOfDelayed = false;
        long now = monotonicMillis();
        return withDelayed.release(now, feed -> feed.releaseDelayed(now));
    }

    /** The end of a subscription: it gets no more turns. */
    void forget(Feed feed) {
        feeds.remove(feed.subscription(), feed);
        withDelayed.remove(feed);
        withoutRoom.remove(feed);
        pauses.forget(feed);
        feed.forgetLastValues();
        feed.discardBreaker();
        if (feed.isInReadyList()) {
            ready.remove(feed);
            waiting.remove(feed);
            deferred.remove(feed);
            feed.leftReadyList();
        }
    }

    /** Those of all consumers and subscriptions. */
    public Selectors selectors() {
        return selectors;
    }

    ShardState state() {
        return state;
    }

    Journal journal() {
        return journal;
    }

    /** How the loaded message came to where it is; null when it was sent there. */
    Trail trailOf(Subscription subscription) {
        Destination holder = subscription.destination();
        String topic = holder.isPattern() ? message.topic() : null;
        return forwarder.trailOf(message.trail(), message.destinationId(), topic, holder, message.ref());
    }

    /** The {@link DeliveryProperties} of the loaded message. */
    Map<String, Object> deliveryProperties(Subscription subscription) {
        return DeliveryProperties.of(trailOf(subscription), message.details());
    }

    /** The time of the message that a {@link Browser} is showing. */
    public long shownTimeMillis() {
        return message.timeMillis();
    }

    /** The subscription that dead-lettered the message that a {@link Browser} is showing; null for none, or if it is gone. */
    public Subscription shownDeadLetteredBy() {
        int id = message.deadLetteredBy();
        return id == 0 ? null : state.durableSubscription(id);
    }

    StoredMessage message() {
        return message;
    }

    Clock clock() {
        return clock;
    }

    /** Reads a clock that nobody sets. Unlike nanoTime it is never negative, so 0 can stand for "at once". */
    public long monotonicMillis() {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - originNanos);
    }

    RedeliveryRules redeliveryRules() {
        return redeliveryRules;
    }

    /** What branches of distributed transactions hold. */
    public BranchKeys branchKeys() {
        return branchKeys;
    }

    /** Takes messages from one queue to another. */
    public Forwarder forwarder() {
        return forwarder;
    }

    public QueueModes queueModes() {
        return queueModes;
    }

    public HeapThrottle throttle() {
        return throttle;
    }

    public Pauses pauses() {
        return pauses;
    }

    public RetryPermits retryPermits() {
        return retryPermits;
    }

    /** What becomes of expired messages. */
    public ExpiredMessages expired() {
        return expired;
    }

    public Tracer tracer() {
        return tracer;
    }

    /** Sets the source of positions, which is created after the dispatcher. */
    public void findPositionsWith(DeliveryPositions source) {
        positions = source;
    }

    DeliveryPositions positions() {
        return positions;
    }

    /** Records a trace event. Unless the message was delivered, call this before it is settled. */
    public void trace(TraceEvent.Type type, WaitingMessage message, String detail) {
        tracer.record(
                type, message.subscription(), message.priority(), message.queueOffset(), message.inMemory(), detail);
    }
}
