package org.larchmq.broker.backlog;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.larchmq.broker.deadletter.WaitingMessage;
import org.larchmq.broker.journal.LargeBody;
import org.larchmq.broker.journal.StoredPayload;
import org.larchmq.broker.state.Cursor;
import org.larchmq.broker.state.Lane;
import org.larchmq.broker.state.MemoryQueue;
import org.larchmq.broker.state.Subscription;
import org.larchmq.message.MessageLayout;
import org.larchmq.store.io.StoreError;
import org.larchmq.store.io.StoreException;
import org.larchmq.store.log.CommitLog;
import org.larchmq.store.queue.Row;

/**
 * Knows sizes and ages of the messages of one lane, either those in the log or those in memory. Sizes are summed up in
 * a bounded number of stretches; a stretch that is partly settled counts with its average. Shard thread only.
 */
final class LaneMeter {
    private static final int STRETCHES_PER_LIMIT = 64;
    private static final int MAX_STRETCHES = 256;
    private static final int MESSAGES_PER_STEP = 1000;
    private static final int READ_BYTES_PER_STEP = 1 << 20;
    /** Damaged messages are read anew at each measurement, so only a few are passed over. */
    private static final int MAX_READS_FOR_AGE = 8;

    private final Lane lane;
    private final boolean inMemory;
    private final CommitLog log;
    private final long stretchBytes;
    private final List<Stretch> stretches = new ArrayList<>();
    private final Row row = new Row();
    /** By when the places below a key were there: for messages without a timestamp, or with one in the future. */
    private final TreeMap<Long, Long> seenMillis = new TreeMap<>();

    /** The oldest message of each subscription, so that one that stands still costs no further reads. */
    private final Map<Subscription, Facts> heads = new HashMap<>();

    private long measuredEnd;
    private Facts lastRead = new Facts(-1, 0, 0, 0);

    /** The places {@code [from, to)}, with the messages that were measured there. */
    private record Stretch(long from, long to, long messages, long bytes) {
        Stretch and(Stretch next) {
            return new Stretch(from, next.to, messages + next.messages, bytes + next.bytes);
        }

        long bytesOf(long count) {
            return Math.round((double) bytes * count / messages);
        }
    }

    /** @param sinceMillis when the message was sent or became due; 0 when it does not say */
    record Facts(long queueOffset, long bytes, int readBytes, long sinceMillis) {
        long ageMillis(long nowMillis) {
            return sinceMillis <= 0 ? 0 : nowMillis - sinceMillis;
        }
    }

    LaneMeter(Lane lane, boolean inMemory, CommitLog log, long limitBytes) {
        this.lane = lane;
        this.inMemory = inMemory;
        this.log = log;
        this.stretchBytes = limitBytes / STRETCHES_PER_LIMIT;
    }

    Cursor cursor(Subscription subscription) {
        return inMemory ? subscription.inMemory(lane.priority()) : subscription.logged(lane.priority());
    }

    WaitingMessage place(Subscription subscription, long queueOffset) {
        return new WaitingMessage(subscription, lane.priority(), queueOffset, inMemory);
    }

    /** Returns the place after the last message, committed or not. */
    long end() {
        return inMemory ? lane.inMemory().endOffset() : lane.logged().endOffset();
    }

    /** Returns the place after the last message that consumers may see. */
    long visibleEnd() {
        return inMemory ? end() : lane.visibleEnd();
    }

    /** Counts the unsettled messages in {@code [from, to)}. */
    static long count(Cursor cursor, long from, long to) {
        return from >= to ? 0 : cursor.unsettled(to) - cursor.unsettled(from);
    }

    /** Returns the size of the unsettled messages in {@code [from, to)}. Those not measured yet count like the last ones. */
    long bytes(Cursor cursor, long from, long to) {
        if (stretches.isEmpty()) return 0;
        long bytes = stretches.get(stretches.size() - 1).bytesOf(count(cursor, Math.max(from, measuredEnd), to));
        for (Stretch stretch : stretches)
            bytes += stretch.bytesOf(count(cursor, Math.max(from, stretch.from), Math.min(to, stretch.to)));
        return bytes;
    }

    /** Measures some of the messages that are new. Returns whether all are measured now. */
    boolean catchUp() {
        long first = nextWaiting(0);
        stretches.removeIf(stretch -> stretch.to <= first);
        int readBytes = 0;
        for (int i = 0; i < MESSAGES_PER_STEP && readBytes < READ_BYTES_PER_STEP; i++) {
            measuredEnd = nextWaiting(measuredEnd);
            if (measuredEnd >= end()) return true;
            Facts message = read(measuredEnd++);
            readBytes += message.readBytes;
            add(new Stretch(message.queueOffset, measuredEnd, 1, message.bytes));
        }
        return false;
    }

    /** Takes note of the time by which the messages so far were there, at most once in a period. */
    void noteEnd(long nowMillis, long periodMillis) {
        seenMillis.headMap(nextWaiting(0), true).clear();
        Map.Entry<Long, Long> last = seenMillis.lastEntry();
        if (last != null && (end() == last.getKey() || nowMillis - last.getValue() < periodMillis)) return;
        if (seenMillis.size() == MAX_STRETCHES) seenMillis.pollLastEntry(); // the oldest ones decide
        seenMillis.put(end(), nowMillis);
    }

    private long nextWaiting(long from) {
        return inMemory ? lane.inMemory().next(from) : lane.nextPending(from);
    }

    private void add(Stretch one) {
        int last = stretches.size() - 1;
        if (last >= 0 && stretches.get(last).bytes + one.bytes <= stretchBytes)
            stretches.set(last, stretches.get(last).and(one));
        else stretches.add(one);
        if (stretches.size() < MAX_STRETCHES) return;
        stretches.removeIf(stretch -> nextWaiting(stretch.from) >= stretch.to);
        // the newest stretches stay exact, because they decide what is kept
        while (stretches.size() > MAX_STRETCHES * 3 / 4)
            stretches.set(0, stretches.get(0).and(stretches.remove(1)));
    }

    /**
     * Returns the age of a subscription's oldest readable message; 0 when none is found. Nobody can consume a damaged
     * message, so its age would refuse senders for ever.
     */
    long ageMillis(Subscription subscription, long nowMillis) {
        Cursor cursor = cursor(subscription);
        long offset = cursor.lowWater();
        for (int i = 0; i < MAX_READS_FOR_AGE && offset < end(); i++) {
            Facts oldest = head(subscription, offset);
            if (oldest.bytes > 0) return oldest.ageMillis(nowMillis);
            offset = cursor.firstUnsettledFrom(offset + 1);
        }
        return 0;
    }

    /** Returns size and time of the oldest message of a subscription, which is read once. */
    Facts head(Subscription subscription, long queueOffset) {
        Facts head = heads.get(subscription);
        if (head == null || head.queueOffset != queueOffset) {
            head = read(queueOffset);
            int subscriptions = lane.destination().subscriptions().size();
            if (heads.size() > 2 * subscriptions) heads.keySet().removeIf(Subscription::isGone);
            if (head.bytes > 0) heads.put(subscription, head); // otherwise it cannot be read now, and may be mended
        }
        Map.Entry<Long, Long> seen = seenMillis.higherEntry(queueOffset);
        if (seen == null || head.sinceMillis > 0 && head.sinceMillis <= seen.getValue()) return head;
        return new Facts(queueOffset, head.bytes, head.readBytes, seen.getValue());
    }

    /** Reads size and time of a message. One that cannot be read has neither; delivery reports the damage. */
    private Facts read(long queueOffset) {
        if (lastRead.queueOffset == queueOffset) return lastRead;
        ByteBuffer stored = inMemory ? fromMemory(queueOffset) : fromLog(queueOffset);
        if (stored == null) return new Facts(queueOffset, 0, 0, 0);
        int at = inMemory ? 0 : StoredPayload.messageAt(stored, stored.position());
        int size = stored.limit() - at;
        long bytes = (long) size + (MessageLayout.isLarge(stored, at) ? LargeBody.bodyBytes(stored, at) : 0);
        long since = Math.max(MessageLayout.timestampMillis(stored, at), MessageLayout.deliveryTimeMillis(stored, at));
        lastRead = new Facts(queueOffset, bytes, inMemory ? 0 : size, since);
        return lastRead;
    }

    private ByteBuffer fromMemory(long queueOffset) {
        MemoryQueue.Message message = lane.inMemory().get(queueOffset);
        return message == null ? null : message.bytes();
    }

    private ByteBuffer fromLog(long queueOffset) {
        if (!lane.logged().hasRow(queueOffset)) return null;
        lane.logged().read(queueOffset, row);
        try {
            return log.read(row.physicalOffset(), row.sizeBytes());
        } catch (StoreException e) {
            if (e.error() != StoreError.DAMAGED_ENTRY) throw e;
            return null;
        }
    }
}
