package org.larchmq.store.log;

import java.nio.ByteBuffer;
import java.util.OptionalLong;
import org.larchmq.store.io.Disk;
import org.larchmq.store.io.DiskFile;
import org.larchmq.store.io.StoreError;
import org.larchmq.store.io.StoreException;

/**
 * Reads and writes one file of the log, which holds a range of physicalOffsets. Positions are physicalOffsets
 * throughout. Safe from any thread.
 */
final class Segment implements AutoCloseable {
    /** Digits of a base offset in a file name, so that names sort as offsets do. */
    private static final int DIGITS = 20;

    private static final String SUFFIX = ".log";
    /** The usual block of a file system. */
    static final int BLOCK_BYTES = 4096;

    private static final ByteBuffer ZERO_BLOCK =
            ByteBuffer.allocateDirect(BLOCK_BYTES).asReadOnlyBuffer();

    private final DiskFile file;
    private final String path;
    private final long baseOffset;
    private final long endOffset;
    private final int flags;
    private final OptionalLong salt;
    private final Object flushAhead = new Object();
    private volatile StoreException failedFlush;
    private volatile long allocatedTo;

    /** @param salt empty when it is lost, or was never written: then there are no entries in the file */
    Segment(DiskFile file, String path, long baseOffset, long sizeBytes, int flags, OptionalLong salt) {
        this.salt = salt;
        this.file = file;
        this.path = path;
        this.baseOffset = baseOffset;
        this.endOffset = baseOffset + sizeBytes;
        this.flags = flags;
        this.allocatedTo = baseOffset + Math.min(sizeBytes, file.size() & -EntryFormat.ALIGNMENT);
    }

    static String fileName(long baseOffset) {
        String digits = Long.toString(baseOffset); // String.format loads dozens of classes at a broker's start
        return "0".repeat(DIGITS - digits.length()) + digits + SUFFIX;
    }

    /** The base offset in a file name, -1 when it is not the name of a segment. */
    static long baseOffsetOf(String fileName) {
        if (fileName.length() != DIGITS + SUFFIX.length() || !fileName.endsWith(SUFFIX)) return -1;
        for (int i = 0; i < DIGITS; i++) if (fileName.charAt(i) < '0' || fileName.charAt(i) > '9') return -1;
        try {
            return Long.parseLong(fileName.substring(0, DIGITS));
        } catch (NumberFormatException tooLarge) {
            return -1;
        }
    }

    long baseOffset() {
        return baseOffset;
    }

    /** The physicalOffset after the last byte that the segment can hold. */
    long endOffset() {
        return endOffset;
    }

    long firstEntryOffset() {
        return baseOffset + SegmentHeader.HEADER_BYTES;
    }

    boolean contains(long physicalOffset) {
        return physicalOffset >= baseOffset && physicalOffset < endOffset;
    }

    /** Whether the log can be rebuilt from here: false when it begins in the middle of a head, or without one. */
    boolean mayBeFirst() {
        return (flags & SegmentHeader.NOT_FIRST) == 0;
    }

    /** Whether there may be old bytes where nothing was written yet; otherwise there are zeros. */
    boolean isRecycled() {
        return (flags & SegmentHeader.RECYCLED) != 0;
    }

    /** The flags of the header; see {@link SegmentHeader}. */
    int flags() {
        return flags;
    }

    /** Encodes the header as it is in memory. */
    ByteBuffer header(EntryChecksum checksum) {
        return SegmentHeader.encode(baseOffset, endOffset - baseOffset, flags, salt(), checksum);
    }

    /** This segment, known to begin in the middle of a head or without one. */
    Segment notFirst() {
        return new Segment(file, path, baseOffset, endOffset - baseOffset, flags | SegmentHeader.NOT_FIRST, salt);
    }

    /** This segment as it is in another replica's log; what stands in the file already stays its own. */
    Segment as(SegmentShape shape) {
        int own = flags & SegmentHeader.RECYCLED;
        int newFlags = shape.notFirst() ? own | SegmentHeader.NOT_FIRST : own;
        return new Segment(file, path, baseOffset, shape.sizeBytes(), newFlags, OptionalLong.of(shape.salt()));
    }

    /** This segment with a salt that was found, or made anew. */
    Segment withSalt(long newSalt) {
        return new Segment(file, path, baseOffset, endOffset - baseOffset, flags, OptionalLong.of(newSalt));
    }

    /** This segment as one whose unreadable blocks read as zeros. It shares the file, and is not to be closed. */
    Segment readPast(UnreadableBlocks unreadable) {
        return new Segment(
                unreadable.readPast(file, baseOffset), path, baseOffset, endOffset - baseOffset, flags, salt);
    }

    /** Whether entries can be told from other bytes. */
    boolean hasSalt() {
        return salt.isPresent();
    }

    /** The salt that every entry of the segment carries. */
    long salt() {
        return salt.orElseThrow();
    }

    /** The physicalOffset below which the file has space that was written; see {@link SpaceAhead}. */
    long allocatedTo() {
        return allocatedTo;
    }

    void allocatedTo(long physicalOffset) {
        allocatedTo = physicalOffset;
    }

    int read(ByteBuffer destination, long physicalOffset) {
        return file.read(destination, physicalOffset - baseOffset);
    }

    void write(ByteBuffer source, long physicalOffset) {
        file.write(source, physicalOffset - baseOffset);
    }

    /**
     * Writes entries at the end of the log. Before the operating system writes a part of a block that it has not cached, it reads
     * that block from the disk. So a block that the entries only begin is written as zeros first (decision 46).
     */
    void append(ByteBuffer entries, long physicalOffset) {
        long end = physicalOffset + entries.remaining();
        long lastBlock = end - (end - baseOffset) % BLOCK_BYTES;
        boolean beginsBlock = lastBlock >= physicalOffset && lastBlock < end;
        if (beginsBlock && lastBlock + BLOCK_BYTES <= allocatedTo) write(ZERO_BLOCK.duplicate(), lastBlock);
        write(entries, physicalOffset);
    }

    /**
     * Makes what was written durable. The operating system reports a failure only once, perhaps to {@link #forceAhead}
     * on another thread: this method waits for a flush that runs there and shares its failure.
     *
     * @throws StoreException FLUSH_FAILED, at every call after the first failure
     */
    void force(boolean metadata) {
        flush(metadata);
        synchronized (flushAhead) {
            if (failedFlush != null) throw failedFlush;
        }
    }

    /** Makes space durable that is prepared ahead while entries are written and flushed; see {@link #force}. */
    void forceAhead() {
        synchronized (flushAhead) {
            flush(true);
        }
    }

    private void flush(boolean metadata) {
        if (failedFlush != null) throw failedFlush;
        try {
            file.force(metadata);
        } catch (StoreException e) {
            failedFlush = e;
            throw e;
        }
    }

    /** Absolute path, for messages. */
    String file() {
        return file.path();
    }

    /** Path relative to the data directory. */
    String path() {
        return path;
    }

    StoreException failure(StoreError error, long physicalOffset, String detail) {
        return new StoreException(error, file.path(), physicalOffset - baseOffset, detail, null);
    }

    /** Cuts bytes off the end of a deleted file, and returns how many are left. */
    long shorten(int bytes) {
        long left = Math.max(0, file.size() - bytes);
        file.truncate(left);
        return left;
    }

    void delete(Disk disk) {
        disk.delete(path);
        close();
    }

    @Override
    public void close() {
        file.close();
    }
}
