package org.larchmq.store.log;

import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.larchmq.store.io.DiskFile;
import org.larchmq.store.io.StoreError;
import org.larchmq.store.io.StoreException;

/**
 * Lets verify, repair and the scrub read past bad sectors: a block that the disk cannot read is remembered, and reads as zeros.
 * Too many of them mean that the disk is gone and its bytes may be whole, so that the error is passed on. One thread.
 */
final class UnreadableBlocks {
    /** A page of the operating system: it writes a whole one without reading it first. */
    private static final int BLOCK_BYTES = 4096;

    private static final int MOST_BLOCKS = 256;

    private final NavigableMap<Long, Block> blocks = new TreeMap<>();

    /** Bytes of a segment's file that cannot be read. */
    record Block(DiskFile file, long filePosition, long physicalOffset, int bytes) {
        /** Has the disk replace the sectors; durable on return. */
        void overwrite() {
            file.write(ByteBuffer.allocate(bytes), filePosition);
            file.force(true);
        }
    }

    /** Those that were met so far, in order of physicalOffset. */
    Collection<Block> all() {
        return blocks.values();
    }

    /** Whether one of the blocks that were met so far has bytes between two physicalOffsets. */
    boolean touch(long from, long to) {
        Long last = blocks.lowerKey(to);
        return last != null && last + BLOCK_BYTES > from;
    }

    /** Returns the file of the segment with a base offset as one whose bad blocks read as zeros. */
    DiskFile readPast(DiskFile file, long baseOffset) {
        return new ForgivingFile(file, baseOffset);
    }

    private final class ForgivingFile implements DiskFile {
        private final DiskFile file;
        private final long baseOffset;

        ForgivingFile(DiskFile file, long baseOffset) {
            this.file = file;
            this.baseOffset = baseOffset;
        }

        @Override
        public int read(ByteBuffer destination, long position) {
            long first = baseOffset + position - position % BLOCK_BYTES;
            Long bad = blocks.ceilingKey(first);
            if (bad != null && bad < baseOffset + position + destination.remaining()) {
                return readBlocks(destination, position); // a disk takes seconds to give a sector up again
            }
            int begin = destination.position();
            try {
                return file.read(destination, position);
            } catch (StoreException e) {
                if (e.error() != StoreError.IO_ERROR) throw e;
                return readBlocks(destination.position(begin), position);
            }
        }

        private int readBlocks(ByteBuffer destination, long position) {
            long end = Math.min(file.size(), position + destination.remaining());
            long at = position;
            while (at < end) {
                int within = (int) (at % BLOCK_BYTES);
                int bytes = (int) Math.min(BLOCK_BYTES - within, end - at);
                destination.put(readBlock(at - within), within, bytes);
                at += bytes;
            }
            return (int) (at - position);
        }

        private byte[] readBlock(long position) {
            byte[] block = new byte[BLOCK_BYTES];
            long physicalOffset = baseOffset + position;
            if (blocks.containsKey(physicalOffset)) return block;
            try {
                file.read(ByteBuffer.wrap(block), position);
                return block;
            } catch (StoreException e) {
                if (e.error() != StoreError.IO_ERROR || blocks.size() == MOST_BLOCKS) throw e;
                int bytes = (int) Math.min(BLOCK_BYTES, file.size() - position);
                blocks.put(physicalOffset, new Block(file, position, physicalOffset, bytes));
                return new byte[BLOCK_BYTES];
            }
        }

        @Override
        public void write(ByteBuffer source, long position) {
            file.write(source, position);
        }

        @Override
        public void force(boolean metadata) {
            file.force(metadata);
        }

        @Override
        public long size() {
            return file.size();
        }

        @Override
        public void truncate(long sizeBytes) {
            file.truncate(sizeBytes);
        }

        @Override
        public String path() {
            return file.path();
        }

        @Override
        public void close() {
            file.close();
        }
    }
}
