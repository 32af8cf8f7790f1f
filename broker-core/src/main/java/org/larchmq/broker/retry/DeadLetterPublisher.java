package org.larchmq.broker.retry;

import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.commit.Foundation;
import org.larchmq.broker.deadletter.Forwarder;
import org.larchmq.broker.deadletter.WaitingMessage;
import org.larchmq.broker.journal.FeatureLevel;
import org.larchmq.broker.journal.FirstOffset;
import org.larchmq.broker.journal.ForwardEntry;
import org.larchmq.broker.journal.StoredPayload;
import org.larchmq.broker.loop.WarningPace;
import org.larchmq.broker.ownership.Retries;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.Lane;
import org.larchmq.broker.state.Subscription;
import org.larchmq.broker.topology.TopicQueues;
import org.larchmq.routing.GroupTopicNames;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies each group's messages in the broker-wide dead-letter queue to its dead-letter topic, usually in the batch that dead-letters
 * them. Following the queue covers every kind of consumer, imports, and the dead letters of earlier releases. The progress is logged
 * after the copies, so a crash can repeat a copy but not omit one.
 */
@NullMarked
public final class DeadLetterPublisher {
    private static final Logger LOG = LoggerFactory.getLogger(DeadLetterPublisher.class);
    private static final int MESSAGES_PER_STEP = 256;
    private static final int BYTES_PER_STEP = 1 << 20;
    private static final long RETRY_MILLIS = 1_000;

    private final Foundation shard;
    private final Forwarder forwarder;
    private final GroupTopicRegistry topics;
    private final String queueName;
    private final WarningPace warnings;

    /** The logged progress, and what was copied since. */
    private final long[] nextRows = new long[Destination.PRIORITIES];

    private int queueId;
    private boolean isScheduled;

    public DeadLetterPublisher(Foundation shard, Forwarder forwarder, GroupTopicRegistry topics, String queueName) {
        this.shard = shard;
        this.forwarder = forwarder;
        this.topics = topics;
        this.queueName = queueName;
        this.warnings = new WarningPace(shard.clock());
        shard.state().deadLetters().onForwarded(trail -> {
            if (!GroupTopicNames.deadLetterTopicOf(trail).isEmpty()) schedule();
        });
    }

    /** Takes a recovered or new destination. A broker without RocketMQ clients never scans its queue. */
    public void watch(Destination destination) {
        if (shard.state().find(false, queueName) == null || !destination.isTopic()) return;
        if (TopicQueues.hasRocketMqClients(destination) || destination.isGroupTopic()) schedule();
    }

    private void schedule() {
        if (isScheduled) return;
        isScheduled = true;
        shard.cycle().later(this::step);
    }

    private void step() {
        if (shard.journal().supports(FeatureLevel.V3)) {
            Optional<Answer.Refused> refusal = Retries.attempt(this::publishSome);
            shard.cycle().schedule();
            if (refusal.isEmpty()) return;
            if (warnings.permits(queueName))
                LOG.warn(
                        "LMQ252 Dead letters wait to be copied to their groups' topics: {}",
                        refusal.get().why());
        }
        shard.cycle().runLater(RETRY_MILLIS, this::step);
    }

    private void publishSome() {
        Destination queue = shard.state().find(false, queueName);
        if (queue != null) {
            if (queue.id() != queueId)
                Arrays.setAll(nextRows, priority -> shard.state().deadLetters().nextRow(queue.id(), priority));
            queueId = queue.id();
            for (Lane lane : queue.lanes()) {
                if (publishFrom(lane)) continue;
                shard.cycle().later(this::step);
                return;
            }
        }
        shard.state().deadLetters().alreadyPublished().clear();
        isScheduled = false;
    }

    /** Returns whether it has reached the lane's end. */
    private boolean publishFrom(Lane lane) {
        Subscription pending = lane.destination().onlySubscription();
        int priority = lane.priority();
        long row = pending.logged(priority).firstUnsettledFrom(nextRows[priority]);
        long end = lane.logged().endOffset();
        int bytes = 0;
        for (int read = 0; row < end && read < MESSAGES_PER_STEP && bytes < BYTES_PER_STEP; read++) {
            if (!shard.state().deadLetters().alreadyPublished().remove(new FirstOffset(queueId, priority, row)))
                bytes += publish(new WaitingMessage(pending, priority, row, false));
            nextRows[priority] = row + 1;
            row = pending.logged(priority).firstUnsettledFrom(row + 1);
        }
        if (nextRows[priority] != shard.state().deadLetters().nextRow(queueId, priority))
            shard.journal().append(new ForwardEntry.DeadLettersPublished(queueId, priority, nextRows[priority]));
        return row >= end;
    }

    /** Returns the bytes that it has read. */
    private int publish(WaitingMessage message) {
        StoredPayload stored = forwarder.readIfIntact(message);
        if (stored == null) return 0;
        String topic = stored.trail() == null ? "" : GroupTopicNames.deadLetterTopicOf(stored.trail());
        if (!topic.isEmpty()) forwarder.publishDeadLetter(stored, topics.open(topic));
        return stored.message().size();
    }
}
