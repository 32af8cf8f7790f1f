package org.larchmq.broker.state;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;

/**
 * Keeps all destinations in slots that do not move, so that a walk can be spread over many turns of the loop, and counts their
 * traffic. Nothing of it is durable. Shard thread only.
 */
public final class Inventory implements Iterable<Destination> {
    private final List<Destination> slots = new ArrayList<>();
    private final ArrayDeque<Integer> free = new ArrayDeque<>();
    private final Traffic traffic = new Traffic();
    private int temporaries;
    private boolean counting;
    private String lastBoundedDrop = "";
    private long lastBoundedDropNanos;

    void add(Destination destination) {
        int slot = free.isEmpty() ? slots.size() : free.pop();
        if (slot == slots.size()) slots.add(destination);
        else slots.set(slot, destination);
        destination.listedIn(this, slot);
        if (destination.kind().isTemporary()) temporaries++;
    }

    void remove(Destination destination) {
        slots.set(destination.slot(), null);
        free.push(destination.slot());
        if (destination.kind().isTemporary()) temporaries--;
    }

    /** Begins to count traffic; what recovery or a follower replays is not traffic. */
    public void beginCounting() {
        counting = true;
    }

    boolean isCounting() {
        return counting;
    }

    /** The traffic of all destinations, deleted ones included. */
    public Traffic traffic() {
        return traffic;
    }

    public int temporaries() {
        return temporaries;
    }

    /** Returns an iterator that tolerates changes: it visits exactly once each destination that exists during the whole walk. */
    @Override
    public Iterator<Destination> iterator() {
        return new Iterator<>() {
            private int slot;

            @Override
            public boolean hasNext() {
                while (slot < slots.size() && slots.get(slot) == null) slot++;
                return slot < slots.size();
            }

            @Override
            public Destination next() {
                if (!hasNext()) throw new NoSuchElementException();
                return slots.get(slot++);
            }
        };
    }

    /** The note outlives the subscription, which may end with its connection. */
    public void noteBoundedDrop(Subscription subscription, long nowNanos) {
        lastBoundedDrop = subscription.destination().name();
        lastBoundedDropNanos = nowNanos;
    }

    /** The topic or pattern whose bounded subscription has last dropped a message; empty if none has since a time. */
    public String boundedDropSince(long nanos) {
        return lastBoundedDropNanos - nanos >= 0 ? lastBoundedDrop : "";
    }
}
