package org.larchmq.jms.internal.receive;

import jakarta.jms.JMSException;
import jakarta.jms.MessageListener;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.larchmq.jms.destination.LarchDestination;
import org.larchmq.jms.internal.error.JmsErrors;
import org.larchmq.jms.internal.message.ReturnNotes;
import org.larchmq.jms.internal.net.Delivered;
import org.larchmq.jms.internal.net.DeliveryBatch;
import org.larchmq.jms.internal.net.Transport;
import org.larchmq.jms.internal.options.ClientOptions;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.GroupId;
import org.larchmq.wire.FrameType;

/**
 * What one consumer has been sent, and what became of it. Guarded by the lock of its session's inbox, except for what
 * is final.
 *
 * <pre>
 * | a message is | after                                           | next                                              |
 * | buffered     | its delivery                                    | handed over; dropped (given back)                 |
 * | current      | handed to a listener, or held by a receiveBody  | settled; delivered; buffered, when put back       |
 * | delivered    | handed over, to be acknowledged or committed    | acknowledged by that; given back; see Requeue     |
 * | settled      | consumed in an automatic mode                   | acknowledged with the next flush                  |
 * | unreadable   | this client cannot read it                      | given back with the next flush, as after an attempt |
 * | outlived     | it expired while it waited here                 | given back with the next flush, unseen            |
 * | failed       | its listener has recovered, and it has a key    | given back with the next flush; see FailedKeys    |
 * | a follower   | an earlier one of its key has failed            | dropped in its turn: the broker takes it back     |
 * </pre>
 */
public final class ConsumerInbox implements ReturnNotes {
    /** After so many second deliveries in a row were processed, the consumer is taken to be in a replay. */
    private static final int REPLAY_THRESHOLD = 2048;

    private final int id;
    private final SessionInbox session;
    private final LarchDestination destination;
    private final boolean tracked;
    private final boolean lent;
    private final Credit credit;
    private final int requestTimeoutMillis;
    private final MessageBuffer buffer = new MessageBuffer();
    private final AckRanges delivered = new AckRanges();
    private final SeenKeys keys = new SeenKeys();
    private final SeenMessages seen;
    private boolean isTrackingAdvised;
    private final Notes notes = new Notes(delivered);
    private final AckRanges settled = new AckRanges();
    private final AckRanges unreadable = new AckRanges();
    private final AckRanges outlived = new AckRanges();
    private final ExpiredReturns expiredReturns = new ExpiredReturns();
    private final FailedKeys failed = new FailedKeys();
    private final IdleState idle = new IdleState();
    private boolean shared;
    private boolean split;
    private volatile ConsumerPartitions partitions;
    private volatile boolean retired;
    private Delivered current;
    private Delivered lastTaken; // null unless more messages were buffered behind it
    private JMSException refusal;
    private final AtomicInteger arrivals = new AtomicInteger();
    private long lastSeen;
    private long timedOutUpTo;
    /** XA branches may hold deliveries up to this one; 0 for none. */
    private long passedUpTo;

    private boolean isRetryPermitted;
    private boolean isPaced;
    private boolean hasPausedLate;
    private boolean isLastExpired;
    private int losses;
    private int handedAfter;
    private int reclaims;
    private int handedAfterReclaims;
    /** The first sequence of the latest reclaim. */
    private long reclaimedFrom;

    private volatile int recoveries;
    private Thread recoveredBy;
    private boolean announced;
    private long secondDeliveries;
    private MessageListener listener;
    private boolean ready;
    private boolean dirty;
    private boolean closed;
    private JMSException failure;
    private ConsumerCreation creation;
    /** The inbox that has lent the messages; otherwise this one. */
    private ConsumerInbox origin = this;

    /** @param tracked whether the broker waits for acknowledgements */
    public ConsumerInbox(
            int id, SessionInbox session, LarchDestination destination, boolean tracked, ClientOptions options) {
        this(
                id,
                session,
                destination,
                tracked,
                false,
                new Credit(options.prefetch(), options.prefetchBytes()),
                options.requestTimeoutMillis());
    }

    private ConsumerInbox(
            int id,
            SessionInbox session,
            LarchDestination destination,
            boolean tracked,
            boolean lent,
            Credit credit,
            int requestTimeoutMillis) {
        this.id = id;
        this.session = session;
        this.destination = destination;
        this.tracked = tracked;
        this.lent = lent;
        this.credit = credit;
        this.requestTimeoutMillis = requestTimeoutMillis;
        seen = newSeenMessages();
    }

    /** Makes an inbox in another session for messages of this consumer. Credit and end of the consumer stay here. */
    ConsumerInbox lentTo(SessionInbox borrower) {
        Credit none = new Credit(credit.prefetch(), credit.prefetchBytes());
        var inbox = new ConsumerInbox(id, borrower, destination, tracked, true, none, requestTimeoutMillis);
        inbox.origin = this;
        return inbox;
    }

    /** Whether the consumer at the broker belongs to another session, which has lent its messages to this one. */
    public boolean isLent() {
        return lent;
    }

    public int id() {
        return id;
    }

    public SessionInbox session() {
        return session;
    }

    public LarchDestination destination() {
        return destination;
    }

    public boolean isTracked() {
        return tracked;
    }

    /** Whether other consumers may compete for its messages: it reads a queue or a shared subscription. */
    public boolean isShared() {
        return shared;
    }

    public void setShared(boolean isShared) {
        shared = isShared;
    }

    /** Begins with a small prefetch, because whatever is left of it at the close must be delivered again. */
    public void startSlowly() {
        credit.startSlowly();
    }

    /** Whether the application's consumer reads other shards too, so that a receiver must not wait for this one alone. */
    boolean isSplit() {
        return split;
    }

    /** All inboxes of the application's consumer; null for lent messages, and until the broker has made this one. */
    public ConsumerPartitions partitions() {
        return partitions;
    }

    /** Whether both belong to one consumer of the application. @param other may be null */
    boolean isPartOfSameConsumer(ConsumerInbox other) {
        return other != null && other.partitions == partitions;
    }

    void belongsTo(ConsumerPartitions owner) {
        partitions = owner;
    }

    /** Limits this inbox to its share of the prefetch. */
    void split(int partitions) {
        split = true;
        credit.divide(partitions);
    }

    /** Whether the shard no longer has a partition of the destination. Any thread. */
    public boolean isRetired() {
        return retired;
    }

    void retire() {
        retired = true;
        credit.connectionLost();
        if (tracked) dropBuffered();
    }

    /** Whether the broker sends a message only after an ASK, because of {@code consumers.rate}. */
    boolean isPaced() {
        return isPaced;
    }

    void setPaced(boolean isSo) {
        isPaced = isSo;
    }

    /** Whether an application that waits for this consumer gets nothing until it sends an ASK. */
    boolean mustAsk() {
        return isPaced && !idle.hasAsked() && !hasMessages() && !closed && !retired;
    }

    IdleState idle() {
        return idle;
    }

    /** Whether each message is asked for; otherwise the broker sends messages ahead. */
    public boolean isOnDemand() {
        return credit.prefetch() == 0;
    }

    /** The request that makes the consumer at the broker. */
    public ConsumerCreation creation() {
        return creation;
    }

    public void setCreation(ConsumerCreation frame) {
        creation = frame;
    }

    /**
     * Forgets everything. The broker delivers all unacknowledged messages again, under other numbers.
     *
     * @return whether the application holds unacknowledged messages
     */
    boolean connectionLost() {
        boolean held = !delivered.isEmpty();
        losses++;
        if (isOnDemand() && listener == null && hasMessages()) credit.setWanted(true); // a receiver may wait for it
        if (tracked || lent) buffer.drop(); // other messages are settled, and would not come again
        forgetDelivered();
        settled.clear();
        unreadable.clear();
        outlived.clear();
        failed.connectionLost();
        credit.connectionLost();
        idle.reset();
        current = null;
        lastSeen = 0;
        timedOutUpTo = 0;
        passedUpTo = 0;
        isRetryPermitted = false;
        isPaced = false;
        announced = false;
        secondDeliveries = 0;
        dirty = false;
        return held;
    }

    // Buffered messages.

    /** Counts the delivered batches and the recalls. Any thread. */
    public int arrivals() {
        return arrivals.get();
    }

    void countArrival() {
        arrivals.incrementAndGet();
    }

    void add(DeliveryBatch batch) {
        countArrival();
        failed.arrived(batch);
        buffer.add(batch);
        idle.reset();
        credit.setDemanded(false);
    }

    /** Adds a message of another session's consumer, whose credit is counted there. */
    void addLent(Delivered message) {
        buffer.add(message);
    }

    boolean hasMessages() {
        return !buffer.isEmpty();
    }

    /** Returns the next message and leaves it there; there must be one. */
    Delivered look() {
        Delivered message = buffer.next();
        buffer.putBack(message);
        return message;
    }

    /** Takes the next message; there must be one. */
    Delivered next() {
        Delivered message = buffer.next();
        lastSeen = Math.max(lastSeen, message.sequence());
        handedAfter = losses;
        handedAfterReclaims = reclaims;
        recoveredBy = null;
        lastTaken = buffer.isEmpty() ? null : message;
        return message;
    }

    /** Makes a message that the broker does not track the next one again, as another attempt. */
    void handOverAgain(Delivered message) {
        buffer.putBack(message.again());
    }

    /** Makes the current message the next one, as if it had not been handed over. */
    void putBackCurrent() {
        if (current == null) return;
        buffer.putBack(current);
        if (!lent) lastSeen = current.sequence() - 1; // or the broker would keep it for the consumer after its close
        current = null;
    }

    /** Makes the message that a listener was about to get the next one, unless it is part of a branch already. */
    void withdrawCurrent() {
        if (current == null) return;
        delivered.removeLast(current.sequence());
        seen.removeLast(current);
        putBackCurrent();
    }

    /** Marks the current message to be given back. One that the broker does not track stays where it is. */
    void refuseCurrent() {
        if (current == null || !tracked) return;
        addDelivered(current);
        current = null;
    }

    /** Whether the broker sends this inbox messages ahead, and waits for their acknowledgements. */
    boolean isPrefetching() {
        return tracked && !lent && !isOnDemand() && !closed && !retired && failure == null;
    }

    /** Makes reclaimed messages the next ones. All that the application has seen since the first of them is settled or requeued. */
    void putInFront(List<Delivered> reclaimed) {
        if (reclaimed.isEmpty()) return;
        for (int i = reclaimed.size() - 1; i >= 0; i--) buffer.putBack(reclaimed.get(i));
        reclaims++;
        reclaimedFrom = reclaimed.get(0).sequence();
        lastSeen = reclaimedFrom - 1;
        passedUpTo = Math.min(passedUpTo, lastSeen);
    }

    void setRetryPermitted(boolean isPermitted) {
        isRetryPermitted = isPermitted;
    }

    /**
     * Whether the current message, which has failed, would come straight back from the broker. With nothing prefetched another
     * consumer may get it, and a message group lets other groups pass.
     */
    boolean mayRetryCurrent(Expiry expiry) {
        if (!isRetryPermitted || current == null || !isPrefetching() || !hasMessages()) return false;
        return current.deliveryCount() == 1
                && current.sequence() > timedOutUpTo
                && (current.isExclusive() || current.groupHash(new GroupId()) == 0)
                && !expiry.mayDiscard(current)
                && !notes.overridesRedelivery(current.sequence());
    }

    /** Makes the second attempt of the current message the next one, and writes the RETRY frame. That takes no credit. */
    void retryCurrent(ByteWriter out) {
        int mark = FrameType.RETRY.begin(out);
        out.putInt(id).putLong(current.sequence()).putShortString(notes.takeCause(current.sequence()));
        FrameType.end(out, mark);
        credit.notConsumed(current.size());
        current = current.again();
        putBackCurrent();
    }

    /** Marks the current message to be given back with its followers. Returns false when that is not possible. */
    boolean failCurrent() {
        // the broker takes back no followers of a message that has timed out
        if (current != null && current.sequence() <= timedOutUpTo) return false;
        if (current == null || !isPrefetching() || !notes.isEmpty() || !failed.add(current)) return false;
        current = null;
        return true;
    }

    /** Drops what is buffered. Returns the messages' numbers, so that they can be given back. */
    AckRanges dropBuffered() {
        lastTaken = null;
        return buffer.drop();
    }

    /**
     * Drops what is buffered and has the key of a message that the application has seen. Returns the messages' numbers, so
     * that they can be given back.
     */
    AckRanges dropFollowers() {
        return dropFollowers(keys);
    }

    /** Like {@link #dropFollowers()}, for the given message groups. */
    AckRanges dropFollowers(SeenKeys groups) {
        return groups.isEmpty() ? new AckRanges() : buffer.dropIf(groups::include);
    }

    /** Drops some buffered messages. Returns their numbers, so that they can be given back. */
    AckRanges dropIf(Predicate<Delivered> isDropped) {
        return buffer.dropIf(isDropped);
    }

    /** Like {@link #dropBuffered}, when the broker may also take back what the application has seen. */
    AckRanges timeOut() {
        timedOutUpTo = lastSeen;
        return dropBuffered();
    }

    /** Messages that are buffered. */
    int buffered() {
        return buffer.size();
    }

    /** Bytes of the messages that are buffered. Takes time for each of them. */
    long bufferedBytes() {
        return buffer.bytes();
    }

    /** Drops about half of what is buffered, or all of it while stopped. Returns the messages' numbers, so that they can be given back. */
    AckRanges dropHalf() {
        if (!failed.isEmpty()) buffer.dropIf(failed::isFollower); // the broker has those; a recall resets the credit
        if (session.state().isStoppedAtBroker(this)) return dropBuffered();
        Delivered inProgress = current != null ? current : lastTaken;
        int activeGroup = inProgress == null ? 0 : inProgress.groupHash(new GroupId());
        Set<Delivered> chosen = RecallChoice.of(buffer.messages(), hash -> hash == activeGroup || keys.has(hash));
        return buffer.dropIf(chosen::contains);
    }

    /** Number of the last message that the application has seen; 0 for none. */
    public long lastSeen() {
        return lastSeen;
    }

    /**
     * Whether the broker must learn that this message is handed over: the first one here, and each that was delivered
     * before. For the others the acknowledgements say enough. A long replay is treated like first deliveries, which saves a
     * socket write per message: a message that crashes it comes early to the next consumer, which announces it.
     */
    boolean isToAnnounce(Delivered message) {
        secondDeliveries = message.deliveryCount() == 2 ? secondDeliveries + 1 : 0;
        boolean isReplay = secondDeliveries - delivered.messages() > REPLAY_THRESHOLD;
        if (!tracked || announced && (message.deliveryCount() <= 1 || isReplay)) return false;
        announced = true;
        return true;
    }

    // What became of the messages.

    AckRanges delivered() {
        return delivered;
    }

    /** Adds a message that the application has to acknowledge or commit. */
    void addDelivered(Delivered message) {
        delivered.add(message.sequence());
        keys.add(message);
        seen.add(message);
    }

    /** The delivered messages are acknowledged, or have gone back. */
    void forgetDelivered() {
        delivered.clear();
        keys.clear();
        seen.clear();
        notes.clear();
    }

    /**
     * One message is acknowledged. Its key stays until all are, which at worst requeues more of the prefetch after a failure.
     *
     * @return false if the application does not hold that delivery
     */
    boolean forgetDelivered(int afterLosses, long sequence) {
        if (isLost(afterLosses) || !delivered.remove(sequence)) return false;
        seen.remove(sequence);
        if (delivered.isEmpty()) forgetDelivered();
        return true;
    }

    /** Returns the sequence under which the application holds a later attempt of this message; otherwise its own. */
    long heldSequenceOf(Delivered message) {
        if (delivered.contains(message.sequence())) return message.sequence();
        ByteBuffer bytes = message.frame().slice(message.at(), message.size());
        for (Delivered held : seen.messages()) {
            if (held.deliveryCount() > message.deliveryCount()
                    && held.frame().slice(held.at(), held.size()).equals(bytes)) return held.sequence();
        }
        return message.sequence();
    }

    /** The calling thread has requeued the delivered messages. */
    void recovered() {
        forgetDelivered();
        recoveries++;
        recoveredBy = Thread.currentThread();
    }

    /** How often the delivered messages were requeued. Any thread. */
    public int recoveries() {
        return recoveries;
    }

    /** Whether the calling thread has recovered, and no message was handed over since. */
    boolean hasJustRecovered() {
        return Thread.currentThread().equals(recoveredBy);
    }

    /** Whether a connection was lost since {@link #handedAfter} returned this number. */
    boolean isLost(int afterLosses) {
        return afterLosses != losses;
    }

    /** The delivered messages themselves. */
    SeenMessages seen() {
        return seen;
    }

    SeenMessages newSeenMessages() {
        return new SeenMessages(credit.prefetchBytes());
    }

    /** The keys of the delivered messages. */
    SeenKeys keys() {
        return keys;
    }

    /** What the application has said about messages that it may give back. */
    Notes notes() {
        return notes;
    }

    /** Whether the application has asked for a delay or a dead letter for a message that it still holds. */
    boolean hasRedeliveryRequests() {
        return notes.overridesAnyHeld() || (current != null && notes.overridesRedelivery(current.sequence()));
    }

    /** How many connections were lost before the last message was handed over. For the thread that has it. */
    public int handedAfter() {
        return handedAfter;
    }

    /** Like {@link #handedAfter}, for the calls of {@link #putInFront}. */
    public int handedAfterReclaims() {
        return handedAfterReclaims;
    }

    /** Whether a delivery has ended, so that its sequence may now name a later one. */
    boolean isSuperseded(int afterReclaims, long sequence) {
        return afterReclaims != reclaims && sequence >= reclaimedFrom;
    }

    /** Whether the message that was handed over last has been requeued, because its connection was lost. */
    boolean isLastHandedLost() {
        return tracked && handedAfter != losses;
    }

    @Override
    public void note(int afterLosses, int afterReclaims, long sequence, Note note) throws JMSException {
        if (tracked) awaitBroker(session.note(this, afterLosses, afterReclaims, sequence, note));
        else if (note.overridesRedelivery()) session.warnOfUntrackedNote(this);
    }

    /**
     * Waits until the broker has handled what was appended for messages of a branch. Another connection can roll that branch back,
     * and its request must not arrive first.
     *
     * @param on null if there is nothing to wait for
     */
    private void awaitBroker(Transport on) throws JMSException {
        if (on != null) on.callOrThrow(requestTimeoutMillis, AckGroups::returnNothing);
    }

    /** An XA branch is about to take over the delivered messages. */
    void passToBranch() {
        if (!delivered.isEmpty()) passedUpTo = lastSeen;
    }

    boolean hasPassedToBranch() {
        return passedUpTo > 0;
    }

    boolean mayBeInBranch(int afterLosses, long sequence) {
        return afterLosses == losses && sequence <= passedUpTo;
    }

    /** Whether the broker may have forgotten the consumer: it is closed, and its messages are settled, requeued or in a branch. */
    boolean isClosedAndEmpty() {
        return closed && (!holdsSeen() || lastSeen <= passedUpTo);
    }

    @Override
    public void pauseConsumers(long sequence, long millis) throws JMSException {
        if (!tracked)
            throw JmsErrors.illegalState(
                    "a non-durable subscriber that acknowledges automatically cannot be paused, because the"
                            + " broker keeps no message that it has sent; use a durable or shared subscription, or a transacted session");
        session.checkMayPause(this, sequence);
        List<Transport> toAwait = new ArrayList<>(1);
        toAwait.add(session.pause(this, millis));
        if (origin.partitions != null) {
            for (ConsumerInbox each : origin.partitions.all())
                if (!each.equals(origin)) toAwait.add(each.session.pause(each, millis));
        }
        JMSException lost = session.transport().end();
        if (lost != null) throw JmsErrors.again(lost);
        for (Transport each : toAwait) awaitBroker(each);
    }

    /** Notes a pause for a message that was acknowledged already. True the first time. */
    boolean takeFirstLatePause() {
        boolean isFirst = !hasPausedLate;
        hasPausedLate = true;
        return isFirst;
    }

    @Override
    public boolean isRevoked(int afterLosses, long sequence) {
        return tracked && session.isRevoked(this, afterLosses, sequence);
    }

    boolean isLostOrTimedOut(int afterLosses, long sequence) {
        return afterLosses != losses || sequence <= timedOutUpTo;
    }

    /** Remembers a note, unless its message has gone back with a lost connection. */
    void put(int afterLosses, long sequence, Note note) {
        if (afterLosses == losses) notes.put(sequence, note);
    }

    AckRanges settled() {
        return settled;
    }

    AckRanges unreadable() {
        return unreadable;
    }

    AckRanges outlived() {
        return outlived;
    }

    /** Notes a message that had expired on arrival. True the first time; the lender has seen to a lent one. */
    boolean takeFirstExpiredReturn(Delivered message) {
        return !lent && expiredReturns.add(message, credit.prefetch());
    }

    /** Whether the message that was handed over last is to be discarded (discardExpired). For the thread that has it. */
    public boolean isLastExpired() {
        return isLastExpired;
    }

    void setLastExpired(boolean isSo) {
        isLastExpired = isSo;
    }

    FailedKeys failed() {
        return failed;
    }

    /** Returns once why the listener does not get a message; null when it gets the current one. */
    public JMSException takeRefusal() {
        JMSException why = refusal;
        refusal = null;
        return why;
    }

    void setRefusal(JMSException why) {
        refusal = why;
    }

    /** The message in the listener's hands, or held by a receiver; null for none. */
    public Delivered current() {
        return current;
    }

    void setCurrent(Delivered message) {
        current = message;
    }

    /** Whether the application has seen messages that the broker has no acknowledgement of. */
    boolean holdsSeen() {
        return current != null
                || !delivered.isEmpty()
                || !settled.isEmpty()
                || !unreadable.isEmpty()
                || !outlived.isEmpty();
    }

    Credit credit() {
        return credit;
    }

    boolean isCreditDue() {
        return !closed && credit.isDue(buffer.isEmpty());
    }

    // Listener, and the end.

    public MessageListener listener() {
        return listener;
    }

    void setListener(MessageListener changed) {
        listener = changed;
    }

    /** Whether the consumer is among those with messages for a listener; see {@link ReadyConsumers}. */
    boolean isReady() {
        return ready;
    }

    void setReady(boolean isSo) {
        ready = isSo;
    }

    /** Whether the acknowledger has something to tell the broker about this consumer. */
    boolean isDirty() {
        return dirty;
    }

    void setDirty(boolean isSo) {
        dirty = isSo;
    }

    public boolean isClosed() {
        return closed;
    }

    void close() {
        closed = true;
    }

    /** Why the broker has ended the consumer; null while it has not. */
    public JMSException failure() {
        return failure;
    }

    void fail(JMSException why) {
        failure = why;
    }

    /** See {@link org.larchmq.wire.Frames.CreateConsumer#TRACKING_ADVISED}. For the thread that opens the consumer. */
    public boolean isTrackingAdvised() {
        return isTrackingAdvised;
    }

    public void setTrackingAdvised(boolean isAdvised) {
        isTrackingAdvised = isAdvised;
    }
}
