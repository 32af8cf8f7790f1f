package org.larchmq.broker.state;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds destinations and subscriptions by number and by name, and knows which destinations changed since the last
 * checkpoint. {@link Topology} puts them in and takes them out. Shard thread only.
 */
final class Directory {
    private final Map<Integer, Destination> byId = new HashMap<>();
    private final Map<String, Destination> queuesByName = new HashMap<>();
    private final Map<String, Destination> topicsByName = new HashMap<>();
    private final Subscriptions subscriptions = new Subscriptions();
    private final PatternIndex patterns = new PatternIndex();
    private final Inventory inventory = new Inventory();
    private final Set<Destination> changed = new HashSet<>();
    private final Set<Integer> deleted = new HashSet<>();

    /** It is in neither the maps nor the inventory. */
    private Destination recordQueue;

    /** Null when there is none. */
    Destination find(int id) {
        return recordQueue != null && recordQueue.id() == id ? recordQueue : byId.get(id);
    }

    /** Null when there is none. */
    Destination find(boolean topic, String name) {
        return (topic ? topicsByName : queuesByName).get(name);
    }

    Destination recordQueue() {
        return recordQueue;
    }

    Collection<Destination> all() {
        if (recordQueue == null) return visible();
        List<Destination> all = new ArrayList<>(byId.size() + 1);
        all.addAll(byId.values());
        all.add(recordQueue);
        return all;
    }

    Collection<Destination> visible() {
        return Collections.unmodifiableCollection(byId.values());
    }

    Subscriptions subscriptions() {
        return subscriptions;
    }

    PatternIndex patterns() {
        return patterns;
    }

    List<Destination> patternsMatching(int destinationId) {
        return patterns.isEmpty() ? List.of() : patterns.matching(find(destinationId));
    }

    Inventory inventory() {
        return inventory;
    }

    void add(Destination destination) {
        if (destination.isRecordQueue()) {
            Destination standIn = byId.remove(destination.id());
            if (standIn != null) inventory.remove(standIn);
            recordQueue = destination;
            changed.add(destination);
            return;
        }
        Destination replaced = byId.put(destination.id(), destination);
        if (replaced != null) inventory.remove(replaced);
        inventory.add(destination);
        if (destination.isPattern()) patterns.add(destination);
        else (destination.isTopic() ? topicsByName : queuesByName).put(destination.name(), destination);
        if (!destination.kind().isTemporary()) changed.add(destination);
    }

    void remove(Destination destination) {
        if (destination == recordQueue) recordQueue = null;
        if (byId.remove(destination.id()) != null) inventory.remove(destination);
        patterns.remove(destination);
        if (!destination.isPattern()) (destination.isTopic() ? topicsByName : queuesByName).remove(destination.name());
        destination.holders().forEach(subscriptions::remove);
        if (destination.kind().isTemporary()) return;
        changed.remove(destination);
        deleted.add(destination.id());
    }

    // ---- what the next checkpoint has to say

    /** The record of a destination is not what it was. One that is gone has no record, and gets none. */
    void markChanged(Destination destination) {
        if (!destination.markChanged() || destination.kind().isTemporary()) return;
        if (find(destination.id()) == destination) changed.add(destination);
    }

    Set<Destination> changed() {
        return changed;
    }

    Set<Integer> deleted() {
        return deleted;
    }

    /** The catalog knows everything now. */
    void written() {
        for (Destination destination : changed) destination.checkpointed();
        changed.clear();
        deleted.clear();
    }
}
