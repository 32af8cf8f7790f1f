package org.larchmq.store.queue;

import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.Map;
import java.util.TreeMap;
import org.larchmq.store.io.StoreException;

/**
 * Keeps pages that found no room on the disk, until they can be written or are freed. No checkpoint is completed while
 * a page waits. Shard thread, except {@link #checkCheckpoint}.
 *
 * <p>Their number is bounded: a page has 203 rows, and each row follows an entry of the log, which takes more room than
 * the row. The owner of the queues refuses messages while pages wait ({@link ConsumeQueueStore#hasRoom}), so that only
 * messages that were staged in the log before add to them.
 */
final class WaitingPages {
    private final PageFiles files;
    private final Map<Integer, ByteBuffer> pages = new TreeMap<>();
    private volatile StoreException missingInCheckpoint;

    WaitingPages(PageFiles files) {
        this.files = files;
    }

    boolean isEmpty() {
        return pages.isEmpty();
    }

    int count() {
        return pages.size();
    }

    /** Returns a page that waits, otherwise null. Read-only: callers must not modify it. */
    ByteBuffer get(int pageId) {
        return pages.isEmpty() ? null : pages.get(pageId);
    }

    /**
     * Writes a page, or keeps a copy when there is no room.
     *
     * @throws StoreException for every failure except a lack of room
     */
    void writeOrKeep(int pageId, ByteBuffer page) {
        writeAll();
        try {
            files.write(pageId, page);
            pages.remove(pageId);
        } catch (StoreException e) {
            if (!isLackOfRoom(e)) throw e;
            ByteBuffer kept = pages.computeIfAbsent(pageId, id -> ByteBuffer.allocate(PageFormat.PAGE_BYTES));
            kept.clear().put(page.clear()).clear();
            page.clear();
        }
    }

    void remove(int pageId) {
        pages.remove(pageId);
    }

    void clear() {
        pages.clear();
        missingInCheckpoint = null;
    }

    /**
     * Writes the pages that wait, as far as there is room. Returns the failure when there was not enough, otherwise
     * null.
     */
    StoreException writeAll() {
        for (Iterator<Map.Entry<Integer, ByteBuffer>> rest = pages.entrySet().iterator(); rest.hasNext(); ) {
            Map.Entry<Integer, ByteBuffer> next = rest.next();
            try {
                files.write(next.getKey(), next.getValue());
            } catch (StoreException e) {
                if (!isLackOfRoom(e)) throw e;
                return e;
            }
            rest.remove();
        }
        return null;
    }

    /** Notes whether pages wait that the snapshots taken now may name: their checkpoint must not be completed then. */
    void checkpointBegun() {
        missingInCheckpoint = writeAll();
    }

    /**
     * Refuses to complete a checkpoint of which a page could not be written. Any thread.
     *
     * @throws StoreException DISK_FULL
     */
    void checkCheckpoint() {
        StoreException missing = missingInCheckpoint;
        if (missing == null) return;
        String detail = "queue pages wait in memory for disk space, and the checkpoint waits with them";
        throw new StoreException(missing.error(), missing.file(), missing.offset(), detail, missing);
    }

    /** Whether nothing is lost when the write is tried again later. */
    static boolean isLackOfRoom(StoreException e) {
        return e.error().isPassing();
    }
}
