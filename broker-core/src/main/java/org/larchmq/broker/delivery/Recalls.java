package org.larchmq.broker.delivery;

import java.util.List;
import java.util.function.LongSupplier;

/**
 * Gets back what one consumer of a subscription has been sent and its application has not looked at, when the application
 * of another waits and nothing else is left. One consumer is recalled at a time, the one that holds most first; one that
 * had nothing unseen is left alone until it was sent something. Shard thread only.
 */
final class Recalls {
    /** A consumer that does not answer for so long does not keep others from being recalled. */
    private static final long PATIENCE_MILLIS = 1000;

    private final List<Consumer> consumers;
    private final LongSupplier clockMillis;
    private final Runnable looksLater;
    private boolean wanted;
    private Consumer recalled;
    /** Whose messages came back since {@link #next} was called last. */
    private Consumer answered;

    private long recalledAtMillis;
    private boolean helpedSince;
    private long looksAgainAtMillis = Long.MAX_VALUE;

    /**
     * @param consumers  of the subscription; the feed's own list
     * @param looksLater is run when {@link #lookAgain} is to be called at a later time
     */
    Recalls(List<Consumer> consumers, LongSupplier clockMillis, Runnable looksLater) {
        this.looksLater = looksLater;
        this.consumers = consumers;
        this.clockMillis = clockMillis;
    }

    /** Whether a consumer may be waiting. */
    boolean isWanted() {
        return wanted;
    }

    void wanted() {
        wanted = true;
    }

    /** To be called when nothing is left to hand out. */
    void next() {
        long nowMillis = clockMillis.getAsLong();
        for (int i = 0; i < consumers.size(); i++)
            helpedSince |= consumers.get(i).takeHelped();
        // what it gives back may be taken by one in need before its answer ends; otherwise others cannot use it
        if (answered != null && !helpedSince) answered.leaveAloneUntil(nowMillis + PATIENCE_MILLIS);
        answered = null;
        Consumer inNeed = null;
        boolean waiting = false;
        for (int i = 0; i < consumers.size(); i++) {
            waiting |= consumers.get(i).isWaiting();
            if (consumers.get(i).wantsRecall()) inNeed = consumers.get(i);
        }
        wanted = waiting || inNeed != null;
        if (inNeed == null) {
            // an idle consumer asks only once, but a message group can become movable later
            if (waiting && richest(nowMillis) != null) lookAgainAt(nowMillis + PATIENCE_MILLIS);
            return;
        }
        if (recalled != null && nowMillis - recalledAtMillis < PATIENCE_MILLIS) {
            lookAgainAt(recalledAtMillis + PATIENCE_MILLIS); // the last look may have been for an earlier recall
            return;
        }
        Consumer richest = richest(nowMillis);
        if (richest == null) nobodyHasAny(nowMillis);
        else recall(richest);
    }

    private Consumer richest(long nowMillis) {
        Consumer richest = null;
        for (int i = 0; i < consumers.size(); i++) {
            Consumer consumer = consumers.get(i);
            if (consumer == recalled || consumer.wantsRecall() || !consumer.mayHoldUnseen(nowMillis)) continue;
            if (richest == null || consumer.held().size() > richest.held().size()) richest = consumer;
        }
        return richest;
    }

    private void nobodyHasAny(long nowMillis) {
        for (int i = 0; i < consumers.size(); i++) {
            Consumer consumer = consumers.get(i);
            consumer.recallIsOfNoUse();
            if (consumer.leftAloneUntilMillis() > nowMillis) lookAgainAt(consumer.leftAloneUntilMillis());
        }
    }

    private void lookAgainAt(long millis) {
        if (millis >= looksAgainAtMillis) return;
        looksAgainAtMillis = millis;
        looksLater.run();
    }

    /**
     * Has others recalled for those that still wait, when one that was asked keeps silent, or one that was left alone no longer
     * is. Returns when it is to be called next, {@link Long#MAX_VALUE} for never.
     */
    long lookAgain(long nowMillis) {
        if (looksAgainAtMillis > nowMillis) return looksAgainAtMillis;
        looksAgainAtMillis = Long.MAX_VALUE;
        for (int i = 0; i < consumers.size(); i++) {
            if (!consumers.get(i).isWaiting()) continue;
            consumers.get(i).setWantsRecall();
            wanted = true;
        }
        return looksAgainAtMillis;
    }

    private void recall(Consumer consumer) {
        recalled = consumer;
        recalledAtMillis = clockMillis.getAsLong();
        helpedSince = false;
        consumer.recall();
        lookAgainAt(recalledAtMillis + PATIENCE_MILLIS); // it may never answer
    }

    void answered(Consumer consumer, boolean hadSome) {
        consumer.recallAnswered();
        if (!hadSome) consumer.holdsNothingUnseen();
        forget(consumer);
        if (hadSome) answered = consumer;
    }

    /** It has answered, or will not. */
    void forget(Consumer consumer) {
        if (recalled == consumer) recalled = null;
        if (answered == consumer) answered = null;
    }
}
