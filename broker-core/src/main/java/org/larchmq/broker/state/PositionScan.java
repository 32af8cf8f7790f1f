package org.larchmq.broker.state;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Visits the positions of one queue in ascending order. Valid within one turn of the shard's event loop. */
@NullMarked
public final class PositionScan {
    private final List<PositionBlock> blocks;
    private final int queue;
    private final long from;
    private final long to;
    private final @Nullable Subscription unsettledBy;
    private final long[] nextRows = new long[Destination.PRIORITIES];
    private int blockAt;
    private int at;
    private long offset;
    private int priority;

    /** @param unsettledBy if not null, only the positions that it has not settled are visited */
    PositionScan(
            List<PositionBlock> blocks,
            int firstBlock,
            int queue,
            long from,
            long to,
            @Nullable Subscription unsettledBy) {
        this.blocks = blocks;
        this.blockAt = from < to ? firstBlock : blocks.size();
        this.queue = queue;
        this.from = from;
        this.to = to;
        this.unsettledBy = unsettledBy;
    }

    /** Moves to the next position, and returns false if there is none. */
    public boolean next() {
        for (; blockAt < blocks.size(); blockAt++, at = 0) {
            PositionBlock block = blocks.get(blockAt);
            if (at == 0) {
                offset = block.start.offset(queue) - 1;
                if (offset + 1 >= to) return false;
                if (unsettledBy != null && !block.hasUnsettled(unsettledBy)) continue;
                System.arraycopy(block.start.rows, 0, nextRows, 0, nextRows.length);
            }
            if (nextIn(block)) return true;
        }
        return false;
    }

    private boolean nextIn(PositionBlock block) {
        long last = Math.min(to, block.end.offset(queue)) - 1;
        while (offset < last) {
            priority = block.priority(at);
            nextRows[priority]++;
            if (block.queue(at++) != queue || ++offset < from) continue;
            if (unsettledBy == null || isUnsettledBy(unsettledBy)) return true;
        }
        return false;
    }

    public long offset() {
        return offset;
    }

    public int priority() {
        return priority;
    }

    /** The message's queueOffset in the lane of its priority. */
    public long row() {
        return nextRows[priority] - 1;
    }

    public boolean isUnsettledBy(@Nullable Subscription holder) {
        return holder != null && !holder.logged(priority).isSettled(row());
    }
}
