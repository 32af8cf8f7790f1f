package org.larchmq.broker.state;

import java.util.List;
import org.larchmq.broker.journal.Fingerprint;
import org.larchmq.broker.journal.FirstOffset;
import org.larchmq.broker.journal.MessageEntry;
import org.larchmq.broker.journal.MessageEntry.MessageMoved;
import org.larchmq.broker.journal.MessageEntry.MessageStored;
import org.larchmq.broker.journal.MessageEntry.MessageUnwanted;
import org.larchmq.broker.journal.MessageEntry.StagedMoved;
import org.larchmq.message.MessageRef;

/**
 * Puts each message of the log where it belongs: into a queue, into the schedule until its delivery time, or into its
 * transaction until that ends. Applies the entries about messages. Shard thread only.
 */
final class Messages {
    private final Directory directory;
    private final Queues queues;
    private final Schedule schedule;
    private final OpenTransactions open;
    private final DuplicateDetection duplicates;
    private final LargeMessages large;
    private final DeduplicationWindows windows;
    private final Fingerprint.Hasher hasher = new Fingerprint.Hasher();
    private final NewMessage message = new NewMessage();

    Messages(
            Directory directory,
            Queues queues,
            Schedule schedule,
            OpenTransactions open,
            DuplicateDetection duplicates,
            LargeMessages large,
            DeduplicationWindows windows) {
        this.directory = directory;
        this.queues = queues;
        this.schedule = schedule;
        this.open = open;
        this.duplicates = duplicates;
        this.large = large;
        this.windows = windows;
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
        MessageRef content = stored.message();
        if (content.isLarge()) large.stored(physicalOffset, content.buffer(), content.at());
        message.set(stored.destinationId(), stored.isVolatile(), content).at(physicalOffset, entryBytes);
        boolean isDelayed = stored.queueOffset() == MessageEntry.DELAYED;
        if (isDelayed) message.deliverAtMillis = NewMessage.dueMillis(content);
        Fingerprint id = stored.fingerprint(hasher);
        if (stored.transactionId() != 0) {
            open.add(stored.transactionId(), message.staged().with(id));
            return;
        }
        if (id != null) remember(stored.destinationId(), id);
        if (content.isTracked()) duplicates.stored(physicalOffset, content.producerId(), content.sequence());
        if (isDelayed) schedule.add(message);
        else queues.append(message, stored.queueOffset());
        if (stored.fanOut() != null) queues.fanOut(message, stored.fanOut());
    }

    private void move(long physicalOffset, int entryBytes, MessageMoved moved) {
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
        schedule.moved(holder, ~moved.place(), message);
    }

    private void move(long physicalOffset, int entryBytes, StagedMoved moved) {
        boolean isStaged = open.moved(moved.transactionId(), moved.formerOffset(), physicalOffset, entryBytes);
        MessageRef content = moved.message();
        if (isStaged && content.isLarge()) large.stored(physicalOffset, content.buffer(), content.at());
    }

    /** Where the next message of a destination and priority goes; 0 when the destination is not there. */
    long nextPlace(int destinationId, int priority) {
        return queues.nextPlace(destinationId, priority);
    }

    /** A message that nobody could see goes into its queue, or into the schedule when its delivery time has not come. */
    void publish(NewMessage message, long queueOffset) {
        if (message.deliverAtMillis == 0) queues.append(message, queueOffset);
        else schedule.add(message);
    }

    /** The messages of a transaction that is committed go where they belong. */
    void publish(List<StagedMessage> staged, List<FirstOffset> places) {
        queues.fillUpTo(places);
        for (int i = 0; i < staged.size(); i++) {
            StagedMessage next = staged.get(i);
            if (next.fingerprint() != null) remember(next.destinationId(), next.fingerprint());
            publish(message.set(next), Queues.NEXT);
            if (message.deliverAtMillis != 0) continue;
            List<Destination> patterns = patternsMatching(message.destinationId);
            for (int p = 0; p < patterns.size(); p++) queues.append(patterns.get(p), message, Queues.NEXT);
        }
    }

    /** Adds the id of a message that the current entry publishes to its deduplication window. */
    void remember(int destinationId, Fingerprint id) {
        windows.add(queues.entryOffset(), destinationId, id);
    }

    List<Destination> patternsMatching(int destinationId) {
        return directory.patternsMatching(destinationId);
    }
}
