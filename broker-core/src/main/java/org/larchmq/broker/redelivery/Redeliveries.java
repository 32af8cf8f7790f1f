package org.larchmq.broker.redelivery;

import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.larchmq.broker.deadletter.WaitingMessage;
import org.larchmq.broker.delivery.Consumer;
import org.larchmq.broker.delivery.Feed;
import org.larchmq.broker.delivery.FeedPolicies;
import org.larchmq.broker.delivery.HeldMessages;
import org.larchmq.broker.delivery.RedeliveryRules;
import org.larchmq.broker.delivery.Settling;
import org.larchmq.broker.journal.AckList;
import org.larchmq.broker.journal.Journal;
import org.larchmq.broker.journal.OffsetRanges;
import org.larchmq.broker.journal.SettlementEntry.RetryLater;
import org.larchmq.broker.journal.SettlementEntry.Returned;
import org.larchmq.broker.order.Place;
import org.larchmq.broker.outage.CircuitBreaker;
import org.larchmq.broker.outage.FailedBatch;
import org.larchmq.broker.outage.HungWorkers;
import org.larchmq.broker.session.OnReturn;
import org.larchmq.broker.session.TraceEvent;
import org.larchmq.broker.state.Cursor;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.ShardState;
import org.larchmq.broker.state.Subscription;
import org.larchmq.broker.state.SubscriptionPolicy;
import org.larchmq.broker.state.Traffic;
import org.larchmq.broker.trace.Tracer;
import org.larchmq.message.Trail;
import org.larchmq.store.io.Clock;

/**
 * Gives messages that a consumer holds back to their subscription: for another attempt, or to the dead-letter queue when
 * there were enough. Shard thread only.
 */
public final class Redeliveries {
    /** Messages that one entry returns, so that the log takes all of them or none. */
    private static final int RETURNS_OF_AN_ENTRY = 1024;
    /** The delay of a message that would be given up if the disk had room for it. */
    private static final long NO_ROOM_DELAY_MILLIS = 10_000;

    private static final String FAILED = "rolled back or recovered";
    private static final String XA_ROLLBACK = "XA rollback";
    private static final String SEND_REFUSED = "the broker refused a send of its transaction";
    private static final String PAUSED = "its consumer has paused the deliveries";
    private static final String CONNECTION_LOST = "the consumer's connection was lost";
    private static final String BRANCH_LOST = "its transaction was abandoned";

    private final ShardState state;
    private final Journal journal;
    private final RedeliveryRules rules;
    private final DeadLetters deadLetters;
    private final Tracer tracer;
    private final Function<Subscription, Feed> feeds;
    private final Clock clock;
    private final LongSupplier monotonicMillis;
    private final Map<Object, RefusalBackoff> refusals = new WeakHashMap<>();

    /**
     * What is known of an attempt that failed.
     *
     * @param consumer null if a branch had the message
     * @param isLogged whether the log has counted it already
     */
    record Attempt(Consumer consumer, OnReturn said, boolean isLogged) {
        static final Attempt OF_A_BRANCH = new Attempt(null, OnReturn.NOTHING_SAID, false);
        static final Attempt OF_A_LOST_BRANCH = new Attempt(null, OnReturn.causedBy(BRANCH_LOST), false);
        static final Attempt LOGGED = new Attempt(null, OnReturn.NOTHING_SAID, true);

        String describeConsumer() {
            return consumer == null ? "" : consumer.describe();
        }

        String describeCause() {
            return !said.cause().isEmpty() ? said.cause() : isLogged ? XA_ROLLBACK : FAILED;
        }
    }

    public Redeliveries(
            ShardState state,
            Journal journal,
            RedeliveryRules rules,
            DeadLetters deadLetters,
            Tracer tracer,
            Function<Subscription, Feed> feeds,
            Clock clock,
            LongSupplier monotonicMillis) {
        this.state = state;
        this.journal = journal;
        this.rules = rules;
        this.deadLetters = deadLetters;
        this.tracer = tracer;
        this.feeds = feeds;
        this.clock = clock;
        this.monotonicMillis = monotonicMillis;
    }

    /**
     * @param seen whether an application has seen the messages, which makes it an attempt that counts
     * @return how many of them it had held
     */
    public int giveBack(Consumer consumer, long fromSequence, long count, boolean seen) {
        HeldMessages held = consumer.held();
        long from = Math.max(fromSequence, held.firstSequence());
        long to = Math.min(fromSequence + count, held.nextSequence());

        int given = 0;
        for (long sequence = from; sequence < to; ) {
            if (!held.isHeld(sequence)) {
                sequence = held.after(sequence);
                continue;
            }
            long end = seen ? endOfFailedRun(consumer, sequence, to) : sequence;
            if (end == sequence) giveBackOne(consumer, sequence, seen ? OnReturn.NOTHING_SAID : null);
            else giveBackRun(consumer, sequence, end);
            long after = Math.max(end, sequence + 1);
            given += (int) (after - sequence);
            sequence = after;
        }
        return given;
    }

    /** Gives back a message after an attempt, with what the application says about it. Returns whether it had held it. */
    public boolean giveBack(Consumer consumer, long sequence, OnReturn said) {
        if (!consumer.held().isHeld(sequence)) return false;
        giveBackOne(consumer, sequence, said);
        return true;
    }

    /**
     * Counts a failed first attempt, and leaves the message with the consumer, which has begun the second; see {@link org.larchmq.broker.delivery.RetryPermits}.
     * The permit is not checked, because its withdrawal may have crossed the report. Each message can be retried like this only once.
     */
    public void retriedLocally(Consumer consumer, long sequence, OnReturn said) {
        HeldMessages held = consumer.held();
        Feed feed = consumer.feed();
        if (!held.isHeld(sequence) || feed.subscription().isGone()) return;
        long offset = held.queueOffset(sequence);
        var message = new WaitingMessage(feed.subscription(), held.priority(sequence), offset, held.inMemory(sequence));
        if (message.cursor().isSettled(offset) || message.cursor().attempts(offset) > 0) return;
        record(message, new Attempt(consumer, said, false), 0);
        feed.handOver().countDelivery(2);
        consumer.retried(sequence);
        CircuitBreaker breaker = CircuitBreaker.of(feed);
        if (breaker != null)
            breaker.failed(consumer, held.place(sequence), 1, deadLetters.isExhausted(message, 1), said);
    }

    /** Leaves the message of a consumer's last delivery in its queue, unsettled and for nobody, as any that is damaged. */
    public void setLastAside(Consumer consumer) {
        HeldMessages held = consumer.held();
        long last = held.nextSequence() - 1;
        if (!held.isHeld(last)) return;
        consumer.feed().heldKeys().settled(held.priority(last), held.queueOffset(last), held.inMemory(last));
        held.remove(last);
    }

    /**
     * Where deliveries end that begin here, and that one entry returns: logged messages of the same priority, held, with
     * attempts left, and with the same delay. {@code from} when the first is none of these.
     */
    private long endOfFailedRun(Consumer consumer, long from, long to) {
        HeldMessages held = consumer.held();
        Subscription subscription = consumer.feed().subscription();
        if (subscription.isGone() || !subscription.isDurable() || CircuitBreaker.of(consumer.feed()) != null)
            return from;
        int priority = held.priority(from);
        Cursor cursor = subscription.logged(priority);
        long limit = Math.min(to, from + RETURNS_OF_AN_ENTRY);
        long delay = delayAfter(1 + cursor.attempts(held.queueOffset(from)), subscription);
        long end = from;
        for (; end < limit && held.isHeld(end) && !held.isExcused(end); end++) {
            long offset = held.queueOffset(end);
            if (held.inMemory(end) || held.priority(end) != priority || cursor.isSettled(offset)) break;
            int attempts = 1 + cursor.attempts(offset);
            if (attempts >= rules.maxDeliveries(subscription)
                    || consumer.feed().policies().excuses(held.place(end))
                    || HungWorkers.hasExhausted(consumer.feed(), held.place(end))
                    || delayAfter(attempts, subscription) != delay) break;
        }
        return end;
    }

    private void giveBackRun(Consumer consumer, long from, long end) {
        HeldMessages held = consumer.held();
        Subscription subscription = consumer.feed().subscription();
        int priority = held.priority(from);
        OffsetRanges offsets = new OffsetRanges();
        for (long sequence = from; sequence < end; sequence++) offsets.add(held.queueOffset(sequence));
        int attempts = 1 + subscription.logged(priority).attempts(held.queueOffset(from));
        long delay = delayAfter(attempts, subscription);
        logDelay(delay, subscription, priority, offsets);
        Returned.appendTo(journal, subscription.id(), priority, offsets, true);
        for (long sequence = from; sequence < end; sequence++) {
            long offset = held.queueOffset(sequence);
            traceReturn(subscription, priority, offset, false, FAILED);
            makeReadyAfter(delay, subscription, priority, offset, false);
            held.release(sequence);
        }
    }

    /**
     * What a lost connection's consumer holds goes back. The last message that its application is known to have been handed
     * counts as an attempt, if it is still held; the others may have been seen, or not, which is only flagged. A client says
     * so before it hands over what was delivered before: what ends it each time is given up in the end, and what came before
     * that in the same batch is not.
     */
    public void giveBackAll(Consumer consumer) {
        HeldMessages held = consumer.held();
        Subscription subscription = consumer.feed().subscription();
        if (subscription.isGone()) {
            held.clear();
            return;
        }
        long attempted = consumer.lastHanded();
        // An implicit group exists only while its consumers do, so it could not wait for a redelivery delay.
        if (held.isHeld(attempted)
                && !consumer.isOrdered()
                && !subscription.has(SubscriptionPolicy.DISCONNECT_COUNTS_NO_ATTEMPT))
            giveBackOne(consumer, attempted, OnReturn.causedBy(CONNECTION_LOST));
        long from = held.firstSequence();
        long to = held.nextSequence();
        flagAll(consumer, from, to);
        for (long sequence = from; sequence < to; sequence = held.after(sequence)) {
            if (held.isHeld(sequence)) letGo(consumer, sequence, 0);
        }
    }

    /** Requeues messages that an application may have seen: they are flagged as redelivered, and no attempt counts. */
    public void giveBackFlagged(Consumer consumer, long fromSequence, int count) {
        HeldMessages held = consumer.held();
        long to = Math.min(fromSequence + count, held.nextSequence());
        if (!consumer.feed().subscription().isGone())
            flagAll(consumer, Math.max(fromSequence, held.firstSequence()), to);
        giveBack(consumer, fromSequence, count, false);
    }

    private void flagAll(Consumer consumer, long from, long to) {
        HeldMessages held = consumer.held();
        Subscription subscription = consumer.feed().subscription();
        OffsetRanges[] maybe = new OffsetRanges[Destination.PRIORITIES];
        for (long sequence = from; sequence < to; sequence = held.after(sequence)) {
            if (!held.isHeld(sequence)) continue;
            int priority = held.priority(sequence);
            long offset = held.queueOffset(sequence);
            if (held.inMemory(sequence)) {
                state.returnInMemory(subscription, priority, offset, false);
            } else if (!subscription.isDurable()) {
                state.returnSoft(subscription, priority, offset, false);
            } else {
                if (maybe[priority] == null) maybe[priority] = new OffsetRanges();
                maybe[priority].add(offset);
                consumer.feed().handouts().reservations(priority).maybeSeen(offset);
            }
        }
        for (int priority = 0; priority < maybe.length; priority++) {
            if (maybe[priority] != null) {
                Returned.appendTo(journal, subscription.id(), priority, maybe[priority], false);
            }
        }
    }

    /** @param said null when no application has seen the message */
    private void giveBackOne(Consumer consumer, long sequence, OnReturn said) {
        if (consumer.feed().subscription().isGone()) {
            consumer.held().remove(sequence);
            return;
        }
        if (said == null) {
            letGo(consumer, sequence, 0);
            return;
        }
        HeldMessages held = consumer.held();
        int priority = held.priority(sequence);
        long offset = held.queueOffset(sequence);
        boolean inMemory = held.inMemory(sequence);
        WaitingMessage message = new WaitingMessage(consumer.feed().subscription(), priority, offset, inMemory);
        Attempt attempt = new Attempt(consumer, said, false);
        if (held.isExcused(sequence)) sendRefused(message, attempt);
        else attemptFailed(message, attempt);
        held.release(sequence);
    }

    /** An application has seen a message, and did not settle it. */
    void attemptFailed(WaitingMessage message, Attempt reported) {
        Subscription subscription = message.subscription();
        int priority = message.priority();
        long offset = message.queueOffset();
        boolean inMemory = message.inMemory();
        Cursor cursor = message.cursor();
        if (subscription.isGone()) return;
        if (cursor.isSettled(offset)) {
            feeds.apply(subscription).cameBackSettled(priority, offset, inMemory);
            return;
        }
        Attempt attempt = withNote(message, reported);
        if (!attempt.isLogged
                && !attempt.said.isDeadLetter()
                && feeds.apply(subscription).policies().excuses(message.place())) {
            requeueExcused(message, attempt.said);
            return;
        }
        int attempts = cursor.attempts(offset) + (attempt.isLogged ? 0 : 1);
        OnReturn said = attempt.said;
        CircuitBreaker breaker = said.isDeadLetter() ? null : CircuitBreaker.of(feeds.apply(subscription));
        if (breaker != null)
            breaker.failed(
                    attempt.consumer, message.place(), attempts, deadLetters.isExhausted(message, attempts), said);

        boolean isDue = said.isDeadLetter() ? deadLetters.mayDeadLetter(message) : deadLetters.isDue(message, attempts);
        boolean isParked = isDue && !said.isDeadLetter() && parksItsGroup(message);
        traceReturn(
                subscription,
                priority,
                offset,
                inMemory,
                (isParked ? "parked: " : "") + Trail.cut(attempt.describeCause(), Trail.CAUSE_CHARS));
        if (isParked) requeue(message, attempt, 0);
        else if (isDue) deadLetter(message, attempts, attempt);
        else retry(message, attempts, attempt, breaker);
    }

    /** Adds what the application has requested, if a branch had the message. A consumer's request comes with its return. */
    private Attempt withNote(WaitingMessage message, Attempt attempt) {
        if (attempt.consumer != null) return attempt;
        OnReturn note = BranchNotes.get(feeds.apply(message.subscription()), message.place());
        return note.equals(OnReturn.NOTHING_SAID) ? attempt : new Attempt(null, note, attempt.isLogged);
    }

    /**
     * Requeues a message whose transaction has failed because the broker refused a send. It is delayed and flagged as redelivered,
     * but uses up no attempt. A repetition writes nothing, because the reason may be a full disk. An unconditional request for a dead
     * letter still applies.
     */
    void sendRefused(WaitingMessage message, Attempt reported) {
        Subscription subscription = message.subscription();
        int priority = message.priority();
        long offset = message.queueOffset();
        if (subscription.isGone()) return;
        Feed feed = feeds.apply(subscription);
        if (message.cursor().isSettled(offset)) {
            feed.cameBackSettled(priority, offset, message.inMemory());
            return;
        }
        Attempt attempt = withNote(message, reported);
        if (attempt.said.isDeadLetter() && !attempt.said.unlessExcused()) {
            attemptFailed(message, attempt);
            return;
        }
        flag(message);
        traceReturn(subscription, priority, offset, message.inMemory(), SEND_REFUSED);
        subscription.destination().count(Traffic.Event.EXCUSED, 1);

        long requested = attempt.said.retryAfterMillis();
        long delay = Math.max(
                requested,
                refusals.computeIfAbsent(feed.identity(), absent -> new RefusalBackoff())
                        .refused(monotonicMillis.getAsLong()));
        long place = message.place();
        CircuitBreaker breaker = CircuitBreaker.of(feed);
        if (breaker != null) breaker.excused(attempt.consumer, place, SEND_REFUSED);
        makeReadyAfter(delay, subscription, priority, offset, message.inMemory());
    }

    private void requeueExcused(WaitingMessage message, OnReturn said) {
        Subscription subscription = message.subscription();
        flag(message);
        traceReturn(subscription, message.priority(), message.queueOffset(), message.inMemory(), PAUSED);
        makeReadyAfter(
                Math.max(0, said.retryAfterMillis()),
                subscription,
                message.priority(),
                message.queueOffset(),
                message.inMemory());
    }

    private void flag(WaitingMessage message) {
        Subscription subscription = message.subscription();
        int priority = message.priority();
        long offset = message.queueOffset();
        if (message.inMemory()) {
            state.returnInMemory(subscription, priority, offset, false);
        } else if (!subscription.isDurable()) {
            state.returnSoft(subscription, priority, offset, false);
        } else {
            if (!message.cursor().isMaybeDelivered(offset))
                Returned.appendTo(journal, subscription.id(), priority, OffsetRanges.of(offset), false);
            feeds.apply(subscription).handouts().reservations(priority).maybeSeen(offset);
        }
    }

    private void deadLetter(WaitingMessage message, int attempts, Attempt attempt) {
        if (!attempt.said.isDeadLetter() && deadLetters.isBusy(message.subscription())) {
            record(message, attempt, 0);
            deadLetters.moveLater(message, attempts, attempt.describeConsumer(), attempt.said);
        } else if (deadLetters.hasRoomFor(message)) {
            deadLetters.move(message, attempts, attempt.describeConsumer(), attempt.said);
        } else {
            requeue(message, attempt, NO_ROOM_DELAY_MILLIS);
        }
    }

    /** @param breaker null for none */
    private void retry(WaitingMessage message, int attempts, Attempt attempt, CircuitBreaker breaker) {
        long requested = attempt.said.retryAfterMillis();
        boolean isTimedByBreaker = breaker != null && requested <= 0 && breaker.takesOver(message.place());
        long delay = requested != OnReturn.AS_SET ? requested : delayAfter(attempts, message.subscription());
        requeue(message, attempt, isTimedByBreaker ? 0 : delay);
    }

    private void requeue(WaitingMessage message, Attempt attempt, long delay) {
        record(message, attempt, delay);
        makeReadyAfter(delay, message.subscription(), message.priority(), message.queueOffset(), message.inMemory());
    }

    /** Stores an attempt and its delay, as durably as the message. */
    private void record(WaitingMessage message, Attempt attempt, long delay) {
        Subscription subscription = message.subscription();
        int priority = message.priority();
        long offset = message.queueOffset();
        if (message.inMemory()) {
            if (delay != 0) subscription.retryInMemoryLater(priority, offset, readyAtMillis(delay));
            state.returnInMemory(subscription, priority, offset, true);
        } else if (!subscription.isDurable()) {
            state.returnSoft(subscription, priority, offset, true);
        } else {
            OffsetRanges one = OffsetRanges.of(offset);
            logDelay(delay, subscription, priority, one);
            if (!attempt.isLogged) Returned.appendTo(journal, subscription.id(), priority, one, true);
        }
    }

    /** An application may have seen a message that is not in the log, or of a subscription that is not. */
    void maybeSeen(Subscription subscription, int priority, long offset, boolean inMemory) {
        Cursor cursor = inMemory ? subscription.inMemory(priority) : subscription.logged(priority);
        if (subscription.isGone()) return;
        if (cursor.isSettled(offset)) {
            feeds.apply(subscription).cameBackSettled(priority, offset, inMemory);
            return;
        }
        flag(new WaitingMessage(subscription, priority, offset, inMemory));
        traceReturn(subscription, priority, offset, inMemory, XA_ROLLBACK);
        feeds.apply(subscription).makeReady(priority, offset, inMemory, 0);
    }

    /** The log says already that a message was returned, without an attempt. */
    void readyAgain(Subscription subscription, int priority, long offset) {
        Feed feed = feeds.apply(subscription);
        feed.handouts().reservations(priority).maybeSeen(offset);
        traceReturn(subscription, priority, offset, false, XA_ROLLBACK);
        feed.makeReady(priority, offset, false, 0);
    }

    /** Whether a message stays at the head of its key after its last attempt. Nobody gets it then, see {@link org.larchmq.broker.delivery.KeyedTurns}. */
    private boolean parksItsGroup(WaitingMessage message) {
        Subscription subscription = message.subscription();
        return rules.parksKeys(subscription.destination())
                && feeds.apply(subscription)
                        .heldKeys()
                        .isHeld(message.priority(), message.queueOffset(), message.inMemory());
    }

    /** Milliseconds until the next attempt when so many have failed. */
    private long delayAfter(int attempts, Subscription subscription) {
        return rules.delayMillis(subscription, attempts);
    }

    /** To be called before the messages come back: when the log refuses, nothing has changed. */
    private void logDelay(long delay, Subscription subscription, int priority, OffsetRanges offsets) {
        if (delay == 0) return;
        journal.append(new RetryLater(subscription.id(), priority, readyAtMillis(delay), offsets));
    }

    /** Returns when a delay ends that begins now, in ms since 1970. */
    private long readyAtMillis(long delay) {
        return clock.currentTimeMillis() + delay;
    }

    /** After a start: messages wait out the rest of their redelivery delays. To be called before anything is handed out. */
    public void recovered() {
        for (Destination destination : state.destinations()) {
            for (Subscription subscription : destination.subscriptions()) {
                for (int priority = 0; priority < Destination.PRIORITIES; priority++) {
                    if (subscription.loggedIfAny(priority) != null) recovered(subscription, priority);
                }
            }
        }
    }

    private void recovered(Subscription subscription, int priority) {
        subscription
                .logged(priority)
                .backOffs()
                .forEach((offset, readyAt) -> resumeDelay(subscription, priority, offset, readyAt));
    }

    /** Holds back a message until the end of a redelivery delay that the log already has. */
    public void resumeDelay(Subscription subscription, int priority, long offset, long readyAtMillis) {
        long leftMillis = readyAtMillis - clock.currentTimeMillis();
        if (leftMillis > 0)
            feeds.apply(subscription).hasWaited(priority, offset, monotonicMillis.getAsLong() + leftMillis);
    }

    private void makeReadyAfter(long delay, Subscription subscription, int priority, long offset, boolean inMemory) {
        long readyAt = delay == 0 ? 0 : monotonicMillis.getAsLong() + delay;
        Feed feed = feeds.apply(subscription);
        BranchNotes.remove(feed, Place.of(priority, offset, inMemory));
        feed.attemptFailed(priority, offset, inMemory, readyAt);
    }

    /** Whether the failure of one of a branch's messages uses up no attempt. */
    public boolean excusesAny(AckList held) {
        for (AckList.Part part : held.parts()) {
            Subscription subscription = state.durableSubscription(part.subscriptionId());
            if (subscription != null && excusesAny(subscription, part)) return true;
        }
        return false;
    }

    boolean excusesAny(Subscription subscription, AckList.Part part) {
        FeedPolicies policies = feeds.apply(subscription).policies();
        OffsetRanges ranges = part.queueOffsets();
        for (int i = 0; i < ranges.size() && !policies.isEmpty(); i++) {
            for (long offset = ranges.from(i); offset < ranges.from(i) + ranges.count(i); offset++)
                if (policies.excuses(Place.of(part.priority(), offset, false))) return true;
        }
        return false;
    }

    /** The log says already that it was returned after an attempt: it is ready again, or goes to the dead letters. */
    void afterFailedAttempt(Subscription subscription, int priority, long offset) {
        attemptFailed(new WaitingMessage(subscription, priority, offset, false), Attempt.LOGGED);
    }

    /** Tells the circuit breakers that what a branch holds has failed together. */
    public void announceFailed(AckList held) {
        announceFailed(held.parts(), List.of());
    }

    void announceFailed(List<AckList.Part> logged, List<Settling.Received> soft) {
        FailedBatch batch = new FailedBatch();
        for (AckList.Part part : logged) {
            Subscription subscription = state.durableSubscription(part.subscriptionId());
            if (subscription != null) batch.add(feeds.apply(subscription), part.priority(), part.queueOffsets());
        }
        for (Settling.Received message : soft)
            batch.add(feeds.apply(message.subscription()), message.waiting().place());
        batch.announce();
    }

    /** Requeues a delivery without an attempt. @param readyAtMillis by the monotonic clock; 0 for now */
    void letGo(Consumer consumer, long sequence, long readyAtMillis) {
        HeldMessages held = consumer.held();
        int priority = held.priority(sequence);
        long offset = held.queueOffset(sequence);
        boolean inMemory = held.inMemory(sequence);
        held.remove(sequence);
        tracer.returnedWithoutAttempt(consumer.feed().subscription(), priority, offset, inMemory);
        consumer.feed().makeReady(priority, offset, inMemory, readyAtMillis);
    }

    private void traceReturn(Subscription subscription, int priority, long offset, boolean inMemory, String detail) {
        tracer.record(TraceEvent.Type.RETURNED, subscription, priority, offset, inMemory, detail);
    }

    /** Whether the broker has lately refused sends of the transactions of a feed's consumers. */
    boolean hasRefusals(Feed feed) {
        RefusalBackoff backoff = refusals.get(feed.identity());
        return backoff != null && backoff.isOngoing(monotonicMillis.getAsLong());
    }
}
