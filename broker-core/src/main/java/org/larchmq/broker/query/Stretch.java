package org.larchmq.broker.query;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import org.larchmq.broker.journal.StoredPayload;
import org.larchmq.broker.state.Cursor;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.Lane;
import org.larchmq.broker.state.MemoryQueue;
import org.larchmq.broker.state.ShardState;
import org.larchmq.broker.state.Subscription;
import org.larchmq.message.MessageLayout;
import org.larchmq.store.io.StoreException;
import org.larchmq.store.log.CommitLog;
import org.larchmq.store.log.EntryTime;
import org.larchmq.store.queue.Row;

/** The messages of one priority that a subscription waits for, either in the log or in memory. */
record Stretch(Lane lane, Cursor cursor, boolean inMemory) {
    /** Those that are not empty, lowest priority first. */
    static List<Stretch> of(Subscription subscription) {
        List<Stretch> all = new ArrayList<>(2);
        for (int priority = 0; priority < Destination.PRIORITIES; priority++) {
            Lane lane = subscription.destination().lane(priority);
            if (lane == null) continue;
            if (lane.inMemory().endOffset() > 0 && !subscription.isRetention())
                all.add(new Stretch(lane, subscription.inMemory(priority), true));
            // looking must not add a cursor to the durable state
            Cursor logged = subscription.loggedIfAny(priority);
            all.add(new Stretch(lane, logged == null ? new Cursor(0) : logged, false));
        }
        all.removeIf(stretch -> stretch.cursor.lowWater() >= stretch.end());
        return all;
    }

    long end() {
        return inMemory ? lane.inMemory().endOffset() : lane.visibleEnd();
    }

    long waiting() {
        return cursor.unsettled(end());
    }

    /** When a message was sent, became due or was forwarded here; 0 when it does not say or cannot be read. */
    long sinceMillis(CommitLog log, long offset) {
        if (inMemory) {
            MemoryQueue.Message message = lane.inMemory().get(offset);
            return message == null ? 0 : sinceMillis(message.bytes(), 0);
        }
        try {
            if (offset < lane.logged().startOffset() || !lane.logged().hasRow(offset)) return 0;
            Row row = new Row();
            lane.logged().read(offset, row);
            if (ShardState.isVolatile(row.flags()) && offset < lane.volatileLostBelow()) return 0;
            ByteBuffer payload = log.read(row.physicalOffset(), row.sizeBytes());
            long sentMillis = sinceMillis(payload, StoredPayload.messageAt(payload, payload.position()));
            boolean wasForwarded = StoredPayload.detour(payload, payload.position()) != null;
            return wasForwarded ? Math.max(sentMillis, EntryTime.millis(payload, payload.position())) : sentMillis;
        } catch (StoreException e) {
            return 0; // delivery and the scrub report damage
        }
    }

    static long sinceMillis(ByteBuffer buffer, int at) {
        return Math.max(MessageLayout.timestampMillis(buffer, at), MessageLayout.deliveryTimeMillis(buffer, at));
    }

    /** Finds where this stretch is when delivery reaches an offset of the other stretch of the same priority. */
    long offsetAt(Stretch other, long otherOffset) {
        if (inMemory) return firstWhere(offset -> loggedBefore(offset) >= otherOffset);
        return Math.min(end(), loggedBefore(other.cursor.firstUnsettledFrom(otherOffset)));
    }

    /** The offset in the log before which the message at an offset in memory is delivered; past all when there is none. */
    private long loggedBefore(long memoryOffset) {
        MemoryQueue.Message message = lane.inMemory().get(memoryOffset);
        return message == null ? Long.MAX_VALUE : message.loggedBefore();
    }

    /** Finds by bisection the offset from which on a test holds for the waiting messages. */
    long firstWhere(LongPredicate test) {
        long low = cursor.lowWater();
        long high = end();
        while (low < high) {
            long middle = (low + high) >>> 1;
            long waiting = cursor.firstUnsettledFrom(middle);
            if (waiting >= end() || test.test(waiting)) high = middle;
            else low = waiting + 1;
        }
        return low;
    }
}
