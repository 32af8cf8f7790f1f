package org.larchmq.upgrade;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.store.catalog.DataDirectory;
import org.larchmq.store.io.Disk;
import org.larchmq.store.io.DiskFile;

/**
 * Reads a commit log of format 1 and never writes to it. All fields are big-endian, all checksums CRC32C.
 *
 * <pre>
 * segment header: crc 4, magic 4, version 4, flags 4, baseOffset 8, sizeBytes 8, reserved 32
 * entry:          crc 4, sizeBytes 4, version 1, type 1, flags 2, epoch 4, physicalOffset 8, timestampMillis 8,
 *                 flushedOffset 8, payload, padding to a multiple of 8
 * close marker:   crc 4, magic 4, version 4, headComplete 4, endOffset 8, reserved 8
 * </pre>
 */
@NullMarked
final class Format1Log implements AutoCloseable {
    private static final String CLOSE_MARKER = DataDirectory.COMMIT_LOG + "/closed";
    private static final int CLOSE_MARKER_BYTES = 32;
    private static final int CLOSE_MARKER_END_AT = 16;
    private static final int SEGMENT_HEADER_BYTES = 64;
    private static final int SEGMENT_BASE_AT = 16;
    private static final int SEGMENT_SIZE_AT = 24;

    private static final int SIZE_AT = 4;
    private static final int VERSION_AT = 8;
    private static final int TYPE_AT = 9;
    private static final int OFFSET_AT = 16;
    private static final int TIMESTAMP_AT = 24;
    private static final int FLUSHED_AT = 32;
    private static final int HEADER_BYTES = 40;
    private static final int ALIGNMENT = 8;
    private static final int MAX_ENTRY_BYTES = 64 << 20;
    private static final byte VERSION = (byte) 0xE1;
    private static final byte FILLER = 0;
    private static final byte HOLE = -2;

    /** Small, because the messages of one queue may be scattered over the log. */
    private static final int WINDOW_BYTES = 16 << 10;

    private final Disk disk;
    private final IntConsumer progress;
    private final NavigableMap<Long, Segment> segments = new TreeMap<>();
    private @Nullable Segment openSegment;
    private @Nullable DiskFile openFile;
    private ByteBuffer window = ByteBuffer.allocate(0);
    private long windowOffset;

    /** A valid entry. Types below 1 belong to the log itself. The payload is shared, so copy it to modify it. */
    record Entry(
            long offset, long nextOffset, int type, long timestampMillis, long flushedOffset, ByteBuffer payload) {}

    /** @param endOffset equals {@code baseOffset} if the header is corrupt */
    private record Segment(String path, long baseOffset, long endOffset, long fileBytes) {}

    /** @param progress receives the size of each entry that is read */
    Format1Log(Disk disk, IntConsumer progress) {
        this.disk = disk;
        this.progress = progress;
        for (String name : disk.list(DataDirectory.COMMIT_LOG)) {
            if (!name.matches("0\\d{19}\\.log")) continue;
            long base = Long.parseLong(name.substring(0, name.indexOf('.')));
            String path = DataDirectory.COMMIT_LOG + "/" + name;
            try (DiskFile file = disk.open(path, false)) {
                ByteBuffer header = readHeader(file, SEGMENT_HEADER_BYTES);
                long sizeBytes =
                        header == null || header.getLong(SEGMENT_BASE_AT) != base ? 0 : header.getLong(SEGMENT_SIZE_AT);
                segments.put(base, new Segment(path, base, base + sizeBytes, file.size()));
            }
        }
    }

    /**
     * Visits the broker's entries up to the end of the log. Invalid bytes count as a torn tail only if neither the
     * checkpoint, nor the close marker, nor a later entry proves that they had been flushed.
     *
     * @throws UpgradeException if the log is corrupt
     */
    void scan(long checkpointOffset, Consumer<Entry> visitor) {
        long closedAt = closedAt();
        long offset = segments.isEmpty() ? 0 : segments.firstKey();
        while (offset != closedAt) {
            Entry entry = read(segments.containsKey(offset) ? offset + SEGMENT_HEADER_BYTES : offset);
            if (entry == null) break;
            if (entry.type() > 0) visitor.accept(entry);
            offset = entry.nextOffset();
        }
        if (Math.max(checkpointOffset, closedAt) > offset || (offset != closedAt && wasFlushed(offset))) {
            throw new UpgradeException("the commit log in " + disk.describe(DataDirectory.COMMIT_LOG)
                    + " is corrupt at offset " + offset + "; nothing was changed. Remedy: restore a backup, or run"
                    + " 'larchmq repair' of the release that wrote it, then upgrade again");
        }
    }

    /** Returns null if no valid entry starts at the offset. */
    @Nullable
    Entry read(long offset) {
        Map.Entry<Long, Segment> floor = segments.floorEntry(offset);
        if (floor == null || offset >= floor.getValue().endOffset()) return null;
        Entry entry = read(floor.getValue(), offset);
        if (entry != null) progress.accept((int) (entry.nextOffset() - offset));
        return entry;
    }

    private @Nullable Entry read(Segment segment, long offset) {
        int at = load(segment, offset, HEADER_BYTES);
        if (at < 0 || window.getLong(at + OFFSET_AT) != offset || window.get(at + VERSION_AT) != VERSION) return null;
        int sizeBytes = window.getInt(at + SIZE_AT);
        byte type = window.get(at + TYPE_AT);
        int storedBytes = type == FILLER || type == HOLE ? HEADER_BYTES : sizeBytes;
        if (sizeBytes < HEADER_BYTES || storedBytes > MAX_ENTRY_BYTES) return null;
        at = load(segment, offset, aligned(storedBytes));
        if (at < 0 || !hasValidChecksum(window.slice(at, aligned(storedBytes)))) return null;
        return new Entry(
                offset,
                offset + aligned(sizeBytes),
                type,
                window.getLong(at + TIMESTAMP_AT),
                type == HOLE ? 0 : window.getLong(at + FLUSHED_AT),
                window.slice(at + HEADER_BYTES, storedBytes - HEADER_BYTES));
    }

    private boolean wasFlushed(long invalidOffset) {
        for (Segment segment : segments.values()) {
            long offset = Math.max(invalidOffset, segment.baseOffset());
            while (offset < segment.baseOffset() + segment.fileBytes()) {
                Entry later = read(segment, offset);
                if (later != null && later.flushedOffset() > invalidOffset) return true;
                offset = later == null ? offset + ALIGNMENT : later.nextOffset();
            }
        }
        return false;
    }

    /** Returns the end of a log that was closed gracefully, otherwise -1. */
    private long closedAt() {
        if (!disk.exists(CLOSE_MARKER)) return -1;
        try (DiskFile file = disk.open(CLOSE_MARKER, false)) {
            ByteBuffer marker = readHeader(file, CLOSE_MARKER_BYTES);
            return marker == null ? -1 : marker.getLong(CLOSE_MARKER_END_AT);
        }
    }

    /** Returns the index of the bytes in the window, or -1 if the file ends before them. */
    private int load(Segment segment, long offset, int bytes) {
        if (offset + bytes > segment.baseOffset() + segment.fileBytes()) return -1;
        if (openFile == null || !segment.equals(openSegment)) {
            close();
            openFile = disk.open(segment.path(), false);
            openSegment = segment;
        }
        if (offset < windowOffset || offset + bytes > windowOffset + window.limit()) {
            window = ByteBuffer.allocate(Math.max(bytes, WINDOW_BYTES)); // earlier payloads stay valid
            windowOffset = offset;
            openFile.read(window, offset - segment.baseOffset());
            window.flip();
        }
        return (int) (offset - windowOffset);
    }

    private static @Nullable ByteBuffer readHeader(DiskFile file, int bytes) {
        ByteBuffer header = ByteBuffer.allocate(bytes);
        return file.read(header, 0) == bytes && hasValidChecksum(header) ? header : null;
    }

    private static boolean hasValidChecksum(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.slice(Integer.BYTES, bytes.limit() - Integer.BYTES));
        return bytes.getInt(0) == (int) crc.getValue();
    }

    private static int aligned(int sizeBytes) {
        return (sizeBytes + ALIGNMENT - 1) & -ALIGNMENT;
    }

    @Override
    public void close() {
        if (openFile != null) openFile.close();
        openFile = null;
    }
}
