package org.larchmq.store.log;

import java.nio.ByteBuffer;

/**
 * Keeps the end of the log in memory, in chunks. Entries are built in them, written from them, and stay readable there
 * until newer ones need the room. Owner thread only.
 */
final class TailMemory {
    private static final int FEWEST_CHUNKS = 8;
    private static final int LARGEST_CHUNK_BYTES = 4 << 20;

    private final int chunkBytes;
    private final Chunk[] chunks;
    private int count;
    private int firstUnwritten;
    private Chunk retired; // not used again at once: a view of it may still be in use

    TailMemory(int tailMemoryBytes) {
        this.chunkBytes = Math.min(LARGEST_CHUNK_BYTES, Math.max(512, tailMemoryBytes / FEWEST_CHUNKS));
        this.chunks = new Chunk[Math.max(FEWEST_CHUNKS, tailMemoryBytes / chunkBytes)];
    }

    /** Holds entries of one segment that follow each other without a gap. */
    static final class Chunk {
        final ByteBuffer memory;
        private final ByteBuffer readView;
        private final ByteBuffer appendView;
        private final ByteBuffer writeView;
        Segment segment;
        long baseOffset;
        int usedBytes;
        private int writtenBytes;

        Chunk(int bytes) {
            memory = ByteBuffer.allocateDirect(bytes);
            readView = memory.duplicate();
            appendView = memory.duplicate();
            writeView = memory.duplicate();
        }

        ByteBuffer appendView(int from, int to) {
            return window(appendView, from, to);
        }

        private ByteBuffer readView(int from, int to) {
            return window(readView, from, to);
        }

        private static ByteBuffer window(ByteBuffer view, int from, int to) {
            return view.order(java.nio.ByteOrder.BIG_ENDIAN).limit(to).position(from);
        }

        private void write() {
            if (writtenBytes == usedBytes) return;
            segment.append(writeView.limit(usedBytes).position(writtenBytes), baseOffset + writtenBytes);
            writtenBytes = usedBytes;
        }
    }

    /** Returns the chunk that has room for bytes at an offset; null when {@link #write} must come first. */
    Chunk chunkFor(Segment segment, long offset, int bytes) {
        if (count > 0) {
            Chunk newest = chunks[count - 1];
            boolean continues = newest.segment == segment && newest.baseOffset + newest.usedBytes == offset;
            if (continues && newest.memory.capacity() - newest.usedBytes >= bytes) return newest;
        }
        return newChunk(segment, offset, bytes);
    }

    /**
     * Returns the payload of an entry, from position to limit; null when it is not in memory.
     *
     * @throws IllegalArgumentException when something else stands there
     */
    ByteBuffer read(long physicalOffset, int sizeBytes) {
        Chunk chunk = find(physicalOffset);
        if (chunk == null) return null;
        int at = (int) (physicalOffset - chunk.baseOffset);
        boolean itself = at + EntryFormat.HEADER_BYTES <= chunk.usedBytes
                && chunk.memory.getLong(at + EntryFormat.PLACE)
                        == EntryFormat.place(physicalOffset, chunk.segment.salt())
                && chunk.memory.getInt(at + EntryFormat.SIZE_BYTES) == sizeBytes;
        if (!itself) {
            throw new IllegalArgumentException(
                    "no entry of " + sizeBytes + " bytes starts at physicalOffset " + physicalOffset);
        }
        return chunk.readView(at + EntryFormat.HEADER_BYTES, at + sizeBytes);
    }

    /**
     * Copies whole entries from an offset on: what was written and is still in memory, as it stands in the segment.
     *
     * @param from where an entry starts
     * @return null when the first entry is not in memory, or is larger
     */
    LogRange copy(long from, int maxBytes) {
        Chunk chunk = find(from);
        if (chunk == null || !hasEntry(chunk, from)) return null; // the offset is another replica's word
        int first = (int) (from - chunk.baseOffset);
        int at = first;
        long to = from;
        while (at < chunk.writtenBytes) {
            byte type = chunk.memory.get(at + EntryFormat.TYPE);
            int size = chunk.memory.getInt(at + EntryFormat.SIZE_BYTES);
            int next = at + EntryFormat.checkedBytes(type, size);
            if (next - first > maxBytes) break;
            at = next;
            to += EntryFormat.aligned(size);
        }
        if (at == first) return null;
        ByteBuffer copy = ByteBuffer.allocate(at - first);
        copy.put(0, chunk.memory, first, at - first);
        return new LogRange(SegmentShape.of(chunk.segment), from, to, copy);
    }

    /** Whether an entry starts at an offset that was written and is still in memory. */
    boolean hasEntry(long offset) {
        Chunk chunk = find(offset);
        return chunk != null && hasEntry(chunk, offset);
    }

    private static boolean hasEntry(Chunk chunk, long offset) {
        int at = (int) (offset - chunk.baseOffset);
        return at + EntryFormat.HEADER_BYTES <= chunk.writtenBytes
                && EntryFormat.isPlausible(chunk.memory, at, offset, chunk.segment.salt(), chunk.segment.endOffset());
    }

    /** Whether nothing was ever appended here. */
    boolean isEmpty() {
        return count == 0;
    }

    private Chunk find(long offset) {
        if (count == 0 || offset < chunks[0].baseOffset) return null; // a backlog asks for each of its entries
        for (int i = count - 1; i >= 0; i--) {
            Chunk chunk = chunks[i];
            if (offset >= chunk.baseOffset) return offset < chunk.baseOffset + chunk.usedBytes ? chunk : null;
        }
        return null;
    }

    /** Hands everything to the operating system, one write per chunk. */
    void write() {
        while (firstUnwritten < count) {
            chunks[firstUnwritten].write();
            if (firstUnwritten == count - 1) return; // may take more
            firstUnwritten++;
        }
    }

    private Chunk newChunk(Segment segment, long offset, int bytes) {
        Chunk chunk;
        if (count < chunks.length) {
            chunk = new Chunk(Math.max(chunkBytes, bytes));
        } else {
            Chunk oldest = chunks[0];
            if (oldest.writtenBytes < oldest.usedBytes) return null;
            System.arraycopy(chunks, 1, chunks, 0, --count);
            firstUnwritten = Math.max(0, firstUnwritten - 1);
            Chunk reusable = retired;
            retired = oldest.memory.capacity() == chunkBytes ? oldest : null;
            chunk = reusable != null && bytes <= chunkBytes ? reusable : new Chunk(Math.max(chunkBytes, bytes));
        }
        chunk.segment = segment;
        chunk.baseOffset = offset;
        chunk.usedBytes = 0;
        chunk.writtenBytes = 0;
        chunks[count++] = chunk;
        return chunk;
    }
}
