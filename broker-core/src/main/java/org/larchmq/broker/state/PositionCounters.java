package org.larchmq.broker.state;

import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.journal.PositionEntry;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;

/**
 * A point in a topic's numbering: how many rows came before it, the next row of each priority, and the next offset of each queue.
 * <pre>
 * index 8, first 8, per priority 0 to 9: queueOffset 8; queues 1, per queue: offset 8
 * </pre>
 */
@NullMarked
final class PositionCounters {
    /** The offset of a queue that has had no message. */
    final long first;

    final long[] rows;
    long index;
    private long[] offsets;

    PositionCounters(long first) {
        this(0, first, new long[Destination.PRIORITIES], new long[0]);
    }

    private PositionCounters(long index, long first, long[] rows, long[] offsets) {
        this.index = index;
        this.first = first;
        this.rows = rows;
        this.offsets = offsets;
    }

    PositionCounters copy() {
        return new PositionCounters(index, first, rows.clone(), offsets.clone());
    }

    int queues() {
        return offsets.length;
    }

    long offset(int queue) {
        return queue < offsets.length ? offsets[queue] : first;
    }

    void setOffset(int queue, long offset) {
        int known = offsets.length;
        if (queue >= known) {
            offsets = Arrays.copyOf(offsets, queue + 1);
            Arrays.fill(offsets, known, queue, first);
        }
        offsets[queue] = offset;
    }

    /** Moves past one row. */
    void advance(int priority, int queue) {
        index++;
        rows[priority]++;
        if (queue != PositionEntry.NO_QUEUE) setOffset(queue, offset(queue) + 1);
    }

    boolean isAt(PositionCounters other) {
        if (index != other.index || !Arrays.equals(rows, other.rows)) return false;
        for (int queue = Math.max(queues(), other.queues()) - 1; queue >= 0; queue--) {
            if (offset(queue) != other.offset(queue)) return false;
        }
        return true;
    }

    void encode(ByteWriter out) {
        out.putLong(index).putLong(first);
        for (long row : rows) out.putLong(row);
        out.putByte(offsets.length);
        for (long offset : offsets) out.putLong(offset);
    }

    static PositionCounters decode(ByteReader in) {
        return new PositionCounters(
                in.getLong(), in.getLong(), longs(in, Destination.PRIORITIES), longs(in, in.getUnsignedByte()));
    }

    private static long[] longs(ByteReader in, int count) {
        long[] values = new long[count];
        for (int i = 0; i < count; i++) values[i] = in.getLong();
        return values;
    }

    @Override
    public String toString() {
        return index + " rows up to " + Arrays.toString(rows) + ", with offsets up to " + Arrays.toString(offsets);
    }
}
