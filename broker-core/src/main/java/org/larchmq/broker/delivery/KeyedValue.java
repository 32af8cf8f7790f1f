package org.larchmq.broker.delivery;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.order.Place;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.MessageRef;

/**
 * What a last-value queue knows about the age of a message. A message that is sent while the queue is indexed supersedes all that
 * arrived before it, whatever the clocks say. Any other may be an old value that has come back, so it needs evidence. Without that,
 * neither of two messages supersedes the other.
 *
 * @param round the round of the index in which it became visible; 0 for the backlog that the index started with
 * @param storedMillis when a broker first stored it, or its later delivery time; 0 if unknown
 * @param sentMillis its sender's timestamp, or its later delivery time; 0 if unknown
 * @param producerId 0 if its sequence does not tell its age
 * @param arrivedWhenStored false if it may have waited for a commit
 */
@NullMarked
record KeyedValue(
        long place,
        long round,
        Origin origin,
        boolean isPersistent,
        long storedMillis,
        long sentMillis,
        long producerId,
        long sequence,
        long physicalOffset,
        boolean arrivedWhenStored) {

    enum Origin {
        SENT,
        /** Imported, or moved from another shard. */
        COPIED,
        /** Redriven, moved from another queue, or imported without its store time. */
        FORWARDED,
        /** Brought from another broker by the bridge, which keeps the order within a priority. */
        RELAYED,
        /** Scheduled, or part of the backlog. */
        UNKNOWN
    }

    /** Describes the loaded message. */
    static KeyedValue of(StoredMessage message, long place, long round, @Nullable Origin noted) {
        MessageRef content = message.ref();
        long dueMillis = content.deliveryTimeMillis();
        Origin origin = round > 0 && dueMillis == 0 ? Origin.SENT : Origin.UNKNOWN;
        if (dueMillis == 0 && message.isStaged()) origin = Origin.SENT; // no old value comes back in a transaction
        if (noted != null) origin = noted;
        if (message.trail() != null) origin = Origin.FORWARDED;
        // forwarding gives a message a new store time, and so does a shutdown to a non-persistent one
        boolean hasStoreTime = origin != Origin.FORWARDED && origin != Origin.RELAYED && content.isPersistent();
        return new KeyedValue(
                place,
                round,
                origin,
                content.isPersistent(),
                hasStoreTime ? message.timeMillis() : 0,
                Math.max(dueMillis, MessageLayout.timestampMillis(content.buffer(), content.at())),
                dueMillis == 0 && noted != Origin.RELAYED ? content.producerId() : 0,
                content.sequence(),
                Place.inMemory(place) ? 0 : message.row().physicalOffset(),
                !message.mayHaveAwaitedCommit());
    }

    /** Whether this message makes another one with its key obsolete. */
    boolean supersedes(KeyedValue other) {
        if (other.isPersistent && !isPersistent) return false; // a crash would lose both
        if (origin == Origin.SENT && arrivedAfter(other)) return true;
        if (other.arrivedAfter(this) && !other.hasReturned()) return false;
        if (producerId != 0 && producerId == other.producerId)
            return sequence == other.sequence ? arrivedAfter(other) : sequence > other.sequence;
        return isLoggedAfterArrivalOf(other) || isNewerByClocks(other);
    }

    private boolean isLoggedAfterArrivalOf(KeyedValue other) {
        boolean isDirectSend = other.isPersistent && other.producerId != 0 && other.arrivedWhenStored;
        return origin == Origin.SENT && isDirectSend && other.physicalOffset < physicalOffset;
    }

    private boolean isNewerByClocks(KeyedValue other) {
        int stored = compare(storedMillis, other.storedMillis);
        int sent = compare(sentMillis, other.sentMillis);
        if (stored < 0 || sent < 0) return false;
        if (origin == Origin.RELAYED && other.origin == Origin.RELAYED)
            return isInLaneOf(other) ? arrivedAfter(other) : sent > 0;
        if (isForwarded()) return other.isForwarded() && sent > 0 && arrivedAfter(other);
        // copies arrive priority by priority, and the other one may have been committed after this one was stored
        if (origin == Origin.COPIED && !isInLaneOf(other) && !other.arrivedWhenStored) return false;
        boolean isLater = stored > 0 || sent > 0;
        // after a restart during a move, this one may be an earlier part of the same copy
        if (other.hasReturned() && !hasReturned())
            return isLater
                    && (origin == Origin.SENT || isInLaneOf(other) || other.isForwarded() || other.arrivedWhenStored);
        boolean follows = arrivedAfter(other)
                || (!other.arrivedAfter(this) && other.arrivedWhenStored && other.physicalOffset < physicalOffset);
        // relocation changes physical offsets, so within one millisecond they order only original entries
        boolean winsTie = origin == other.origin && (arrivedAfter(other) || arrivedWhenStored);
        return follows && (isLater || winsTie);
    }

    private boolean hasReturned() {
        return origin == Origin.COPIED || isForwarded();
    }

    private boolean isForwarded() {
        return origin == Origin.FORWARDED || origin == Origin.RELAYED;
    }

    /** False in both directions for messages of different priorities in one round. */
    private boolean arrivedAfter(KeyedValue other) {
        return isInLaneOf(other) ? place > other.place : round > other.round;
    }

    private boolean isInLaneOf(KeyedValue other) {
        return Place.priority(place) == Place.priority(other.place)
                && Place.inMemory(place) == Place.inMemory(other.place);
    }

    private static int compare(long millis, long otherMillis) {
        return millis == 0 || otherMillis == 0 ? 0 : Long.compare(millis, otherMillis);
    }
}
