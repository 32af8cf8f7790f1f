package org.larchmq.broker.consume;

import java.util.function.BooleanSupplier;
import org.larchmq.broker.commit.CommitCycle;
import org.larchmq.broker.deadletter.WaitingMessage;
import org.larchmq.broker.delivery.Consumer;
import org.larchmq.broker.delivery.Settling;
import org.larchmq.broker.outage.FailedBatch;
import org.larchmq.broker.redelivery.BranchNotes;
import org.larchmq.broker.redelivery.Followers;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.BrokerSession;
import org.larchmq.broker.session.BrokerSession.GivenBack;
import org.larchmq.broker.session.Deliveries;
import org.larchmq.broker.session.OnReturn;
import org.larchmq.broker.session.SessionOutput;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;

/** What one session does with the messages that it was delivered: acknowledges them, or gives them back. Shard thread only. */
public final class SessionSettlements {
    private final Consumers room;
    private final SessionConsumers consumers;
    private final SessionOutput output;
    private final CommitCycle cycle;
    private final PassedDeliveries passed = new PassedDeliveries();

    public SessionSettlements(Consumers room, SessionConsumers consumers, SessionOutput output) {
        this.room = room;
        this.consumers = consumers;
        this.output = output;
        this.cycle = room.shard.cycle();
    }

    /** Collects what the consumers hold of some deliveries. Nothing is settled yet. */
    public Settling collect(Deliveries deliveries) {
        Settling settling = room.delivery.feeds().newSettling();
        for (int group = 0; group < deliveries.groups(); group++) {
            Consumer consumer = consumers.find(deliveries.consumerId(group));
            if (consumer == null) continue;
            consumer.handed(deliveries.lastSeen(group));
            int end = deliveries.rangesEnd(group);
            for (int range = deliveries.firstRange(group); range < end; range++) {
                settling.acknowledge(consumer, deliveries.from(range), deliveries.count(range));
            }
        }
        return settling;
    }

    /** Acknowledges deliveries; with a requestId other than 0 an answer follows when that is as durable as a send. */
    public void acknowledge(int requestId, Deliveries deliveries) {
        String late = consumers.timeouts().whyLate(deliveries);
        collect(deliveries).write();
        if (late != null)
            refuseLate(
                    requestId,
                    "the acknowledgement came too late: " + late
                            + ", and is redelivered; any messages that have not timed out are acknowledged");
        else if (requestId != 0) cycle.doneWhenCommitted(output, requestId);
        consumers.forgetEmptyHanded();
        cycle.schedule();
    }

    /** The refusal also confirms the deliveries that were in time. */
    private void refuseLate(int requestId, String why) {
        if (requestId == 0) output.acknowledgedLate(why);
        else
            cycle.whenCommitted(
                    output, () -> output.answered(requestId, new Answer.Refused(ErrorCode.CONSUMER_TIMEOUT, why)));
    }

    public void giveBack(int requestId, Deliveries deliveries, GivenBack how) {
        boolean withFollowers = how == GivenBack.SEEN_WITH_FOLLOWERS;
        boolean seen = withFollowers || how == GivenBack.SEEN;
        // failures that come with their followers are those of an automatic mode, which has no batches
        if (how == GivenBack.SEEN) announceFailed(deliveries);
        if (seen) consumers.timeouts().reported(deliveries);
        for (int group = 0; group < deliveries.groups(); group++) {
            Consumer consumer = consumers.find(deliveries.consumerId(group));
            if (consumer == null) continue;
            consumer.handed(deliveries.lastSeen(group));
            Followers followers = new Followers(consumer);
            int given = 0;
            int end = deliveries.rangesEnd(group);
            for (int range = deliveries.firstRange(group); range < end; range++) {
                if (how == GivenBack.MAYBE_SEEN) {
                    room.redeliveries.giveBackFlagged(consumer, deliveries.from(range), deliveries.count(range));
                    continue;
                }
                if (how == GivenBack.TIMED_OUT) {
                    consumers.timeouts().branchTimedOut(consumer, deliveries.from(range), deliveries.count(range));
                    continue;
                }
                if (how == GivenBack.RELEASED) {
                    given += room.releases.release(consumer, deliveries.from(range), deliveries.count(range));
                    continue;
                }
                if (withFollowers) followers.addKeysOf(deliveries.from(range), deliveries.count(range));
                given += room.redeliveries.giveBack(consumer, deliveries.from(range), deliveries.count(range), seen);
            }
            followers.giveBack(room.redeliveries);
            if (seen) room.delivery.retryPermits().update(consumer);
            if (how == GivenBack.RECALLED) consumers.timeouts().recallAnswered(consumer, deliveries.lastSeen(group));
            if (how == GivenBack.RECALLED) consumer.feed().recallAnswered(consumer, given > 0);
            else if (given > 0) consumer.feed().consumerReady(); // it may have held all that it may
        }
        if (requestId != 0 && withFollowers) output.doneWhenDelivered(requestId);
        else if (requestId != 0) output.answered(requestId, Answer.DONE);
        consumers.forgetEmptyHanded();
        cycle.schedule();
    }

    /** See {@link BrokerSession#excuse}. */
    public void excuse(Deliveries received) {
        forEachRange(received, Consumer::excuse);
    }

    /**
     * Remembers deliveries that a branch is about to take over.
     *
     * @param isHeld whether the branch still holds them
     */
    public void passToBranch(Deliveries deliveries, BooleanSupplier isHeld) {
        forEachRange(deliveries, (consumer, from, count) -> passed.add(consumer, from, count, isHeld));
    }

    /** See {@link BrokerSession#noteForBranch}. */
    public void noteForBranch(int consumerId, long sequence, OnReturn note) {
        Consumer consumer = consumers.find(consumerId);
        if (consumer != null && consumer.held().isHeld(sequence)) {
            if (!consumer.feed().subscription().isGone())
                BranchNotes.put(consumer.feed(), consumer.held().place(sequence), note);
            return;
        }
        WaitingMessage message = passed.find(consumerId, sequence);
        if (message != null && !message.subscription().isGone())
            BranchNotes.put(room.delivery.feeds().feed(message.subscription()), message.place(), note);
    }

    private void announceFailed(Deliveries deliveries) {
        FailedBatch batch = new FailedBatch();
        forEachRange(deliveries, batch::add);
        batch.announce();
    }

    private interface RangeVisitor {
        void visit(Consumer consumer, long fromSequence, long count);
    }

    private void forEachRange(Deliveries deliveries, RangeVisitor visitor) {
        for (int group = 0; group < deliveries.groups(); group++) {
            Consumer consumer = consumers.find(deliveries.consumerId(group));
            if (consumer == null) continue;
            for (int range = deliveries.firstRange(group); range < deliveries.rangesEnd(group); range++)
                visitor.visit(consumer, deliveries.from(range), deliveries.count(range));
        }
    }

    /** Gives one delivery back after an attempt, with what the application says about it. */
    public void giveBack(int consumerId, long sequence, OnReturn said) {
        consumers.timeouts().reported(consumerId, sequence, 1);
        Consumer consumer = consumers.find(consumerId);
        if (consumer == null) return;
        consumer.handed(sequence);
        if (room.redeliveries.giveBack(consumer, sequence, said))
            consumer.feed().consumerReady();
        room.delivery.retryPermits().update(consumer);
        consumers.forgetEmptyHanded();
        cycle.schedule();
    }

    /** The application is about to be handed a delivery. */
    public void seen(int consumerId, long sequence) {
        if (sequence < 0) throw ProtocolException.malformed("delivery " + sequence + " cannot be seen");
        Consumer consumer = consumers.find(consumerId);
        if (consumer == null) return;
        consumer.handed(sequence);
        if (sequence == 0) consumers.timeouts().busyElsewhere(consumer);
        if (!room.delivery.tracer().isOn()) return;
        consumer.feed().traceSeen(consumer, sequence);
        cycle.schedule();
    }

    /** See {@link BrokerSession#retry}. */
    public void retry(int consumerId, long sequence, String cause) {
        Consumer consumer = consumers.find(consumerId);
        if (consumer == null) return;
        room.redeliveries.retriedLocally(consumer, sequence, OnReturn.causedBy(cause));
        room.delivery.retryPermits().update(consumer);
        cycle.schedule();
    }

    /** See {@link BrokerSession#pauseConsumers}. */
    public void pauseConsumers(int consumerId, long lastSequence, long millis) {
        Consumer consumer = consumers.find(consumerId);
        if (consumer == null) return;
        room.delivery.pacing().pause(consumer, lastSequence, passed.places(consumer, lastSequence), millis);
        room.delivery.retryPermits().update(consumer);
        cycle.schedule();
    }

    /** See {@link BrokerSession#reclaim}. */
    public void reclaim(int requestId, int consumerId, long sequence) {
        Consumer consumer = consumers.find(consumerId);
        Answer answer = consumer == null
                ? Answer.Fact.NOT_RECLAIMED
                : room.delivery.reclaims().reclaim(consumer, sequence);
        output.answered(requestId, answer);
        cycle.schedule();
    }
}
