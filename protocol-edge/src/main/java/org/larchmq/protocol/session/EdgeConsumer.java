package org.larchmq.protocol.session;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.BrokerSession;
import org.larchmq.broker.session.BrokerSession.GivenBack;
import org.larchmq.broker.session.Grouping;
import org.larchmq.broker.session.MessageBodies;
import org.larchmq.broker.session.OnReturn;
import org.larchmq.broker.session.PositionAnswer;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.MessageRef;
import org.larchmq.message.ProtocolException;
import org.larchmq.message.Trail;
import org.larchmq.protocol.message.MessageReader;

/**
 * A consumer or browser with absolute credit. The listener never gets more messages than its credit, although deliveries may be
 * in flight when that is lowered: those are requeued. A byte window bounds the backlog of a listener that is not ready.
 */
@NullMarked
public final class EdgeConsumer {
    private static final int WINDOW_BYTES = 256 << 10;
    /** Keeps an unfit message from spinning in a queue that has no dead letters. */
    private static final long UNFIT_RETRY_MILLIS = 10_000;

    private static final long DECLINED_MILLIS = 500;

    /** The protocol's side of a consumer. */
    public interface Listener {
        /**
         * Takes a message, which has used one credit.
         *
         * @throws ProtocolException if this client cannot get the message: it is dead-lettered, and the credit is returned
         */
        void deliver(EdgeDelivery delivery, MessageReader message, DeliveryBody body);

        /** The broker has ended the consumer. The protocol should tell the client, and {@link #close} it. */
        void ended(Answer.Refused why);

        /** False suspends deliveries until {@link #resume}. */
        default boolean isReady() {
            return true;
        }

        /** Like {@link #isReady}, for a listener that may have something to send before this message. */
        default boolean prepareFor(MessageReader next) {
            return isReady();
        }

        /** True leaves the message to other consumers, without using credit. */
        default boolean declines(MessageReader message) {
            return false;
        }

        /** True requeues the message at once, without using credit. For a follower of {@link EdgeDelivery#continueGroup}. */
        default boolean postpones(MessageReader message) {
            return false;
        }

        /** Whether a large body may come in parts; see {@link DeliveryBody#isStreamed}. */
        default boolean canStream(MessageReader message) {
            return false;
        }
    }

    private record Queued(
            EdgeDelivery delivery, MessageReader message, DeliveryBody body, int memoryBytes, int creditBytes) {}

    private final BrokerChannel channel;
    private final int id;
    private final boolean isBrowser;
    private final Listener listener;
    private final ArrayDeque<Queued> queue = new ArrayDeque<>(2);
    private final Set<EdgeDelivery> unsettled = new LinkedHashSet<>();
    private final List<EdgeDelivery> declined = new ArrayList<>(0);
    private final List<Runnable> recalled = new ArrayList<>(0);
    private final Runnable resume = this::resume;
    private int credit;
    /** Credit that the broker has not used yet. */
    private int grantedMessages;

    private long grantedBytes;
    private long queuedBytes;
    private long lastReceived;
    private long lastDelivered;
    private long excusedUpTo;
    private long reportedIdleAfter = -1;
    /** Each message of the last round extends the next one by a millisecond, which bounds the work. */
    private int lastDeclinedCount;

    private @Nullable Runnable drained;
    /** The broker had nothing more when it was last asked. */
    private boolean isExhausted;

    private boolean isAtEnd;
    private boolean awaitsAnswer;
    private boolean isScheduled;
    private boolean isClosed;

    EdgeConsumer(BrokerChannel channel, boolean isBrowser, Listener listener) {
        this.channel = channel;
        this.id = channel.nextId();
        this.isBrowser = isBrowser;
        this.listener = listener;
    }

    void open(ObjIntConsumer<BrokerSession> request, Consumer<Answer> done) {
        channel.consumers().put(id, this);
        ask(request, answer -> {
            if (answer instanceof Answer.Refused) markClosed();
            done.accept(answer);
        });
    }

    /** Unique among the session's open consumers. */
    public int id() {
        return id;
    }

    public boolean isBrowser() {
        return isBrowser;
    }

    public boolean isClosed() {
        return isClosed;
    }

    /**
     * Whether the {@link #drain} that has just ended left no message on any shard. An empty drain alone does not show that, because a
     * pause, a back-off or a message group can withhold messages. Shards report it only to MQTT sessions.
     */
    public boolean hasDeliveredAll() {
        return isExhausted && isAtEnd;
    }

    /** Sets how many more messages the listener takes. Cancels a drain. */
    public void setCredit(int messages) {
        credit = Math.max(0, messages);
        drained = null;
        resume();
    }

    /** Delivers what is available now, within the credit; then sets the credit to 0 and calls back. */
    public void drain(Runnable done) {
        drained = done;
        if (!isBrowser) isExhausted = false;
        resume();
    }

    /** Sets the credit to 0, and calls back when all messages that were on their way are requeued. Give no credit meanwhile. */
    public void recall(Runnable done) {
        recalled.add(done);
        setCredit(0);
    }

    /** Continues after the listener was not ready. */
    public void resume() {
        if (isScheduled || isClosed) return;
        isScheduled = true;
        channel.later(() -> {
            isScheduled = false;
            advance();
        });
    }

    /** Called by the broker: only copies the message. */
    void received(
            long sequence,
            int deliveryCount,
            MessageRef stored,
            @Nullable Trail trail,
            MessageBodies.@Nullable Body parts,
            PositionAnswer.@Nullable At position,
            Grouping grouping) {
        var message = new MessageReader(stored, trail);
        var body = new DeliveryBody(channel, stored, message, parts);
        int creditBytes = stored.size() + (stored.isLarge() ? body.sizeBytes() : 0);
        var delivery = new EdgeDelivery(channel, this, sequence, deliveryCount, position, grouping);
        queue.add(new Queued(delivery, message, body, stored.size(), creditBytes));
        channel.countQueued(stored.size());
        lastReceived = sequence;
        grantedMessages--;
        grantedBytes -= creditBytes;
        queuedBytes += creditBytes;
        resume();
    }

    private void advance() {
        while (!queue.isEmpty() && credit > 0 && listener.prepareFor(queue.getFirst().message)) {
            if (!channel.host().isWritable()) {
                channel.whenWritable(resume);
                break;
            }
            if (!deliverNext()) break;
        }
        if (isClosed || awaitsAnswer) return;
        if (drained != null && isExhausted && queue.isEmpty()) credit = 0;
        if (isBrowser) browse();
        else balanceCredit();
        if (!recalled.isEmpty() && !awaitsAnswer) {
            recalled.forEach(channel::later);
            recalled.clear();
        }
        Runnable done = drained;
        if (done == null || credit > 0) return;
        drained = null;
        done.run();
    }

    /** Returns false while the body is being loaded. */
    private boolean deliverNext() {
        Queued next = queue.getFirst();
        boolean isPostponed = listener.postpones(next.message);
        if (isPostponed || listener.declines(next.message)) {
            takeFirst();
            next.body.close();
            if (isPostponed) next.delivery.release();
            else setAside(next.delivery);
            return true;
        }
        try {
            if (!next.body.load(listener.canStream(next.message), channel.door().maxMessageBytes(), resume))
                return false;
        } catch (ProtocolException e) {
            takeFirst();
            reject(next, e);
            return true;
        }
        takeFirst();
        credit--;
        try {
            listener.deliver(next.delivery, next.message, next.body);
        } catch (ProtocolException e) {
            credit++;
            reject(next, e);
        } finally {
            if (!next.body.isRetained()) next.body.close();
        }
        return true;
    }

    /** The broker would deliver a declined message again at once, so it is held for a moment while later ones pass. */
    private void setAside(EdgeDelivery delivery) {
        unsettled.remove(delivery);
        if (declined.isEmpty()) channel.schedule(this::requeueDeclined, DECLINED_MILLIS + lastDeclinedCount);
        declined.add(delivery);
    }

    private void requeueDeclined() {
        lastDeclinedCount = declined.size();
        EdgeDelivery.giveBack(channel, declined, GivenBack.UNSEEN);
        declined.clear();
    }

    private void takeFirst() {
        EdgeDelivery delivery = uncount(queue.removeFirst()).delivery;
        lastDelivered = delivery.sequence();
        if (!isBrowser) unsettled.add(delivery);
    }

    private Queued uncount(Queued removed) {
        queuedBytes -= removed.creditBytes;
        channel.countQueued(-removed.memoryBytes);
        return removed;
    }

    private void reject(Queued unfit, ProtocolException why) {
        unfit.body.close();
        String reason = "cannot be delivered over " + channel.host().protocol();
        if (isBrowser) ended(new Answer.Refused(why.code(), "a message " + reason + ": " + why.getMessage()));
        // a corrupt message cannot be forwarded: it stays with this consumer
        else if (why.code() != ErrorCode.INTERNAL)
            unfit.delivery.fail(new OnReturn(UNFIT_RETRY_MILLIS, reason, String.valueOf(why.getMessage())));
    }

    private void balanceCredit() {
        int missing = credit - queue.size() - grantedMessages;
        if (missing < 0) {
            if (grantedMessages > 0) revokeCredit(false);
            else EdgeDelivery.giveBack(channel, dropQueuedBeyond(credit), GivenBack.UNSEEN);
            return;
        }
        if (credit == 0) return;
        int missingBytes = (int) Math.max(0, WINDOW_BYTES - grantedBytes - queuedBytes);
        if (missing > 0 || missingBytes >= WINDOW_BYTES / 2) {
            grantedMessages += missing;
            grantedBytes += missingBytes;
            channel.call(broker -> broker.credit(id, missing, missingBytes));
        }
        if (!queue.isEmpty()) return;
        if (drained != null) {
            if (channel.isWritable()) revokeCredit(true);
        } else if (unsettled.isEmpty() && reportedIdleAfter != lastReceived) {
            reportedIdleAfter = lastReceived; // lets the broker recall what Java clients have prefetched
            channel.call(broker -> broker.applicationWaits(id));
        }
    }

    /** The broker first delivers what it can. If that is nothing, although there was room, it has no more. */
    private void revokeCredit(boolean isDrain) {
        long receivedBefore = lastReceived;
        long stallsBefore = channel.stalls();
        ask((broker, requestId) -> broker.drain(requestId, id, true), answer -> {
            grantedMessages = 0;
            grantedBytes = 0;
            reportedIdleAfter = -1;
            isExhausted = isDrain && lastReceived == receivedBefore && channel.stalls() == stallsBefore;
            isAtEnd = answer == Answer.Fact.END_OF_QUEUE;
        });
    }

    private void browse() {
        if (credit == 0 || isExhausted || !queue.isEmpty() || !channel.isWritable()) return;
        ask((broker, requestId) -> broker.browse(requestId, id, credit, WINDOW_BYTES), answer -> {
            isExhausted = answer != Answer.Fact.DONE;
            if (answer instanceof Answer.Refused refused) ended(refused);
        });
    }

    private void ask(ObjIntConsumer<BrokerSession> request, Consumer<Answer> done) {
        awaitsAnswer = true;
        channel.request(request, answer -> {
            awaitsAnswer = false;
            done.accept(answer);
            advance();
        });
    }

    private List<EdgeDelivery> dropQueuedBeyond(int count) {
        List<EdgeDelivery> dropped = new ArrayList<>();
        while (queue.size() > count) {
            Queued last = uncount(queue.removeLast());
            last.body.close();
            dropped.add(last.delivery);
        }
        return dropped;
    }

    /** Adds the unsettled deliveries that no earlier call has added; see {@link StalledSends}. */
    void addUnexcused(List<EdgeDelivery> into) {
        if (excusedUpTo == lastDelivered) return;
        for (EdgeDelivery each : unsettled) if (each.sequence() > excusedUpTo) into.add(each);
        excusedUpTo = lastDelivered;
    }

    void settled(EdgeDelivery delivery) {
        if (unsettled.remove(delivery) && unsettled.isEmpty() && credit > 0) resume();
    }

    void ended(Answer.Refused why) {
        if (!isClosed) listener.ended(why);
    }

    /**
     * Closes the consumer. The answer also confirms its acknowledgements.
     *
     * @param how what unsettled deliveries count as; those of open transactions stay with them
     */
    public void close(GivenBack how, Consumer<Answer> done) {
        markClosed();
        channel.request((broker, requestId) -> broker.closeConsumer(requestId, id, lastDelivered), done);
        requeueDeclined();
        EdgeDelivery.giveBack(
                channel,
                new ArrayList<>(unsettled.stream()
                        .filter(EdgeDelivery::isRequeuedOnClose)
                        .toList()),
                how);
    }

    /** Lets the unsettled deliveries await their outcomes after {@link #close}. */
    public void keepDeliveriesOnClose() {
        unsettled.forEach(delivery -> delivery.keepOnClose(true));
    }

    void sessionEnded(boolean isLost) {
        markClosed();
        requeueDeclined();
        if (!isLost || unsettled.isEmpty()) return;
        long oldest = unsettled.iterator().next().sequence();
        channel.call(broker -> broker.seen(id, oldest));
    }

    private void markClosed() {
        isClosed = true;
        channel.consumers().remove(id);
        dropQueuedBeyond(0);
    }
}
