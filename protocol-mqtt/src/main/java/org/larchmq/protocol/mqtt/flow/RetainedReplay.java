package org.larchmq.protocol.mqtt.flow;

import static java.util.Objects.requireNonNull;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.Answer;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.message.MessageReader;
import org.larchmq.protocol.mqtt.message.OutboundMessage;
import org.larchmq.protocol.mqtt.message.Publication;
import org.larchmq.protocol.mqtt.message.TopicFilter;
import org.larchmq.protocol.mqtt.retained.RetainedMessage;
import org.larchmq.protocol.mqtt.retained.RetainedMessages;
import org.larchmq.protocol.mqtt.session.RetainedWrites;
import org.larchmq.protocol.mqtt.session.Services;
import org.larchmq.protocol.mqtt.session.SessionFilter;
import org.larchmq.protocol.mqtt.session.Steps;

/**
 * Sends the retained messages that a filter is owed, between the live messages from before its SUBSCRIBE and those from after it. A value
 * that was published since is <em>deferred</em>, because it would overtake the live messages that led to it, and is sent only if its live
 * copy does not come. The filter notes how far the client has acknowledged, for the next connection.
 */
@NullMarked
final class RetainedReplay {
    private static final int MESSAGES_PER_TASK = 64;
    /** A subscription may never drain. A live copy then counts as dropped once a message arrives that is so much younger. */
    private static final long MAX_REORDERING_MILLIS = 5_000;

    private enum Phase {
        /** Waits for the publications in progress, which may join the backlog. */
        STARTING,
        BACKLOG,
        SENDING,
        LIVE
    }

    private final FlowContext context;
    private final Subscription subscription;
    private final SessionFilter filter;
    private final RetainedMessages.Cursor cursor;
    private final String resumedAfter;
    private final long subscribedMillis;
    /** The topics from the first unacknowledged one on, each with whether it is acknowledged. */
    private final Map<String, Boolean> offered = new LinkedHashMap<>();
    /** When each deferred value was published, by topic. */
    private final Map<String, Long> deferred = new LinkedHashMap<>();
    /** The deferred topics whose live copies have not come. */
    private final ArrayDeque<String> missed = new ArrayDeque<>(0);

    private final Runnable resume = this::resume;
    private Phase phase;
    private long lastAwaitedWrite;
    /** A live message from this time on shows that the subscription has caught up; 0 during the turn that follows. */
    private long caughtUpMillis;

    private boolean isScheduled;
    private boolean isSuperseded;
    private boolean isCancelled;

    RetainedReplay(FlowContext context, Subscription subscription, SessionFilter filter) {
        this.context = context;
        this.subscription = subscription;
        this.filter = filter;
        this.cursor = context.services().retained().match(filter.topics().filter());
        this.resumedAfter = requireNonNull(filter.retainedAfter());
        this.subscribedMillis = filter.subscribedMillis();
        this.caughtUpMillis = subscribedMillis;
        this.lastAwaitedWrite = context.services().retainedWrites().lastNumber();
        this.phase = findAwaitedWrite() == null ? Phase.BACKLOG : Phase.STARTING;
    }

    /** False if a subscription that exists by now is surely owed nothing, which spares its session two writes. */
    static boolean mayBeNeeded(Services services, TopicFilter filter) {
        if (filter.isShared()) return false;
        RetainedMessages.Cursor cursor = services.retained().match(filter.filter(), "");
        return cursor.next() != null
                || !cursor.isDone()
                || services.retainedWrites().findUnfinished(filter, Long.MAX_VALUE) != null;
    }

    /** If so, live messages wait. */
    boolean hasTurn() {
        return phase == Phase.STARTING || phase == Phase.SENDING;
    }

    boolean awaitsBacklog() {
        return phase == Phase.BACKLOG;
    }

    boolean hasDeferred() {
        return !deferred.isEmpty();
    }

    /** Takes the turn if a value must precede this live message. */
    void prepareFor(MessageReader next) {
        if (hasTurn() || !(awaitsBacklog() || hasDeferred())) return;
        long millis = next.timestampMillis();
        if (millis >= caughtUpMillis || (millis == 0 && awaitsBacklog())) {
            caughtUp();
        } else if (hasDeferred()) {
            String topic = OutboundMessage.topicOf(next.trail(), filter.topics());
            if (millis <= deferred.getOrDefault(topic, Long.MAX_VALUE)) return;
            missed.add(topic);
            takeTurn();
        }
    }

    /** The live messages that the replay has waited for are delivered or gone. */
    void caughtUp() {
        if (hasTurn()) return;
        missed.addAll(deferred.keySet());
        caughtUpMillis = 0;
        takeTurn();
    }

    /** A value can be delivered live before it is retained, and the one that it replaces must not follow it. */
    private void takeTurn() {
        phase = Phase.SENDING;
        lastAwaitedWrite = context.services().retainedWrites().lastNumber();
        resume();
    }

    void deliveredLive(String topic, long publishedMillis) {
        if (hasDeferred() && deferred.remove(topic, publishedMillis)) noteProgress(false);
    }

    /** The filter's progress now belongs to a later SUBSCRIBE. This replay goes on only while it may have redeliveries. */
    void supersede() {
        isSuperseded = true;
    }

    boolean canBeReplaced() {
        return isSuperseded && (phase == Phase.LIVE || !subscription.hasInterrupted());
    }

    void cancel() {
        isCancelled = true;
    }

    void resume() {
        if (isScheduled) return;
        isScheduled = true;
        context.later(this::run);
    }

    private RetainedWrites.@Nullable Write findAwaitedWrite() {
        return context.services().retainedWrites().findUnfinished(filter.topics(), lastAwaitedWrite);
    }

    private void run() {
        if (isCancelled) return;
        RetainedWrites.Write earlier = findAwaitedWrite();
        if (earlier != null) {
            earlier.whenClosed(() -> context.later(this::run));
            return;
        }
        isScheduled = false;
        if (phase == Phase.STARTING) {
            phase = Phase.BACKLOG;
            subscription.resume();
        } else if (phase == Phase.SENDING) {
            sendSome();
        }
    }

    private void sendSome() {
        for (int i = 0; i < MESSAGES_PER_TASK && !canBeReplaced(); i++) {
            if (!subscription.canOffer()) return;
            if (!context.connection().isWritable()) {
                context.edge().whenWritable(resume);
                return;
            }
            String topic = missed.poll();
            Long missedMillis = topic == null ? null : deferred.remove(topic);
            RetainedMessage next = topic == null
                    ? cursor.next()
                    : context.services().retained().get(topic);
            if (next == null) break;
            if (Steps.attempt(() -> offerOrDefer(next, missedMillis)) instanceof Answer.Refused why)
                context.services().incidents().retainedUnreadable(next.topic(), why.why());
        }
        if (cursor.isDone() && missed.isEmpty()) {
            phase = Phase.LIVE;
            if (caughtUpMillis == 0) caughtUpMillis = context.edge().timeMillis() + MAX_REORDERING_MILLIS;
        }
        noteProgress(false);
        subscription.resume();
    }

    /** @param missedMillis when the topic's missed value was published; null if none was deferred */
    private void offerOrDefer(RetainedMessage found, @Nullable Long missedMillis) {
        Publication retained = Publication.decode(ByteBuffer.wrap(found.message()));
        String topic = found.topic();
        if (!topic.equals(retained.topic())) throw ProtocolException.malformed("it names another topic");
        long millis = retained.publishedMillis();
        boolean mayArriveLive = missedMillis == null ? millis >= subscribedMillis : millis != missedMillis;
        if (mayArriveLive) deferred.put(topic, millis);
        else if (missedMillis != null || topic.compareTo(resumedAfter) > 0) offer(retained, found.message().length);
    }

    private void offer(Publication retained, int sizeBytes) {
        String topic = retained.topic();
        int qos = Math.min(retained.qos(), filter.options().qos());
        Offer offer = subscription.prepareRetained(retained, sizeBytes, () -> {
            offered.replace(topic, true);
            noteProgress(qos == 2);
        });
        if (offer == null) return;
        if (qos > 0) offered.put(topic, false);
        subscription.offer(offer);
    }

    /** @param mustNotRepeat otherwise the progress is saved at the end, or when the client disconnects */
    private void noteProgress(boolean mustNotRepeat) {
        if (isCancelled || isSuperseded || filter.retainedAfter() == null) return;
        for (var entries = offered.entrySet().iterator(); entries.hasNext(); entries.remove()) {
            Map.Entry<String, Boolean> oldest = entries.next();
            if (!oldest.getValue()) break;
            // a deferred topic comes out of order
            if (oldest.getKey().compareTo(requireNonNull(filter.retainedAfter())) > 0)
                filter.retainedAfter(oldest.getKey());
        }
        boolean isComplete = phase == Phase.LIVE && !hasDeferred() && offered.isEmpty();
        if (isComplete) filter.retainedAfter(null);
        if (mustNotRepeat) context.session().trySave();
        else if (isComplete) subscription.replayCompleted();
    }
}
