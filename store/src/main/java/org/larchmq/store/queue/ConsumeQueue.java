package org.larchmq.store.queue;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.LongUnaryOperator;

/**
 * Holds the rows of one queue, numbered by queueOffset. Full pages are stored; the last rows are in memory and in the
 * snapshot. Rows that nobody needs any more are given up from the beginning ({@link #releaseBefore}) and, page by page,
 * between others ({@link #forgetUnneeded}), so that one row that is needed for long does not keep all rows after it.
 * Shard thread only.
 *
 * <p>Rows are derived from the log, so a change must not fail once its entry is there: {@link #append}, {@link
 * #update}, {@link #releaseBefore}, {@link #forgetUnneeded} and {@link #delete} never throw because the disk is full. A
 * page that finds no room waits in memory, where it is read and changed, and is written when there is room; until then
 * no checkpoint is completed. These methods throw only when the disk fails (IO_ERROR, DAMAGED_QUEUE_FILE from update):
 * the owner must then stop without confirming anything more.
 *
 * <p>Snapshot, big-endian: version 4 (2), queueId 8, startOffset 8, queueOffset of the first tail row 8, pageCount 4,
 * tailRows 4; per page: pageId 4, queueOffset of its first row 8, smallest physicalOffset that is needed 8; per tail
 * row: the 20 bytes of {@link PageFormat}.
 */
public final class ConsumeQueue {
    private static final int ROWS = PageFormat.ROWS_PER_PAGE;
    private static final int SNAPSHOT_VERSION = 2, SNAPSHOT_HEADER_BYTES = 36, SNAPSHOT_PAGE_BYTES = 20;
    private static final int PAGES_FORGOTTEN_AT_ONCE = 64;
    private static final int PAGES_SEARCHED_AT_ONCE = 32;
    private static final int FIRST_TAIL_ROWS = 4;
    /** The physicalOffset of a row that nobody needs. */
    private static final long NOWHERE = PageIndex.NOWHERE;

    private final long queueId;
    private final Pages pages;
    private final PageIndex index = new PageIndex();
    private long startOffset;
    private long tailOffset; // queueOffset of the first row of the tail
    private ByteBuffer tail = ByteBuffer.allocate(FIRST_TAIL_ROWS * PageFormat.ROW_BYTES);
    private int tailRows;
    /** The last answer of {@link #minPhysicalOffsetFrom}; null when rows have changed since. */
    private Minimum known;

    private record Minimum(long fromOffset, long endOffset, long physicalOffset) {}

    ConsumeQueue(long queueId, Pages pages) {
        this.queueId = queueId;
        this.pages = pages;
    }

    public long queueId() {
        return queueId;
    }

    /** The first queueOffset that is kept. */
    public long startOffset() {
        return startOffset;
    }

    /** The queueOffset that the next row gets. */
    public long endOffset() {
        return tailOffset + tailRows;
    }

    /** Adds a row and returns its queueOffset. @throws org.larchmq.store.io.StoreException IO_ERROR, row not added */
    public long append(long physicalOffset, int sizeBytes, int tagHash, int flags) {
        if (tailRows == ROWS) storeTail();
        if ((tailRows + 1) * PageFormat.ROW_BYTES > tail.capacity()) growTail();
        RowBytes.write(tail, tailRows * PageFormat.ROW_BYTES, physicalOffset, sizeBytes, tagHash, flags);
        return tailOffset + tailRows++;
    }

    /** Reads a row. @throws org.larchmq.store.io.StoreException DAMAGED_QUEUE_FILE */
    public void read(long queueOffset, Row row) {
        if (queueOffset >= tailOffset && queueOffset >= startOffset && queueOffset < endOffset()) {
            RowBytes.read(tail, (int) (queueOffset - tailOffset) * PageFormat.ROW_BYTES, row);
            return;
        }
        int page = queueOffset < startOffset ? -1 : index.with(queueOffset);
        if (page < 0) throw noRow(queueOffset);
        long pageOffset = index.offset(page);
        pages.read(queueId, index.id(page), pageOffset, (int) (queueOffset - pageOffset), row);
    }

    /**
     * Records that a message now stands elsewhere in the log.
     *
     * @throws org.larchmq.store.io.StoreException IO_ERROR, DAMAGED_QUEUE_FILE
     */
    public void update(long queueOffset, long newPhysicalOffset) {
        if (!hasRow(queueOffset)) throw noRow(queueOffset);
        known = null;
        if (queueOffset >= tailOffset) {
            int at = (int) (queueOffset - tailOffset) * PageFormat.ROW_BYTES;
            tail.putLong(at + PageFormat.PHYSICAL_OFFSET, newPhysicalOffset);
            return;
        }
        int page = index.with(queueOffset);
        long pageOffset = index.offset(page);
        int row = (int) (queueOffset - pageOffset);
        int pageId = pages.update(queueId, index.id(page), pageOffset, row, newPhysicalOffset);
        index.maximum(page, Math.max(index.maximum(page), newPhysicalOffset));
        long ofAllRows = pages.minPhysicalOffset(queueId, pageId, pageOffset, 0);
        index.change(page, pageId, Math.min(newPhysicalOffset, Math.max(index.minimum(page), ofAllRows)));
    }

    /**
     * Returns a place in the log before which no row from a queueOffset on needs an entry; Long.MAX_VALUE when there
     * are no such rows.
     */
    public long minPhysicalOffsetFrom(long queueOffset) {
        long from = Math.max(queueOffset, startOffset);
        // each checkpoint asks every queue, and one that stands still must not cost it a page read
        if (known == null || known.fromOffset != from || known.endOffset != endOffset()) {
            known = new Minimum(from, endOffset(), findMinimum(from));
        }
        return known.physicalOffset;
    }

    private long findMinimum(long from) {
        long min = NOWHERE;
        for (int page = index.atOrAfter(from); page < index.count(); page++) {
            long ofPage = index.minimum(page);
            int firstRow = (int) Math.max(0, from - index.offset(page));
            if (firstRow > 0) {
                long ofRest = pages.minPhysicalOffset(queueId, index.id(page), index.offset(page), firstRow);
                ofPage = Math.max(ofPage, ofRest);
            }
            min = Math.min(min, ofPage);
        }
        int firstTailRow = (int) Math.min(tailRows, Math.max(0, from - tailOffset));
        return Math.min(min, RowBytes.minPhysicalOffset(tail, firstTailRow, tailRows));
    }

    /**
     * Finds the first row from a queueOffset on whose message stands before a place in the log, and reads it. Rows that
     * nobody needs may be among those found.
     *
     * @return its queueOffset, -1 when there is none
     */
    public long firstBefore(long physicalOffset, long queueOffset, Row row) {
        long from = Math.max(queueOffset, startOffset);
        for (int page = index.atOrAfter(from); page < index.count(); page++) {
            if (index.minimum(page) >= physicalOffset) continue;
            for (from = Math.max(from, index.offset(page)); from < index.endOffset(page); from++) {
                read(from, row);
                if (row.physicalOffset() < physicalOffset) return from;
            }
        }
        for (from = Math.max(from, tailOffset); from < endOffset(); from++) {
            read(from, row);
            if (row.physicalOffset() < physicalOffset) return from;
        }
        return -1;
    }

    /** @param queueOffset of the row if it is found; otherwise where to continue, or 0 if there is no such row */
    public record Lookup(boolean isFound, long queueOffset) {}

    /**
     * Searches backwards for the row that points at an entry. Reads a few pages at most.
     *
     * @param below {@link Long#MAX_VALUE}, or where the previous call said to continue
     */
    public Lookup findRow(long physicalOffset, long below) {
        Row row = new Row();
        for (long at = Math.max(startOffset, tailOffset); at < Math.min(below, endOffset()); at++) {
            read(at, row);
            if (row.physicalOffset() == physicalOffset) return new Lookup(true, at);
        }
        int pagesRead = 0;
        for (int page = index.atOrAfter(below) - 1; page >= 0; page--) {
            if (physicalOffset < index.minimum(page) || physicalOffset > index.maximum(page)) continue;
            if (pagesRead++ == PAGES_SEARCHED_AT_ONCE) return new Lookup(false, index.endOffset(page));
            long maximum = 0;
            for (long at = Math.max(startOffset, index.offset(page)); at < index.endOffset(page); at++) {
                read(at, row);
                if (row.physicalOffset() == physicalOffset) return new Lookup(true, at);
                if (row.physicalOffset() != NOWHERE) maximum = Math.max(maximum, row.physicalOffset());
            }
            index.maximum(page, maximum);
        }
        return new Lookup(false, 0);
    }

    private long maximumOfTail() {
        long maximum = 0;
        for (int row = 0; row < tailRows; row++)
            maximum = Math.max(maximum, tail.getLong(row * PageFormat.ROW_BYTES + PageFormat.PHYSICAL_OFFSET));
        return maximum;
    }

    /** Whether there is a row at a queueOffset: it was appended, and not given up. */
    public boolean hasRow(long queueOffset) {
        if (queueOffset < startOffset || queueOffset >= endOffset()) return false;
        return queueOffset >= tailOffset || index.with(queueOffset) >= 0;
    }

    /**
     * Leaves places without a message, so that the next row gets a queueOffset. Does nothing for one before the end.
     */
    public void skipTo(long queueOffset) {
        while (endOffset() < queueOffset && tailRows > 0 && tailRows < ROWS) append(NOWHERE, 0, 0, 0);
        if (endOffset() >= queueOffset) return;
        if (tailRows == ROWS) storeTail();
        tailOffset = queueOffset;
    }

    /**
     * Gives up rows that nobody needs, in pages with rows before a place in the log and in the last, unfinished page. A
     * page without any other row is freed; rows beside needed ones no longer count for {@link #minPhysicalOffsetFrom}.
     * Looks at some pages only: call it again until it returns -1.
     *
     * @param queueOffset where to begin
     * @param nextNeeded  gives the first queueOffset at or after one whose row is needed. A row that is not needed must
     *                    never be needed again
     * @return where to go on, -1 when the end was reached
     * @throws org.larchmq.store.io.StoreException IO_ERROR, DAMAGED_QUEUE_FILE
     */
    public long forgetUnneeded(long physicalOffset, long queueOffset, LongUnaryOperator nextNeeded) {
        known = null;
        int first = index.atOrAfter(Math.max(queueOffset, startOffset));
        int page = first;
        for (int looked = 0; page < index.count() && looked < PAGES_FORGOTTEN_AT_ONCE; page++) {
            if (index.minimum(page) >= physicalOffset) continue;
            looked++;
            index.change(page, index.id(page), minimumOfNeeded(page, nextNeeded));
        }
        boolean atEnd = page == index.count();
        if (atEnd) forgetUnneededOfTail(nextNeeded);
        long next = atEnd ? -1 : index.offset(page);
        for (int pageId : index.removeUnneeded(first, page)) pages.free(pageId);
        return next;
    }

    private long minimumOfNeeded(int page, LongUnaryOperator nextNeeded) {
        long min = NOWHERE;
        Row row = new Row();
        long at = nextNeeded.applyAsLong(Math.max(startOffset, index.offset(page)));
        for (; at < index.endOffset(page); at = nextNeeded.applyAsLong(at + 1)) {
            read(at, row);
            min = Math.min(min, row.physicalOffset());
        }
        return min;
    }

    private void forgetUnneededOfTail(LongUnaryOperator nextNeeded) {
        long end = endOffset();
        long needed = nextNeeded.applyAsLong(Math.max(startOffset, tailOffset));
        if (needed >= end) {
            tailOffset = end;
            tailRows = 0;
            return;
        }
        for (long at = tailOffset; at < end; at++) {
            if (at == needed) needed = nextNeeded.applyAsLong(at + 1);
            else tail.putLong((int) (at - tailOffset) * PageFormat.ROW_BYTES + PageFormat.PHYSICAL_OFFSET, NOWHERE);
        }
    }

    /** Forgets the rows below a queueOffset and frees their pages. */
    public void releaseBefore(long queueOffset) {
        startOffset = Math.max(startOffset, Math.min(queueOffset, endOffset()));
        int released = 0;
        while (released < index.count() && index.endOffset(released) <= startOffset) pages.free(index.id(released++));
        if (released > 0) index.removeFirst(released);
        if (startOffset == endOffset()) emptyTail();
    }

    /** Lets the numbering of an empty queue go on at a queueOffset. */
    public void startAt(long queueOffset) {
        if (endOffset() != startOffset) throw new IllegalStateException("queue " + queueId + " is not empty");
        if (queueOffset < 0) throw new IllegalArgumentException("queueOffset must not be negative: " + queueOffset);
        releaseBefore(endOffset());
        startOffset = tailOffset = queueOffset;
        known = null;
    }

    /** Encodes everything but the full pages, for a checkpoint; see {@link ConsumeQueueStore#restore}. */
    public byte[] snapshot() {
        int pageCount = index.count();
        int bytes = SNAPSHOT_HEADER_BYTES + pageCount * SNAPSHOT_PAGE_BYTES + tailRows * PageFormat.ROW_BYTES;
        ByteBuffer out = ByteBuffer.allocate(bytes);
        out.putInt(SNAPSHOT_VERSION).putLong(queueId).putLong(startOffset).putLong(tailOffset);
        out.putInt(pageCount).putInt(tailRows);
        for (int page = 0; page < pageCount; page++) {
            out.putInt(index.id(page)).putLong(index.offset(page)).putLong(index.minimum(page));
        }
        out.put(tail.array(), 0, tailRows * PageFormat.ROW_BYTES);
        return out.array();
    }

    /** Frees every page; the queue is empty afterwards. */
    public void delete() {
        releaseBefore(endOffset());
    }

    /** Takes over a snapshot. @throws IllegalArgumentException when it is not one of this queue */
    void restore(byte[] snapshot) {
        known = null;
        ByteBuffer in = ByteBuffer.wrap(snapshot);
        int pageCount;
        try {
            if (in.getInt() != SNAPSHOT_VERSION) throw new IllegalArgumentException("unknown snapshot version");
            if (in.getLong() != queueId) throw new IllegalArgumentException("snapshot of another queue");
            startOffset = in.getLong();
            tailOffset = in.getLong();
            pageCount = in.getInt();
            tailRows = in.getInt();
            long expected = (long) pageCount * SNAPSHOT_PAGE_BYTES + (long) tailRows * PageFormat.ROW_BYTES;
            boolean fits = pageCount >= 0 && tailRows >= 0 && tailRows <= ROWS && in.remaining() == expected;
            if (!fits) throw new IllegalArgumentException("snapshot of the wrong length: " + snapshot.length);
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("snapshot is too short: " + snapshot.length, e);
        }
        long end = 0;
        for (int page = 0; page < pageCount; page++) {
            int pageId = in.getInt();
            long pageOffset = in.getLong();
            if (pageOffset < end || pageOffset > tailOffset - ROWS) {
                throw new IllegalArgumentException("pages out of order");
            }
            index.add(pageId, pageOffset, in.getLong());
            end = pageOffset + ROWS;
        }
        boolean inOrder = startOffset >= 0 && tailOffset >= 0 && startOffset <= endOffset();
        if (!inOrder) throw new IllegalArgumentException("rows out of order");
        tail = ByteBuffer.allocate(Math.max(FIRST_TAIL_ROWS, tailRows) * PageFormat.ROW_BYTES);
        in.get(tail.array(), 0, tailRows * PageFormat.ROW_BYTES);
    }

    int pageCount() {
        return index.count();
    }

    int pageId(int page) {
        return index.id(page);
    }

    long pageOffset(int page) {
        return index.offset(page);
    }

    private void storeTail() {
        int pageId = pages.store(queueId, tailOffset, tail.array());
        index.add(pageId, tailOffset, RowBytes.minPhysicalOffset(tail, 0, ROWS));
        index.maximum(index.count() - 1, maximumOfTail());
        tailOffset += ROWS;
        tailRows = 0;
    }

    private void growTail() {
        int rows = Math.min(ROWS, 2 * Math.max(FIRST_TAIL_ROWS, tailRows));
        tail = ByteBuffer.wrap(Arrays.copyOf(tail.array(), rows * PageFormat.ROW_BYTES));
    }

    /** Gives the memory of a drained tail back. */
    private void emptyTail() {
        tailOffset = startOffset;
        tailRows = 0;
        if (tail.capacity() > FIRST_TAIL_ROWS * PageFormat.ROW_BYTES) {
            tail = ByteBuffer.allocate(FIRST_TAIL_ROWS * PageFormat.ROW_BYTES);
        }
    }

    private IllegalArgumentException noRow(long queueOffset) {
        return new IllegalArgumentException("queue %d has no entry at queueOffset %d; it goes from %d to %d"
                .formatted(queueId, queueOffset, startOffset, endOffset()));
    }
}
