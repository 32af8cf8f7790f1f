package org.larchmq.store.log;

import java.nio.ByteBuffer;
import org.larchmq.store.io.Disk;
import org.larchmq.store.io.DiskFile;

/**
 * Says how far a replica flushed its own log: the file "flushed". What stands inside copied entries speaks of the disk of
 * the leader that wrote them. The file is there in the log of every replica, and only there.
 *
 * <p>Two slots of 32 bytes, at 0 and at 4096, are written in turn; the one with the higher number counts. A write that a
 * loss of power undoes leaves an older proof, which is true as well.
 * <pre>
 * | offset | bytes | field   | meaning                                            |
 * |      0 |     4 | crc     | CRC32C of the other 28 bytes                       |
 * |      4 |     4 | magic   | "LMQF"                                             |
 * |      8 |     8 | number  | of the write, from 1                               |
 * |     16 |     8 | flushed | everything below this physicalOffset was flushed   |
 * |     24 |     8 | mark    | everything below this physicalOffset was committed |
 * </pre>
 */
final class FlushProof implements AutoCloseable {
    private static final int CRC = 0, MAGIC = 4, NUMBER = 8, FLUSHED = 16, MARK = 24, SLOT_BYTES = 32;
    private static final int SLOT_DISTANCE = 4096;
    private static final int MAGIC_VALUE = 0x4C4D5146;

    private final DiskFile file;
    private final ByteBuffer slot = ByteBuffer.allocate(SLOT_BYTES);
    private final EntryChecksum checksum = EntryChecksum.crc32c();
    private long number;
    private long changes;
    private long flushedOffset;
    private long mark;

    private FlushProof(DiskFile file) {
        this.file = file;
    }

    static boolean exists(Disk disk, String directory) {
        return disk.exists(path(directory));
    }

    /** Makes the log that of a replica; durable on return. */
    static FlushProof create(Disk disk, String directory, long flushedOffset, long mark) {
        FlushProof proof = new FlushProof(disk.open(path(directory), true));
        try {
            proof.file.write(
                    ByteBuffer.allocate(SLOT_BYTES), SLOT_DISTANCE); // so that a full disk refuses no later write
            proof.write(flushedOffset, mark);
            proof.file.force(true);
            disk.syncDirectory(directory);
        } catch (RuntimeException e) {
            proof.close();
            throw e;
        }
        return proof;
    }

    /** Makes the log that of a replica which does not know what it flushed; durable on return. */
    static void createLost(Disk disk, String directory) {
        disk.createDirectories(directory);
        try (DiskFile empty = disk.open(path(directory), true)) {
            empty.write(ByteBuffer.allocate(SLOT_DISTANCE + SLOT_BYTES), 0);
            empty.force(true);
        }
        disk.syncDirectory(directory);
    }

    /** Deletes the file if it has no proof that can be read; durable on return. */
    static void deleteIfLost(Disk disk, String directory) {
        try (FlushProof proof = open(disk, directory)) {
            if (!proof.isLost()) return;
        }
        delete(disk, directory);
    }

    /** Makes the log that of a broker that stands alone; durable on return. */
    static void delete(Disk disk, String directory) {
        disk.delete(path(directory));
        disk.syncDirectory(directory);
    }

    static FlushProof open(Disk disk, String directory) {
        FlushProof proof = new FlushProof(disk.open(path(directory), false));
        proof.reread();
        return proof;
    }

    /** Takes up what another process has written. */
    void reread() {
        read(0);
        read(SLOT_DISTANCE);
    }

    /** How many proofs were written. */
    long number() {
        return number;
    }

    /** How many of the proofs that this object has written differed from the one before. */
    long changes() {
        return changes;
    }

    private static String path(String directory) {
        return directory + "/flushed";
    }

    /** Whether no slot can be read: then nobody knows what was flushed. */
    boolean isLost() {
        return number == 0;
    }

    long flushedOffset() {
        return flushedOffset;
    }

    /** How far the log was committed, as far as this replica knew. */
    long mark() {
        return mark;
    }

    /** Writes what is true now. It outlives this process, and after {@link #sync} a loss of power. */
    void write(long newFlushedOffset, long newMark) {
        number++;
        if (newFlushedOffset != flushedOffset || newMark != mark) changes++;
        flushedOffset = newFlushedOffset;
        mark = newMark;
        slot.clear();
        slot.putInt(MAGIC, MAGIC_VALUE);
        slot.putLong(NUMBER, number).putLong(FLUSHED, flushedOffset).putLong(MARK, mark);
        slot.putInt(CRC, checksum.of(slot, MAGIC, SLOT_BYTES));
        file.write(slot, (number - 1) % 2 * SLOT_DISTANCE);
    }

    /** Takes over that more is committed than the file says; the next proof has it. */
    void raiseMarkTo(long committedOffset) {
        mark = Math.max(mark, committedOffset);
    }

    /** Takes back a mark past the end of the log; durable on return. What was flushed stays, so that a loss is told again. */
    void lowerMarkTo(long endOffset) {
        if (mark <= endOffset) return;
        write(flushedOffset, endOffset);
        sync();
    }

    void sync() {
        file.force(false);
    }

    private void read(int position) {
        slot.clear();
        boolean whole = file.read(slot, position) == SLOT_BYTES
                && slot.getInt(MAGIC) == MAGIC_VALUE
                && slot.getInt(CRC) == checksum.of(slot, MAGIC, SLOT_BYTES);
        if (!whole || slot.getLong(NUMBER) <= number) return;
        number = slot.getLong(NUMBER);
        flushedOffset = slot.getLong(FLUSHED);
        mark = slot.getLong(MARK);
    }

    @Override
    public void close() {
        file.close();
    }
}
