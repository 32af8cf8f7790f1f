package org.larchmq.store.queue;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.larchmq.store.io.StoreException;

/**
 * Keeps pages in the shared page files and reads them through the page cache. Rows are derived from entries that are in
 * the log already, so a full disk is no failure here: pages without room wait in memory, see {@link WaitingPages}.
 */
final class DiskPages implements Pages {
    private static final int NO_PAGE = -1;

    private final PageFiles files;
    private final PageAllocator allocator;
    private final PageCache cache;
    private final WaitingPages waiting;
    private final ByteBuffer scratch = ByteBuffer.allocateDirect(PageFormat.PAGE_BYTES);
    private PageCache.Frame last;

    /** The page that was updated last. Relocation updates row after row, so it is written back once, not per row. */
    private final ByteBuffer updated = ByteBuffer.allocateDirect(PageFormat.PAGE_BYTES);

    private int updatedId = NO_PAGE;
    private boolean isDirty;

    DiskPages(PageFiles files, PageAllocator allocator, PageCache cache, WaitingPages waiting) {
        this.files = files;
        this.allocator = allocator;
        this.cache = cache;
        this.waiting = waiting;
    }

    @Override
    public int store(long queueId, long firstQueueOffset, byte[] rows) {
        int pageId = allocator.allocate();
        try {
            PageFormat.encode(scratch, queueId, firstQueueOffset, rows);
            waiting.writeOrKeep(pageId, scratch);
        } catch (RuntimeException e) {
            allocator.free(pageId);
            throw e;
        }
        cache.remove(pageId);
        return pageId;
    }

    @Override
    public void read(long queueId, int pageId, long firstQueueOffset, int rowIndex, Row row) {
        ByteBuffer page = page(queueId, pageId, firstQueueOffset);
        int at = PageFormat.ROWS + rowIndex * PageFormat.ROW_BYTES;
        RowBytes.read(page, at, row);
    }

    @Override
    public int update(long queueId, int pageId, long firstQueueOffset, int rowIndex, long newPhysicalOffset) {
        if (pageId == updatedId) {
            updated.putLong(PageFormat.ROWS + rowIndex * PageFormat.ROW_BYTES, newPhysicalOffset);
            isDirty = true;
            return pageId;
        }
        writeBack();
        ByteBuffer page = page(queueId, pageId, firstQueueOffset); // may use scratch
        scratch.clear().put(page.duplicate().clear()).clear();
        scratch.putLong(PageFormat.ROWS + rowIndex * PageFormat.ROW_BYTES, newPhysicalOffset);
        PageFormat.seal(scratch);
        int target = allocator.isYoung(pageId) ? pageId : allocator.allocate();
        waiting.writeOrKeep(target, scratch);
        cache.remove(target);
        if (target != pageId) free(pageId);
        updated.clear().put(scratch.clear()).clear();
        updatedId = target;
        return target;
    }

    /** Writes the page that was updated last. Must precede a checkpoint, after which that page may not change in place. */
    void writeBack() {
        if (updatedId == NO_PAGE) return;
        if (isDirty) {
            PageFormat.seal(updated);
            waiting.writeOrKeep(updatedId, updated);
        }
        cache.add(updatedId).memory.clear().put(updated.clear()).clear();
        discardUpdate();
    }

    void discardUpdate() {
        updatedId = NO_PAGE;
        isDirty = false;
    }

    @Override
    public long minPhysicalOffset(long queueId, int pageId, long firstQueueOffset, int fromRowIndex) {
        ByteBuffer page = page(queueId, pageId, firstQueueOffset);
        long min = Long.MAX_VALUE;
        for (int i = fromRowIndex; i < PageFormat.ROWS_PER_PAGE; i++) {
            min = Math.min(min, page.getLong(PageFormat.ROWS + i * PageFormat.ROW_BYTES));
        }
        return min;
    }

    @Override
    public void free(int pageId) {
        if (pageId == updatedId) discardUpdate();
        cache.remove(pageId);
        waiting.remove(pageId);
        allocator.free(pageId);
    }

    /** Reads a page from the disk, even when it is cached, and checks it. */
    void verify(long queueId, int pageId, long firstQueueOffset) {
        if (waiting.get(pageId) != null) return;
        if (!files.read(pageId, scratch)) throw files.damaged(pageId, "the page is missing");
        check(scratch, queueId, pageId, firstQueueOffset);
    }

    /** See {@link ConsumeQueueStore#judge}. */
    Optional<StoreException> judge(int pageId) {
        if (waiting.get(pageId) != null) return Optional.empty(); // a write that found no room was cut short
        if (!files.read(pageId, scratch) || PageFormat.isWholeOrEmpty(scratch)) return Optional.empty();
        if (allocator.isUsed(pageId)) return Optional.of(files.damaged(pageId, "page " + pageId));
        StoreException found = files.damaged(
                pageId,
                "page " + pageId + " is not in use, so nothing is lost; it is cleared (a torn write looks the same)");
        scratch.clear().put(new byte[PageFormat.PAGE_BYTES]);
        try {
            files.write(pageId, scratch);
        } catch (StoreException e) {
            if (!WaitingPages.isLackOfRoom(e)) throw e; // otherwise it is cleared when it is found again
        }
        return Optional.of(found);
    }

    /** Returns a checked page, to be read by absolute index and until the next call only. */
    ByteBuffer page(long queueId, int pageId, long firstQueueOffset) {
        if (pageId == updatedId) return updated;
        PageCache.Frame frame = last;
        if (frame != null && frame.pageId == pageId) return frame.memory;
        ByteBuffer kept = waiting.get(pageId);
        if (kept != null) return kept;
        frame = cache.get(pageId);
        if (frame == null) {
            verify(queueId, pageId, firstQueueOffset);
            frame = cache.add(pageId);
            frame.memory.clear().put(scratch.clear()).clear();
        }
        last = frame;
        return frame.memory;
    }

    private void check(ByteBuffer page, long queueId, int pageId, long firstQueueOffset) {
        if (PageFormat.isValid(page, queueId, firstQueueOffset)) return;
        throw files.damaged(pageId, "not the page of queue " + queueId + " from queueOffset " + firstQueueOffset);
    }
}
