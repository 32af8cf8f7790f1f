package org.larchmq.store.io;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Holds a file of {@link DraftDisk}: the original file, and the pages that differ from it. Safe from any thread. */
final class DraftFile {
    private static final int PAGE_BYTES = 16 << 10;

    private final Disk disk; // null for a new file
    private final String originalPath;
    /** By position in the file. A page is never modified, so all pages of zeros are one array. */
    private final NavigableMap<Long, byte[]> changed = new TreeMap<>();

    private final byte[] zeros = new byte[PAGE_BYTES];
    private long originalBytes; // how much of the original has not been cut off
    private long sizeBytes;

    private DraftFile(Disk disk, String originalPath, long sizeBytes) {
        this.disk = disk;
        this.originalPath = originalPath;
        this.originalBytes = sizeBytes;
        this.sizeBytes = sizeBytes;
    }

    static DraftFile empty() {
        return new DraftFile(null, "", 0);
    }

    static DraftFile of(Disk disk, String path) {
        try (DiskFile original = disk.open(path, false)) {
            return new DraftFile(disk, path, original.size());
        }
    }

    /** @param description the path for messages */
    DiskFile open(String description) {
        return new Handle(disk == null ? null : disk.open(originalPath, false), description);
    }

    private final class Handle implements DiskFile {
        private final DiskFile original; // null for a new file
        private final String description;

        Handle(DiskFile original, String description) {
            this.original = original;
            this.description = description;
        }

        /** Read-only: callers must not modify the page. */
        private byte[] page(long start) {
            byte[] page = changed.get(start);
            if (page != null) return page;
            if (start >= originalBytes) return zeros;
            page = new byte[PAGE_BYTES];
            original.read(ByteBuffer.wrap(page, 0, (int) Math.min(PAGE_BYTES, originalBytes - start)), start);
            return page;
        }

        /** Keeps only what differs, since a recovery writes much of the log again as it is. */
        private void replace(long position, ByteBuffer bytes) {
            int within = (int) (position % PAGE_BYTES);
            byte[] before = page(position - within);
            byte[] after = before.clone();
            bytes.get(after, within, Math.min(bytes.remaining(), PAGE_BYTES - within));
            if (Arrays.equals(before, after)) return;
            changed.put(position - within, Arrays.equals(after, zeros) ? zeros : after);
        }

        @Override
        public int read(ByteBuffer destination, long position) {
            synchronized (DraftFile.this) {
                long end = Math.min(sizeBytes, position + destination.remaining());
                long at = position;
                while (at < end) {
                    int within = (int) (at % PAGE_BYTES);
                    int bytes = (int) Math.min(PAGE_BYTES - within, end - at);
                    if (changed.containsKey(at - within) || at + bytes > originalBytes) {
                        destination.put(page(at - within), within, bytes);
                    } else {
                        original.read(destination.slice(destination.position(), bytes), at);
                        destination.position(destination.position() + bytes);
                    }
                    at += bytes;
                }
                return (int) (at - position);
            }
        }

        @Override
        public void write(ByteBuffer source, long position) {
            synchronized (DraftFile.this) {
                long end = position + source.remaining();
                if (source.hasRemaining()) sizeBytes = Math.max(sizeBytes, end);
                while (source.hasRemaining()) replace(end - source.remaining(), source);
            }
        }

        @Override
        public void force(boolean metadata) {
            // nothing of a draft is durable
        }

        @Override
        public long size() {
            synchronized (DraftFile.this) {
                return sizeBytes;
            }
        }

        @Override
        public void truncate(long newSizeBytes) {
            synchronized (DraftFile.this) {
                if (newSizeBytes >= sizeBytes) return;
                replace(newSizeBytes, ByteBuffer.wrap(zeros)); // the rest of the last page
                changed.tailMap(newSizeBytes, true).clear();
                originalBytes = Math.min(originalBytes, newSizeBytes);
                sizeBytes = newSizeBytes;
            }
        }

        @Override
        public String path() {
            return description;
        }

        @Override
        public void close() {
            if (original != null) original.close();
        }
    }
}
