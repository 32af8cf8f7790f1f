package org.larchmq.broker.state;

import org.larchmq.broker.journal.DueMessages;
import org.larchmq.broker.journal.Fingerprint;
import org.larchmq.broker.journal.HalfEntry.HalfPlace;
import org.larchmq.broker.journal.TimerChange;
import org.larchmq.message.GroupId;
import org.larchmq.message.MessageRef;

/**
 * A message of the log on its way into a queue or the schedule. One object is filled again for each message that is stored,
 * since there are millions of them.
 */
final class NewMessage {
    /** The expiration of a message that has none. */
    static final long NEVER = 0;
    /** The expiration of a message about which only its entry knows. */
    static final long AT_ANY_TIME = 1;

    private final GroupId groupId = new GroupId();

    int destinationId;
    int priority;
    boolean isVolatile;

    /** Whether it was sent as non-persistent; known only while the entry with the message itself is applied. */
    boolean isNonPersistent;

    /** The deduplication id to remember; null for none. */
    Fingerprint fingerprint;

    /** What publishing it does to the timers of its destination; null for nothing. */
    TimerChange timer;

    long physicalOffset;
    int entryBytes;
    int tagHash;
    /** As in {@link RowFlags#keyHash}. */
    int keyHash = RowFlags.KEY_IN_MESSAGE;

    long expirationMillis;
    /** 0 for at once. */
    long deliverAtMillis;

    /** JMSDeliveryTime; valid only while the entry with the message itself is applied. */
    long deliveryTimeMillis;
    /** With the sequence its identity. */
    long producerId;
    /** The producer's number of the message. */
    long sequence;

    /** Takes what the message says of itself; it is for delivery at once. */
    NewMessage set(int destination, boolean volatileOne, MessageRef message) {
        destinationId = destination;
        isVolatile = volatileOne;
        isNonPersistent = !message.isPersistent();
        fingerprint = null;
        timer = null;
        priority = message.priority();
        tagHash = message.tagHash();
        keyHash = groupId.hash(message.buffer(), message.at());
        expirationMillis = message.expirationMillis();
        deliveryTimeMillis = message.deliveryTimeMillis();
        producerId = message.producerId();
        sequence = message.sequence();
        deliverAtMillis = 0;
        return this;
    }

    /** Takes its place in the log. */
    NewMessage at(long offset, int bytes) {
        physicalOffset = offset;
        entryBytes = bytes;
        return this;
    }

    /** One that expires before its delivery time gets its place when it expires, so that it is settled like any other. */
    static long dueMillis(MessageRef message) {
        long deliveryTime = message.deliveryTimeMillis();
        long expiration = message.expirationMillis();
        return expiration == NEVER ? deliveryTime : Math.min(deliveryTime, expiration);
    }

    /** Takes a message of a transaction that is committed. */
    NewMessage set(StagedMessage staged) {
        destinationId = staged.destinationId();
        priority = staged.priority();
        isVolatile = staged.isVolatile();
        fingerprint = staged.fingerprint();
        timer = staged.timer();
        tagHash = staged.tagHash();
        keyHash = staged.keyHash();
        expirationMillis = staged.mayExpire() ? AT_ANY_TIME : NEVER;
        deliverAtMillis = staged.deliverAtMillis();
        producerId = staged.producerId();
        sequence = staged.sequence();
        return at(staged.physicalOffset(), staged.entryBytes());
    }

    static NewMessage of(DueMessages.Due due) {
        NewMessage message = new NewMessage().at(due.physicalOffset(), due.entryBytes());
        message.destinationId = due.destinationId();
        message.priority = due.priority();
        message.isVolatile = due.isVolatile();
        message.tagHash = due.tagHash();
        message.expirationMillis = AT_ANY_TIME;
        return message;
    }

    static NewMessage of(HalfPlace place) {
        NewMessage message = new NewMessage().at(place.physicalOffset(), place.entryBytes());
        message.destinationId = place.destinationId();
        message.priority = place.priority();
        message.tagHash = place.tagHash();
        message.expirationMillis = AT_ANY_TIME;
        return message;
    }

    StagedMessage staged() {
        return new StagedMessage(
                destinationId,
                priority,
                isVolatile,
                expirationMillis != NEVER,
                physicalOffset,
                entryBytes,
                tagHash,
                keyHash,
                deliverAtMillis,
                deliverAtMillis == 0 ? 0 : producerId,
                deliverAtMillis == 0 ? 0 : sequence,
                fingerprint,
                timer,
                0);
    }
}
