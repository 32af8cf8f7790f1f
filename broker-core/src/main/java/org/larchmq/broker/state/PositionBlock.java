package org.larchmq.broker.state;

import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;

/**
 * The priorities and queues of consecutively assigned rows. Counting from its start gives each one's row and offset.
 * <pre>
 * {@link PositionCounters} of its start, rows 4, per row: priority 1, queue 1 (-1 none)
 * </pre>
 */
@NullMarked
final class PositionBlock {
    /** A block ends at a multiple of this index, so that a replica which starts within it ends it at the same row. */
    static final int MAX_ROWS = 1024;

    /** An estimate of the size of a relocated block without its rows. */
    private static final int OVERHEAD_BYTES = 224;

    final Destination topic;
    final PositionCounters start;
    final PositionCounters end;

    /** Its number in this replica's catalog. */
    final long key;

    /** The entries from this physicalOffset on name all its rows. */
    final long loggedFrom;

    private short[] rows = new short[8];

    PositionBlock(Destination topic, long key, long loggedFrom, PositionCounters start) {
        this.topic = topic;
        this.key = key;
        this.loggedFrom = loggedFrom;
        this.start = start.copy();
        this.end = start.copy();
    }

    int size() {
        return (int) (end.index - start.index);
    }

    int priority(int at) {
        return rows[at] >> Byte.SIZE;
    }

    int queue(int at) {
        return (byte) rows[at];
    }

    void add(int priority, int queue) {
        if (size() == rows.length) rows = Arrays.copyOf(rows, 2 * rows.length);
        rows[size()] = (short) ((priority << Byte.SIZE) | (queue & 0xFF));
        end.advance(priority, queue);
    }

    /** Returns where it has a row. It counts from the end, because most look-ups are for a message that was just sent. */
    int find(int priority, long row) {
        int at = size();
        long left = end.rows[priority] - row;
        while (left > 0) if (priority(--at) == priority) left--;
        return at;
    }

    /** The offset of a queue's first row at or after a place in this block. */
    long offsetAt(int at, int queue) {
        long offset = end.offset(queue);
        for (int each = at; each < size(); each++) if (queue(each) == queue) offset--;
        return offset;
    }

    /** Reads only cursors, which are complete even while a rebuild has not placed the relocated rows. */
    boolean hasUnsettled(Subscription holder) {
        for (int priority = 0; priority < Destination.PRIORITIES; priority++) {
            long from = start.rows[priority];
            long to = end.rows[priority];
            if (from < to && holder.logged(priority).firstUnsettledFrom(from) < to) return true;
        }
        return false;
    }

    int copyBytes() {
        return OVERHEAD_BYTES + Short.BYTES * size();
    }

    ByteWriter encode(ByteWriter out) {
        start.encode(out);
        out.putInt(size());
        for (int at = 0; at < size(); at++) out.putShort(rows[at]);
        return out;
    }

    static PositionBlock decode(Destination topic, long key, long loggedFrom, ByteReader in) {
        PositionBlock block = new PositionBlock(topic, key, loggedFrom, PositionCounters.decode(in));
        for (int left = in.getCount(Short.BYTES); left > 0; left--) block.add(in.getByte(), in.getByte());
        return block;
    }
}
