package org.larchmq.store.io;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/** Bytes of a simulated file: what a reader sees now, what is on the medium, and the changes between the two. */
final class SimulatedFile {
    static final int SECTOR_BYTES = 512;

    private final Content now;
    private final Content medium;
    private List<Change> pending = new ArrayList<>();
    private boolean growing; // it has got longer since the last flush

    /** A write, or with null bytes a change of the length. */
    private record Change(int position, byte[] bytes) {}

    SimulatedFile() {
        this(new Content());
    }

    private SimulatedFile(Content durable) {
        medium = durable;
        now = durable.copy();
    }

    int size() {
        return now.size;
    }

    int read(ByteBuffer destination, int position) {
        int count = Math.max(0, Math.min(destination.remaining(), now.size - position));
        destination.put(now.bytes, Math.min(position, now.size), count);
        return count;
    }

    void write(ByteBuffer source, int position) {
        byte[] bytes = new byte[source.remaining()];
        source.get(bytes);
        growing |= position + bytes.length > now.size;
        now.write(bytes, 0, bytes.length, position);
        pending.add(new Change(position, bytes));
    }

    void truncate(int newSize) {
        if (newSize >= now.size) return;
        now.truncate(newSize);
        pending.add(new Change(newSize, null));
    }

    void force() {
        for (Change change : pending) {
            if (change.bytes == null) medium.truncate(change.position);
            else medium.write(change.bytes, 0, change.bytes.length, change.position);
        }
        pending = new ArrayList<>();
        growing = false;
    }

    boolean isGrowing() {
        return growing;
    }

    /** The same bytes, all of them durable. */
    SimulatedFile copy() {
        return new SimulatedFile(now.copy());
    }

    /**
     * What Linux does when a flush fails: it takes the data for written. Readers still see it; the medium gets it only when
     * it is written again, whatever later flushes say.
     */
    void failForce() {
        pending = new ArrayList<>();
    }

    void flipBit(long bit) {
        int at = (int) (bit / 8);
        byte mask = (byte) (1 << (bit % 8));
        now.bytes[at] ^= mask;
        if (at < medium.size) medium.bytes[at] ^= mask;
    }

    /** The file after a power loss: any sectors of the pending writes, each kept or not by chance. */
    SimulatedFile afterPowerLoss(Random random, boolean losesAll) {
        Content kept = medium.copy();
        double keep = switch (losesAll ? 0 : random.nextInt(4)) {
            case 0 -> 0;
            case 1 -> 1;
            default -> random.nextDouble();
        };
        for (Change change : pending) apply(change, kept, keep, random);
        return new SimulatedFile(kept);
    }

    private static void apply(Change change, Content content, double keep, Random random) {
        if (change.bytes == null) {
            if (random.nextDouble() < keep) content.truncate(change.position);
            return;
        }
        int end = change.position + change.bytes.length;
        for (int from = change.position; from < end; ) {
            int to = Math.min(end, (from / SECTOR_BYTES + 1) * SECTOR_BYTES);
            if (random.nextDouble() < keep) content.write(change.bytes, from - change.position, to - from, from);
            from = to;
        }
    }

    /** A growable array, zero beyond its size. */
    private static final class Content {
        byte[] bytes = new byte[0];
        int size;

        void write(byte[] source, int from, int length, int position) {
            int end = position + length;
            if (end > bytes.length) bytes = Arrays.copyOf(bytes, Math.max(end, bytes.length * 2));
            System.arraycopy(source, from, bytes, position, length);
            size = Math.max(size, end);
        }

        void truncate(int newSize) {
            if (newSize >= size) return;
            Arrays.fill(bytes, newSize, size, (byte) 0);
            size = newSize;
        }

        Content copy() {
            Content copy = new Content();
            copy.bytes = Arrays.copyOf(bytes, size);
            copy.size = size;
            return copy;
        }
    }
}
