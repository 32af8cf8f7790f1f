package org.larchmq.upgrade;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.journal.TopologyEntry.Terms;
import org.larchmq.message.BranchId;
import org.larchmq.message.DestinationKind;

/**
 * The durable state of a format 1 broker, without message bodies.
 *
 * <p>Duplicate detection is left out. It serves clients that reconnect, and those of format 1 speak a wire protocol
 * that is no longer accepted.
 */
@NullMarked
final class Format1State {
    final Map<Integer, Destination> destinations = new TreeMap<>();
    /** Durable subscriptions, and for each queue one with the queue's id. */
    final Map<Integer, Subscription> subscriptions = new TreeMap<>();
    /** Keyed by physical offset. */
    final Map<Long, Unpublished> delayed = new HashMap<>();

    final Map<Long, List<Unpublished>> openTransactions = new HashMap<>();
    final Map<Long, Branch> branches = new TreeMap<>();
    boolean cleanlyStopped;

    record Destination(int id, DestinationKind kind, String name, Map<Integer, Format1Queue> queues) {}

    /**
     * @param terms   null for a queue
     * @param beganAt the physical offset of its creation
     */
    record Subscription(
            int id, int destinationId, @Nullable Terms terms, long beganAt, Map<Integer, Format1Cursor> cursors) {
        Format1Cursor cursor(int priority) {
            return cursors.computeIfAbsent(priority, unused -> new Format1Cursor(0));
        }
    }

    /** A message that waits for a commit, its delivery time, or both. */
    record Unpublished(long physicalOffset, int destinationId, int priority, boolean isVolatile, boolean isDelayed) {}

    record Acknowledgement(int subscriptionId, int priority, OffsetIntervals queueOffsets) {}

    /** In the order of their numbers on disk. */
    enum Outcome {
        PREPARED,
        HEURISTIC_COMMIT,
        HEURISTIC_ROLLBACK
    }

    record Branch(
            BranchId id,
            String user,
            long preparedAtMillis,
            Outcome outcome,
            List<Unpublished> staged,
            List<Acknowledgement> acknowledged) {
        Branch decided(Outcome decision) {
            return new Branch(id, user, preparedAtMillis, decision, new ArrayList<>(), new ArrayList<>());
        }
    }

    void addDestination(int id, DestinationKind kind, String name) {
        destinations.putIfAbsent(id, new Destination(id, kind, name, new TreeMap<>()));
        if (!kind.isTopic()) subscriptions.putIfAbsent(id, new Subscription(id, id, null, 0, new HashMap<>()));
    }

    void removeDestination(int id) {
        destinations.remove(id);
        subscriptions.values().removeIf(subscription -> subscription.destinationId() == id);
        delayed.values().removeIf(message -> message.destinationId() == id);
    }

    /** Adds a durable subscription that starts at the current end of its topic. */
    void addSubscription(int id, int topicId, Terms terms, long beganAt) {
        Destination topic = destinations.get(topicId);
        if (topic == null) return;
        Map<Integer, Format1Cursor> cursors = new HashMap<>();
        topic.queues().forEach((priority, queue) -> cursors.put(priority, new Format1Cursor(queue.endOffset())));
        subscriptions.putIfAbsent(id, new Subscription(id, topicId, terms, beganAt, cursors));
    }

    /** Returns a throwaway queue if the destination was temporary or has been deleted. */
    Format1Queue queue(int destinationId, int priority) {
        Destination destination = destinations.get(destinationId);
        if (destination == null) return new Format1Queue();
        return destination.queues().computeIfAbsent(priority, unused -> new Format1Queue());
    }

    /** Returns a throwaway cursor if the subscription was not durable or has been deleted. */
    Format1Cursor cursor(int subscriptionId, int priority) {
        Subscription subscription = subscriptions.get(subscriptionId);
        return subscription == null ? new Format1Cursor(0) : subscription.cursor(priority);
    }

    /** Schedules a delayed message, and appends any other to its queue. */
    void publish(Unpublished message) {
        if (!destinations.containsKey(message.destinationId())) return;
        if (message.isDelayed()) {
            delayed.put(message.physicalOffset(), message);
        } else {
            Format1Queue queue = queue(message.destinationId(), message.priority());
            queue.put(queue.endOffset(), message.physicalOffset(), message.isVolatile());
        }
    }

    /** Does what a start of the broker did. */
    void restart() {
        openTransactions.clear();
        for (Branch branch : branches.values()) {
            branch.staged().removeIf(message -> !destinations.containsKey(message.destinationId()));
        }
        for (Subscription subscription : subscriptions.values()) {
            subscription.cursors().values().forEach(cursor -> cursor.restart(cleanlyStopped));
        }
        if (!cleanlyStopped) {
            delayed.values().removeIf(Unpublished::isVolatile);
            for (Destination destination : destinations.values()) {
                destination.queues().values().forEach(queue -> queue.loseVolatileBelow(queue.endOffset()));
            }
        }
        cleanlyStopped = false;
    }
}
