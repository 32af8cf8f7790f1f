package org.larchmq.broker.state;

import org.larchmq.broker.journal.Fingerprint;
import org.larchmq.broker.journal.MessageEntry;
import org.larchmq.broker.journal.MessageEntry.MessageMoved;
import org.larchmq.broker.journal.MessageEntry.MessageStored;
import org.larchmq.broker.journal.MessageEntry.MessageUnwanted;
import org.larchmq.broker.journal.MessageEntry.StagedMoved;
import org.larchmq.broker.journal.TimerChange;
import org.larchmq.message.MessageRef;

/**
 * Puts each message of the log where it belongs: into a queue, into the schedule until its delivery time, or into its
 * transaction until that ends. Applies the entries about messages. Shard thread only.
 */
final class Messages {
    private final Directory directory;
    private final Topology topology;
    private final Queues queues;
    private final Schedule schedule;
    private final OpenTransactions open;
    private final DuplicateDetection duplicates;
    private final LargeMessages large;
    private final Publisher publisher;
    private final Fingerprint.Hasher hasher = new Fingerprint.Hasher();
    private final TimerChange.Reader timers = new TimerChange.Reader();
    private final NewMessage message = new NewMessage();

    Messages(
            Directory directory,
            Topology topology,
            Queues queues,
            Schedule schedule,
            OpenTransactions open,
            DuplicateDetection duplicates,
            LargeMessages large,
            Publisher publisher) {
        this.directory = directory;
        this.topology = topology;
        this.queues = queues;
        this.schedule = schedule;
        this.open = open;
        this.duplicates = duplicates;
        this.large = large;
        this.publisher = publisher;
    }

    void apply(long physicalOffset, int entryBytes, MessageEntry entry) {
        if (entry instanceof MessageStored stored) store(physicalOffset, entryBytes, stored);
        else if (entry instanceof MessageMoved moved) move(physicalOffset, entryBytes, moved);
        else if (entry instanceof StagedMoved moved) move(physicalOffset, entryBytes, moved);
        else if (entry instanceof MessageUnwanted unwanted)
            duplicates.stored(physicalOffset, unwanted.producerId(), unwanted.sequence());
        else if (!(entry instanceof MessageEntry.LargePart))
            throw ShardState.noRule(entry); // its message names the parts
    }

    /** Of all entries the most frequent one: nothing is allocated. */
    void store(long physicalOffset, int entryBytes, MessageStored stored) {
        topology.standInIfLost(stored.destinationId(), stored.publisher());
        MessageRef content = stored.message();
        if (content.isLarge()) large.stored(physicalOffset, content.buffer(), content.at());
        message.set(stored.destinationId(), stored.isVolatile(), content).at(physicalOffset, entryBytes);
        boolean isDelayed = stored.queueOffset() == MessageEntry.DELAYED;
        if (isDelayed) {
            message.deliverAtMillis = NewMessage.dueMillis(content);
            message.timer = timers.of(content);
        }
        message.fingerprint = stored.fingerprint(hasher);
        if (stored.transactionId() != 0) {
            if (stored.fanOut() != null) noteLostTopic(stored);
            open.add(stored.transactionId(), message.staged(), stored.queueOffset());
            return;
        }
        if (content.isTracked()) duplicates.stored(physicalOffset, content.producerId(), content.sequence());
        publisher.publish(message, stored.queueOffset(), stored.fanOut());
    }

    private void noteLostTopic(MessageStored stored) {
        Destination destination = directory.find(stored.destinationId());
        if (destination != null && destination.isStandIn())
            destination.lostTopic(stored.fanOut().topic());
    }

    private void move(long physicalOffset, int entryBytes, MessageMoved moved) {
        topology.standInIfLost(moved.holderId(), moved.publisher());
        Destination holder = directory.find(moved.holderId());
        if (holder == null) return; // deleted meanwhile, or a temporary one of an earlier process
        MessageRef content = moved.message();
        if (content.isLarge()) large.stored(physicalOffset, content.buffer(), content.at());
        message.set(holder.id(), moved.isVolatile(), content).at(physicalOffset, entryBytes);
        if (moved.place() >= 0) {
            queues.moved(message, moved.place());
            return;
        }
        message.deliverAtMillis = NewMessage.dueMillis(content);
        if (!holder.isRetryTopic()) message.timer = timers.of(content); // the retry of a fired timer has no key
        schedule.moved(holder, ~moved.place(), message);
    }

    private void move(long physicalOffset, int entryBytes, StagedMoved moved) {
        boolean isStaged = open.moved(moved.transactionId(), moved.formerOffset(), physicalOffset, entryBytes);
        MessageRef content = moved.message();
        if (!isStaged && !topology.lacksSnapshot()) return;
        if (content.isLarge()) large.stored(physicalOffset, content.buffer(), content.at());
        if (isStaged) return;
        // only the discarded snapshot had it staged, and its commit may follow
        topology.standInIfLost(moved.destinationId(), moved.publisher());
        message.set(moved.destinationId(), moved.isVolatile(), content).at(physicalOffset, entryBytes);
        if (content.deliveryTimeMillis() > queues.entryMillis()) { // a copy has the store time of its original
            message.deliverAtMillis = NewMessage.dueMillis(content);
            message.timer = timers.of(content);
        }
        open.add(moved.transactionId(), message.staged());
    }
}
