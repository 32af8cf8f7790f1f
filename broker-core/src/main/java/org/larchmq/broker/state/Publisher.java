package org.larchmq.broker.state;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.journal.DueMessages;
import org.larchmq.broker.journal.FanOut;
import org.larchmq.broker.journal.Fingerprint;
import org.larchmq.broker.journal.FirstOffset;
import org.larchmq.broker.journal.TimerChange;

/**
 * The one step that makes a logged message visible, whether it was sent, committed, forwarded or came due. It records the
 * deduplication id, removes the timers that the message replaces or cancels, holds the message in the schedule until its delivery
 * time, and otherwise appends it to its destination and
 * to the matching wildcard patterns. Appending also indexes it for retention and expiry.
 *
 * <p>Called only while an entry is applied, so that recovery and followers reach the same state. Confined to the shard's event loop.
 */
@NullMarked
final class Publisher {
    private final Directory directory;
    private final Topology topology;
    private final Queues queues;
    private final Schedule schedule;
    private final DeduplicationWindows windows;

    Publisher(Directory directory, Topology topology, Queues queues, Schedule schedule, DeduplicationWindows windows) {
        this.directory = directory;
        this.topology = topology;
        this.queues = queues;
        this.schedule = schedule;
        this.windows = windows;
    }

    /**
     * @param queueOffset the offset that the entry assigns; {@link Queues#NEXT} for the end of the destination and of each
     *     matching pattern
     * @param fanOut the offsets in patterns that the message's own entry assigns
     */
    void publish(NewMessage message, long queueOffset, @Nullable FanOut fanOut) {
        topology.standInIfLost(message.destinationId, null);
        if (message.fingerprint != null) remember(message.destinationId, message.fingerprint);
        TimerChange timer = message.timer;
        if (timer != null) {
            if (timer.replaces()) removeTimers(message.destinationId, timer.key());
            if (!timer.sets()) return;
        }
        if (message.deliverAtMillis != 0) {
            schedule.add(message);
            return;
        }
        queues.append(message, queueOffset);
        if (fanOut != null) {
            for (FirstOffset offset : fanOut.offsets()) {
                topology.standInIfLost(offset.destinationId(), null);
                queues.append(directory.find(offset.destinationId()), message, offset.queueOffset());
            }
        } else if (queueOffset == Queues.NEXT) {
            List<Destination> patterns = directory.patternsMatching(message.destinationId);
            for (int i = 0; i < patterns.size(); i++) queues.append(patterns.get(i), message, Queues.NEXT);
        }
    }

    /** Publishes the messages of a committed transaction or branch, from the offsets that its commit entry assigns. */
    void publish(List<StagedMessage> staged, List<FirstOffset> firstOffsets) {
        topology.committed(staged, firstOffsets);
        queues.fillUpTo(firstOffsets);
        NewMessage message = new NewMessage();
        SpareOffsets spare = null;
        for (int i = 0; i < staged.size(); i++) {
            StagedMessage next = staged.get(i);
            String lostTopic = directory.find(next.destinationId()) instanceof Destination to ? to.lostTopic() : null;
            if (spare == null && (next.lostBefore() > 0 || lostTopic != null))
                spare = new SpareOffsets(queues, planOffsets(), staged.subList(i, staged.size()), firstOffsets);
            if (spare != null) spare.skip(next.lostBefore());
            publish(message.set(next), Queues.NEXT, null);
            // a stand-in matches no wildcard pattern, so the patterns of its topic lack this message
            if (spare != null && lostTopic != null && next.deliverAtMillis() == 0)
                spare.skipOne(directory.patterns().match(lostTopic), next.priority());
        }
    }

    /** Publishes scheduled messages whose delivery time has come. */
    void publishDue(long entryOffset, DueMessages due) {
        schedule.remove(entryOffset, due);
        for (DueMessages.Due message : due.messages()) publish(NewMessage.of(message), message.queueOffset(), null);
    }

    /** Adds the id of a message that the current entry publishes to its deduplication window. */
    void remember(int destinationId, Fingerprint id) {
        windows.add(queues.entryOffset(), destinationId, id);
    }

    void removeTimers(int destinationId, Fingerprint key) {
        schedule.removeTimers(destinationId, key);
    }

    /** Starts assigning offsets for an entry that is about to be written. */
    OffsetPlan planOffsets() {
        return new OffsetPlan(directory, queues);
    }
}
