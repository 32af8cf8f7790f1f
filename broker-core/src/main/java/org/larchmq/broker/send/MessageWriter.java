package org.larchmq.broker.send;

import java.util.List;
import java.util.Optional;
import org.larchmq.broker.delivery.Feeds;
import org.larchmq.broker.journal.Entry;
import org.larchmq.broker.journal.Fingerprint;
import org.larchmq.broker.journal.Journal;
import org.larchmq.broker.journal.MessageEntry;
import org.larchmq.broker.journal.MessageEntry.MessageStored;
import org.larchmq.broker.journal.MessageEntry.MessageUnwanted;
import org.larchmq.broker.lastvalue.LastValueQueues;
import org.larchmq.broker.session.Client;
import org.larchmq.broker.session.TraceEvent;
import org.larchmq.broker.settings.DestinationName;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.ShardState;
import org.larchmq.broker.state.Traffic;
import org.larchmq.broker.trace.Tracer;
import org.larchmq.message.ForwardingProperties;
import org.larchmq.message.MessageRef;

/** Writes messages to the log: those that are sent, and those of transactions. Shard thread only. */
public final class MessageWriter {
    private final ShardState state;
    private final Journal journal;
    private final Feeds feeds;
    private final Tracer tracer;
    private final LastValueQueues lastValues;
    private final Deduplicator deduplicator;
    private final RetainingSends retaining;
    /** Used again for every message: what it says is needed until it is appended. */
    private final MessageStored stored = new MessageStored();

    public MessageWriter(
            ShardState state,
            Journal journal,
            Feeds feeds,
            Tracer tracer,
            LastValueQueues lastValues,
            Deduplicator deduplicator,
            RetainingSends retaining) {
        this.retaining = retaining;
        this.state = state;
        this.journal = journal;
        this.feeds = feeds;
        this.tracer = tracer;
        this.lastValues = lastValues;
        this.deduplicator = deduplicator;
    }

    /**
     * Whether a message goes through the schedule. One whose delivery time has come already does, too: so every message
     * with a delivery time has an outcome that can be asked for.
     */
    public boolean isDelayed(MessageRef message) {
        return message.deliveryTimeMillis() > 0;
    }

    /** The message's deduplication id; null if it is not to be deduplicated. */
    Fingerprint idOf(Destination destination, MessageRef message) {
        return deduplicator.idOf(destination, message);
    }

    /**
     * Stores a message outside of a transaction, unless its id is in the destination's window.
     *
     * @param id null if it is not to be deduplicated
     * @return false for a duplicate
     */
    boolean store(Client client, Destination destination, MessageRef message, Fingerprint id, boolean isDelayed) {
        if (id != null && !deduplicator.admit(destination, id, message)) {
            logSequenceOnly(client, message);
            return false;
        }
        retaining.write(destination.id(), message);
        if (isDelayed) storeDelayed(client, destination, message, id);
        else storeAtEnd(client, destination, message, id);
        return true;
    }

    LastValueQueues lastValues() {
        return lastValues;
    }

    Deduplicator deduplicator() {
        return deduplicator;
    }

    /** Excludes the duplicates of a transaction or branch. Call it right before appending the commit entry. Returns their number. */
    public int dropDuplicates(long transactionId) {
        return deduplicator.dropDuplicates(transactionId);
    }

    /** Call it right after appending the commit entry of a transaction or branch. */
    public void committed() {
        retaining.committed();
    }

    /** If a crash lost a message but kept its id, the resend would be dropped. */
    private static boolean isVolatile(Destination destination, MessageRef message, Fingerprint id) {
        return id == null && !message.isPersistent() && (destination == null || !destination.logsAllMessages());
    }

    /** Stores a message at the end of its queue or topic. */
    private void storeAtEnd(Client client, Destination destination, MessageRef message, Fingerprint id) {
        int priority = message.priority();
        long queueOffset = state.nextQueueOffset(destination.id(), priority);
        boolean hasNoLocal = destination.hasNoLocalSubscriptions()
                || state.patterns().anyMatching(destination, Destination::hasNoLocalSubscriptions);
        String publisher = hasNoLocal ? client.publisher() : null;
        stored.set(destination.id(), 0, queueOffset, isVolatile(destination, message, id), publisher, message)
                .withFingerprint(id);
        append(client, stored.withFanOut(state.patterns().fanOut(destination, priority)));
        reserveDelivery(destination, priority);
    }

    /** Logs only the id of a message that nobody wants, and that only if its producer may send it again. */
    void discard(Client client, Destination topic, MessageRef message) {
        logSequenceOnly(client, message);
        topic.count(Traffic.Event.IN, 1);
        tracer.record(TraceEvent.Type.DROPPED, topic, message, "no subscription selects it");
    }

    private void logSequenceOnly(Client client, MessageRef message) {
        long producerId = message.producerId();
        if (message.isTracked()) appendFor(client, producerId, new MessageUnwanted(producerId, message.sequence()));
    }

    /** Traces a message that is accepted without a log entry. */
    void acceptedInMemory(Destination destination, MessageRef message) {
        if (!tracer.isOn()) return;
        if (destination.subscriptions().isEmpty()
                && state.patterns().matching(destination).isEmpty()) {
            tracer.record(TraceEvent.Type.DROPPED, destination, message, "the topic has no subscriptions");
        } else {
            tracer.record(TraceEvent.Type.STORED, destination, message, "in memory");
        }
    }

    /** Stores a message that becomes visible at its delivery time. */
    private void storeDelayed(Client client, Destination destination, MessageRef message, Fingerprint id) {
        String publisher = publisherLater(client.publisher(), destination);
        stored.set(destination.id(), 0, MessageEntry.DELAYED, isVolatile(destination, message, id), publisher, message)
                .withFingerprint(id);
        append(client, stored.withFanOut(state.patterns().deferredFanOut(destination)));
    }

    private void append(Client client, MessageStored entry) {
        MessageRef message = entry.message();
        if (message.isTracked()) appendFor(client, message.producerId(), entry);
        else append(entry);
    }

    /** A fan-out never makes an admitted message too large. */
    private void append(Entry entry) {
        if (entry instanceof MessageStored message && message.fanOut() != null) journal.appendAccepted(entry);
        else journal.append(entry);
    }

    /** Appends an entry that makes the broker remember a client's producer, but not at the cost of other users' shares. */
    public void appendFor(Client client, long producerId, Entry entry) {
        var renewals = state.duplicates().renewalsBefore(producerId);
        for (int i = 0; i < renewals.size(); i++) journal.append(renewals.get(i));
        append(entry);
        state.duplicates().loggedBy(producerId, client.user());
    }

    /** Stores a message that becomes visible when its transaction commits, or at its delivery time after that. */
    public void stage(Client client, long transactionId, int destination, MessageRef message) {
        client.countSent();
        stage(client.publisher(), transactionId, destination, message, false);
    }

    /** @param isOfHalf whether it was admitted before, and is durable whatever its delivery mode */
    void stage(String publisher, long transactionId, int destination, MessageRef message, boolean isOfHalf) {
        long place = isDelayed(message)
                ? MessageEntry.DELAYED
                : state.openTransactions().nextPosition(transactionId);
        Destination target = state.destination(destination);
        Fingerprint id = idOf(target, message);
        stored.set(
                        destination,
                        transactionId,
                        place,
                        !isOfHalf && isVolatile(target, message, id),
                        publisherLater(publisher, target),
                        message)
                .withFingerprint(id);
        stored.withFanOut(state.patterns().deferredFanOut(target));
        if (isOfHalf) journal.appendAccepted(stored);
        else append(stored);
        retaining.stage(transactionId, destination, message);
        if (tracer.isOn()) traceForwarding(target, message);
    }

    private void traceForwarding(Destination target, MessageRef message) {
        Optional.ofNullable(new ForwardingProperties().sourceOf(message))
                .flatMap(DestinationName::parse)
                .ifPresent(source -> tracer.record(
                        TraceEvent.Type.COPIED,
                        state.find(source.isTopic(), source.name()),
                        message,
                        "forwarded to " + target));
    }

    /** A subscription that asks who published may be made before the message becomes visible. */
    private static String publisherLater(String publisher, Destination destination) {
        return destination != null && destination.isTopic() ? publisher : null;
    }

    /** Reserves the delivery of what was just appended, so that it need not wait for a second batch. */
    public void reserveDelivery(Destination destination, int priority) {
        feeds.reserveAppended(destination, priority);
        List<Destination> patterns = state.patterns().matching(destination);
        for (int i = 0; i < patterns.size(); i++) feeds.reserveAppended(patterns.get(i), priority);
    }
}
