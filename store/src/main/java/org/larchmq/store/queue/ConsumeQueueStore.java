package org.larchmq.store.queue;

import java.util.Optional;
import org.larchmq.store.io.Disk;
import org.larchmq.store.io.StoreError;
import org.larchmq.store.io.StoreException;

/**
 * Keeps all consume queues of a shard. An empty queue costs no disk space, and the pages of all queues share files.
 *
 * <p>The steps of a checkpoint: {@link #checkpointBegun}, {@link ConsumeQueue#snapshot} of every queue, {@link #force},
 * the catalog's durable write, {@link #checkpointDurable}. No change of a queue fails because the disk is full: its
 * pages wait in memory, and checkpoints wait with them. At start every queue is restored ({@link #restore}) before the
 * first append. Shard thread only, except force.
 */
public final class ConsumeQueueStore implements AutoCloseable {
    private static final int DEFAULT_PAGES_PER_FILE = (64 << 20) / PageFormat.PAGE_BYTES;
    private static final int DEFAULT_CACHED_PAGES = 1024;
    /** Those that are no queue's are read in thousands of places at once. */
    private static final int CONTENT_PAGES_PER_CACHED = 4;

    private final Disk disk;
    private final String directory;
    private final int pagesPerFile;
    private final PageFiles files;
    private final PageAllocator allocator = new PageAllocator();
    private final PageCache cache;
    private final WaitingPages waiting;
    private final DiskPages pages;
    private final PageCache contentCache;
    private final DiskPages contents;

    /** Opens the queues of a directory with page files of 64 MiB and up to 1024 pages in memory. */
    public ConsumeQueueStore(Disk disk, String directory) {
        this(disk, directory, DEFAULT_PAGES_PER_FILE, DEFAULT_CACHED_PAGES);
    }

    /**
     * Opens the queues of a directory.
     *
     * @param pagesPerFile pages of 4096 bytes per file; must not change over the life of the directory
     * @param cachedPages  how many pages are kept in memory
     */
    public ConsumeQueueStore(Disk disk, String directory, int pagesPerFile, int cachedPages) {
        if (pagesPerFile < 1) throw new IllegalArgumentException("pagesPerFile must be positive: " + pagesPerFile);
        if (cachedPages < 1) throw new IllegalArgumentException("cachedPages must be positive: " + cachedPages);
        this.disk = disk;
        this.directory = directory;
        this.pagesPerFile = pagesPerFile;
        this.files = new PageFiles(disk, directory, pagesPerFile);
        this.cache = new PageCache(cachedPages);
        this.waiting = new WaitingPages(files);
        this.pages = new DiskPages(files, allocator, cache, waiting);
        this.contentCache = new PageCache(CONTENT_PAGES_PER_CACHED * cachedPages);
        this.contents = new DiskPages(files, allocator, contentCache, waiting);
    }

    /** Makes a new, empty queue. */
    public ConsumeQueue create(long queueId) {
        return new ConsumeQueue(queueId, pages);
    }

    /** Restores a queue as it was when the snapshot was taken. @throws StoreException DAMAGED_QUEUE_FILE */
    public ConsumeQueue restore(long queueId, byte[] snapshot) {
        ConsumeQueue queue = new ConsumeQueue(queueId, pages);
        try {
            queue.restore(snapshot);
        } catch (IllegalArgumentException e) {
            throw damaged("snapshot of queue " + queueId + ": " + e.getMessage(), e);
        }
        for (int i = 0; i < queue.pageCount(); i++) {
            boolean free = queue.pageId(i) >= 0 && allocator.claim(queue.pageId(i));
            if (!free) throw damaged("page " + queue.pageId(i) + " of queue " + queueId + " is taken", null);
        }
        return queue;
    }

    /** Makes a queue that never touches the disk, for temporary destinations. */
    public ConsumeQueue createInMemory(long queueId) {
        return new ConsumeQueue(queueId, new MemoryPages());
    }

    /**
     * Returns pages for what is no queue, with a cache of their own.
     *
     * @param ownerId negative, and the same at every start; numbers from 0 on are queues
     */
    public ContentPages contentPages(long ownerId) {
        if (ownerId >= 0) throw new IllegalArgumentException("ownerId must be negative: " + ownerId);
        return new ContentPages(ownerId, contents, allocator, files);
    }

    /** Reads and checks every page of a queue. @throws StoreException DAMAGED_QUEUE_FILE */
    public void verify(ConsumeQueue queue) {
        for (int i = 0; i < queue.pageCount(); i++) {
            pages.verify(queue.queueId(), queue.pageId(i), queue.pageOffset(i));
        }
    }

    /** Makes a check of every page, to be run while the files are in use; {@link #judge} decides about each suspect. */
    public PageScrub scrub() {
        return new PageScrub(disk, directory, pagesPerFile);
    }

    /**
     * Reads a page that a {@link PageScrub} suspects, now that nobody writes it. Returns what is wrong, or nothing when
     * the page is whole. Clears a damaged page that is not in use, so that it is not reported again.
     */
    public Optional<StoreException> judge(int pageId) {
        return pages.judge(pageId);
    }

    /**
     * Whether every full page is on the disk; tries to write those that wait in memory because the disk was full. While
     * this is false the owner should append no messages. Acknowledgements are welcome, since they free pages.
     *
     * @throws StoreException IO_ERROR
     */
    public boolean hasRoom() {
        return waiting.isEmpty() || waiting.writeAll() == null;
    }

    /**
     * Makes every page durable that the last checkpoint begun may name. Any thread.
     *
     * @throws StoreException DISK_FULL when a page waits for room: the checkpoint must be given up and a later one
     *                        begun; FLUSH_FAILED, which is final
     */
    public void force() {
        waiting.checkCheckpoint();
        files.force();
    }

    /**
     * Says that snapshots are about to be taken. Pages freed from now on wait for the next checkpoint.
     *
     * @throws StoreException IO_ERROR
     */
    public void checkpointBegun() {
        pages.writeBack();
        waiting.checkpointBegun();
        allocator.checkpointBegun();
    }

    /**
     * Says that the last checkpoint begun is durable. Pages freed before it began may be used again; their room goes
     * back to the disk when no page after them is in use.
     *
     * @throws StoreException IO_ERROR
     */
    public void checkpointDurable() {
        allocator.checkpointDurable();
        files.trim(allocator.end());
    }

    /** Removes every page, before a rebuild from the log. Queues made before must not be used any more. */
    public void discardAll() {
        files.deleteAll();
        pages.discardUpdate();
        waiting.clear();
        allocator.clear();
        cache.clear();
        contentCache.clear();
    }

    /** The number of pages that wait in memory because the disk is full. */
    public int waitingPages() {
        return waiting.count();
    }

    /** The number of pages in use or waiting to be reused. */
    public int usedPages() {
        return allocator.usedPages();
    }

    @Override
    public void close() {
        files.close();
    }

    private StoreException damaged(String detail, Throwable origin) {
        return new StoreException(
                StoreError.DAMAGED_QUEUE_FILE, disk.describe(directory), StoreException.NO_OFFSET, detail, origin);
    }
}
