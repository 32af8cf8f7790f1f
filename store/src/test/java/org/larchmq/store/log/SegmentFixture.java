package org.larchmq.store.log;

import java.nio.ByteBuffer;
import java.util.Random;
import org.larchmq.store.io.SimulatedDisk;

/** Segment files without a log around them, and entries of any type and size with right checksums. */
final class SegmentFixture {
    static final int SEGMENT_BYTES = 4096;

    final SimulatedDisk disk;
    final SegmentFiles files;

    SegmentFixture() {
        this(1, SEGMENT_BYTES);
    }

    SegmentFixture(long seed, int segmentBytes) {
        disk = new SimulatedDisk(seed);
        files = new SegmentFiles(disk, "commitlog", segmentBytes, new Random(seed)::nextLong);
    }

    /** Appends a segment whose file has its whole length. */
    Segment begin(long baseOffset) {
        return files.begin(files.create(baseOffset, SegmentHeader.LARGEST_SEGMENT_BYTES), false);
    }

    /** Appends a segment that begins inside a head, or without one. */
    Segment beginNotFirst(long baseOffset) {
        return files.begin(files.create(baseOffset, SegmentHeader.LARGEST_SEGMENT_BYTES), true);
    }

    /** Flips a bit, counted from an offset of the log. */
    void flip(long physicalOffset, int bit) {
        Segment segment = files.find(physicalOffset);
        disk.flipBit(segment.path(), (physicalOffset - segment.baseOffset()) * Byte.SIZE + bit);
    }

    /** Makes the bytes of an entry, of a filler or hole its header; the timestamp is the offset. */
    static ByteBuffer entry(SegmentShape shape, long offset, byte type, int sizeBytes, int epoch, long flushedOffset) {
        ByteBuffer entry = ByteBuffer.allocate(EntryFormat.checkedBytes(type, sizeBytes));
        EntryFormat.writeKind(entry, 0, sizeBytes, type, EntryFormat.NO_FLAGS);
        EntryFormat.writePlace(entry, 0, EntryFormat.place(offset, shape.salt()), epoch, offset);
        for (int at = EntryFormat.HEADER_BYTES; at < entry.capacity(); at++) entry.put(at, (byte) (offset + at));
        EntryFormat.complete(entry, 0, offset, flushedOffset, EntryChecksum.crc32c());
        return entry.clear();
    }

    /** Makes the bytes of a message in epoch 1. */
    static ByteBuffer message(SegmentShape shape, long offset, int sizeBytes) {
        return entry(shape, offset, LogFixture.MESSAGE, sizeBytes, 1, 0);
    }

    /** Writes an entry of epoch 1; returns the offset after it. */
    static long write(Segment segment, long offset, byte type, int sizeBytes, long flushedOffset) {
        segment.write(entry(SegmentShape.of(segment), offset, type, sizeBytes, 1, flushedOffset), offset);
        return offset + EntryFormat.aligned(sizeBytes);
    }

    static ByteBuffer joined(ByteBuffer... parts) {
        int bytes = 0;
        for (ByteBuffer part : parts) bytes += part.remaining();
        ByteBuffer all = ByteBuffer.allocate(bytes);
        for (ByteBuffer part : parts) all.put(part.duplicate());
        return all.flip();
    }

    /** Reads all that the file of a segment holds. */
    static byte[] bytesOf(Segment segment) {
        ByteBuffer all = ByteBuffer.allocate((int) (segment.endOffset() - segment.baseOffset()));
        segment.read(all, segment.baseOffset());
        return all.array();
    }
}
