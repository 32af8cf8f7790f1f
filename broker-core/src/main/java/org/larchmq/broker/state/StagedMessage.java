package org.larchmq.broker.state;

import java.util.List;
import org.larchmq.broker.journal.DeduplicationEntry;
import org.larchmq.broker.journal.Fingerprint;
import org.larchmq.broker.journal.TimerChange;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;

/**
 * A message of an open transaction or a prepared branch: in the log, and in no queue yet.
 *
 * @param mayExpire       whether it has a time to live
 * @param keyHash         as in {@link RowFlags#keyHash}
 * @param deliverAtMillis 0 when it becomes visible with the commit
 * @param producerId      with the sequence its identity, when it is delayed; otherwise 0
 * @param sequence        the producer's number of the message, when it is delayed; otherwise 0
 * @param fingerprint     its deduplication id; null for none
 * @param timer           what its commit does to the timers of its destination; null for nothing
 * @param lostBefore      how many messages of its transaction a repair has discarded directly before it
 */
record StagedMessage(
        int destinationId,
        int priority,
        boolean isVolatile,
        boolean mayExpire,
        long physicalOffset,
        int entryBytes,
        int tagHash,
        int keyHash,
        long deliverAtMillis,
        long producerId,
        long sequence,
        Fingerprint fingerprint,
        TimerChange timer,
        int lostBefore) {
    static final int FEWEST_BYTES = 34;
    static final int VOLATILE = 1, MAY_EXPIRE = 2, HAS_FINGERPRINT = 4, SETS_TIMER = 8, CANCELS_TIMER = 16;
    static final int FOLLOWS_LOST = 32;

    StagedMessage(
            int destinationId,
            int priority,
            boolean isVolatile,
            boolean mayExpire,
            long physicalOffset,
            int entryBytes,
            int tagHash,
            int keyHash,
            long deliverAtMillis,
            long producerId,
            long sequence) {
        this(
                destinationId,
                priority,
                isVolatile,
                mayExpire,
                physicalOffset,
                entryBytes,
                tagHash,
                keyHash,
                deliverAtMillis,
                producerId,
                sequence,
                null,
                null,
                0);
    }

    /** @param id null for none */
    StagedMessage with(Fingerprint id) {
        return id == null ? this : copy(destinationId, id, lostBefore);
    }

    /** A duplicate, which the commit leaves out. */
    StagedMessage dropped() {
        return copy(DeduplicationEntry.NOWHERE, null, lostBefore);
    }

    StagedMessage afterLost(int messages) {
        return copy(destinationId, fingerprint, messages);
    }

    private StagedMessage copy(int destination, Fingerprint id, int lost) {
        return new StagedMessage(
                destination,
                priority,
                isVolatile,
                mayExpire,
                physicalOffset,
                entryBytes,
                tagHash,
                keyHash,
                deliverAtMillis,
                producerId,
                sequence,
                id,
                timer,
                lost);
    }

    int flags() {
        int timerFlag = timer == null ? 0 : timer.sets() ? SETS_TIMER : CANCELS_TIMER;
        return (isVolatile ? VOLATILE : 0)
                | (mayExpire ? MAY_EXPIRE : 0)
                | (fingerprint != null ? HAS_FINGERPRINT : 0)
                | (lostBefore > 0 ? FOLLOWS_LOST : 0)
                | timerFlag;
    }

    static boolean hasTimer(int flags) {
        return (flags & (SETS_TIMER | CANCELS_TIMER)) != 0;
    }

    static TimerChange timer(int flags, Fingerprint key) {
        return new TimerChange(key, (flags & SETS_TIMER) != 0, true);
    }

    /** The same message after its entry was copied. */
    StagedMessage movedTo(long newOffset, int newEntryBytes) {
        return new StagedMessage(
                destinationId,
                priority,
                isVolatile,
                mayExpire,
                newOffset,
                newEntryBytes,
                tagHash,
                keyHash,
                deliverAtMillis,
                producerId,
                sequence,
                fingerprint,
                timer,
                lostBefore);
    }

    static void writeAll(List<StagedMessage> staged, ByteWriter out) {
        out.putInt(staged.size());
        for (StagedMessage message : staged) message.write(out);
    }

    private void write(ByteWriter out) {
        out.putInt(destinationId).putByte(priority).putByte(flags());
        out.putLong(physicalOffset).putInt(entryBytes).putInt(tagHash).putInt(keyHash);
        out.putLong(deliverAtMillis);
        if (deliverAtMillis != 0) out.putLong(producerId).putLong(sequence);
        if (fingerprint != null) fingerprint.encode(out);
        if (timer != null) timer.key().encode(out);
        if (lostBefore > 0) out.putInt(lostBefore);
    }

    static void readAll(ByteReader in, List<StagedMessage> into) {
        for (int left = in.getCount(FEWEST_BYTES); left > 0; left--) into.add(read(in));
    }

    private static StagedMessage read(ByteReader in) {
        int destinationId = in.getInt();
        int priority = in.getByte();
        int flags = in.getByte();
        boolean isVolatile = (flags & VOLATILE) != 0;
        boolean mayExpire = (flags & MAY_EXPIRE) != 0;
        long physicalOffset = in.getLong();
        int entryBytes = in.getInt();
        int tagHash = in.getInt();
        int keyHash = in.getInt();
        long deliverAtMillis = in.getLong();
        long producerId = deliverAtMillis == 0 ? 0 : in.getLong();
        long sequence = deliverAtMillis == 0 ? 0 : in.getLong();
        return new StagedMessage(
                destinationId,
                priority,
                isVolatile,
                mayExpire,
                physicalOffset,
                entryBytes,
                tagHash,
                keyHash,
                deliverAtMillis,
                producerId,
                sequence,
                (flags & HAS_FINGERPRINT) == 0 ? null : Fingerprint.decode(in),
                hasTimer(flags) ? timer(flags, Fingerprint.decode(in)) : null,
                (flags & FOLLOWS_LOST) == 0 ? 0 : in.getInt());
    }
}
