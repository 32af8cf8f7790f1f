package org.larchmq.jms.internal.receive;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.larchmq.jms.internal.net.Delivered;
import org.larchmq.jms.internal.net.DeliveryBatch;

/**
 * The messages that a consumer has been sent and the application has not: first those that were put back, then the
 * broker's batches. Guarded by the inbox's lock.
 */
final class MessageBuffer {
    private final ArrayDeque<DeliveryBatch> batches = new ArrayDeque<>();
    private final ArrayDeque<Delivered> putBack = new ArrayDeque<>();
    private int size;

    boolean isEmpty() {
        return size == 0;
    }

    void add(DeliveryBatch batch) {
        batches.add(batch);
        size += batch.remaining();
    }

    /** Adds a message after all that were put back or added so. */
    void add(Delivered message) {
        putBack.add(message);
        size++;
    }

    /** Makes a message the next one. */
    void putBack(Delivered message) {
        putBack.addFirst(message);
        size++;
    }

    /** Takes the next message out; there must be one. */
    Delivered next() {
        size--;
        Delivered message = putBack.poll();
        if (message != null) return message;
        DeliveryBatch batch = batches.peek();
        message = batch.next();
        if (batch.remaining() == 0) batches.poll();
        return message;
    }

    /** Drops all messages. Returns their numbers, so that they can be given back. */
    AckRanges drop() {
        AckRanges dropped = new AckRanges();
        for (Delivered message : putBack) dropped.add(message.sequence());
        for (DeliveryBatch batch : batches) dropped.add(batch.nextSequence(), batch.remaining());
        batches.clear();
        putBack.clear();
        size = 0;
        return dropped;
    }

    /** Drops some of the messages; the others stay in their order. Returns the numbers of those that were dropped. */
    AckRanges dropIf(Predicate<Delivered> isDropped) {
        AckRanges dropped = new AckRanges();
        List<Delivered> kept = new ArrayList<>();
        while (size > 0) {
            Delivered message = next();
            if (isDropped.test(message)) dropped.add(message.sequence());
            else kept.add(message);
        }
        kept.forEach(this::add);
        return dropped;
    }

    int size() {
        return size;
    }

    /** Returns the messages in their order, for which it takes their batches apart. */
    List<Delivered> messages() {
        unpackBatches();
        return List.copyOf(putBack);
    }

    private void unpackBatches() {
        for (DeliveryBatch batch : batches) {
            while (batch.remaining() > 0) putBack.add(batch.next());
        }
        batches.clear();
    }

    /** Adds up the sizes of the messages. */
    long bytes() {
        long bytes = 0;
        unpackBatches();
        for (Delivered message : putBack) bytes += message.size();
        return bytes;
    }
}
