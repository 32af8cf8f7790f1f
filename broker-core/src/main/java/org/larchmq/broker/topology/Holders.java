package org.larchmq.broker.topology;

import java.util.HashMap;
import java.util.Map;
import org.larchmq.broker.state.Destination;

/**
 * Makes the objects of sessions let go of a destination when it is deleted, because no limit counts its memory from then on.
 * The holders of a destination are a linked list, which unlike a hash table shrinks when they leave. Shard thread only.
 */
public final class Holders {
    private final Map<Destination, Holder> first = new HashMap<>();

    /** An object that refers to one destination and can outlive it. */
    public abstract static class Holder {
        private Destination held; // null while it is in no list
        private Holder previous;
        private Holder next;

        /** Drops every reference that leads to the deleted destination. */
        protected abstract void letGo();

        /** Whether it shows that the destination is in use. */
        protected boolean isInUse() {
            return true;
        }

        /** Like {@link #letGo}, for a destination that was deleted as unused. */
        protected void letGoOfUnused() {
            letGo();
        }
    }

    /** Call once for a holder, and call {@link #remove} when it is closed. */
    public void add(Destination destination, Holder holder) {
        holder.held = destination;
        holder.next = first.put(destination, holder);
        if (holder.next != null) holder.next.previous = holder;
    }

    /** Does nothing when the holder has let go already. */
    public void remove(Holder holder) {
        if (holder.held == null) return;
        holder.held.countUse();
        if (holder.next != null) holder.next.previous = holder.previous;
        if (holder.previous != null) holder.previous.next = holder.next;
        else if (holder.next != null) first.put(holder.held, holder.next);
        else first.remove(holder.held);
        holder.held = null;
        holder.previous = null;
        holder.next = null;
    }

    boolean isInUse(Destination destination) {
        for (Holder holder = first.get(destination); holder != null; holder = holder.next) {
            if (holder.isInUse()) return true;
        }
        return false;
    }

    void deleted(Destination destination) {
        deleted(destination, false);
    }

    void deleted(Destination destination, boolean asUnused) {
        for (Holder holder = first.get(destination); holder != null; holder = first.get(destination)) {
            remove(holder);
            if (asUnused) holder.letGoOfUnused();
            else holder.letGo();
        }
    }
}
