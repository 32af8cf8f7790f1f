package org.larchmq.broker.state;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.journal.Fingerprint;

/**
 * The fingerprints numbered {@code [first, next)} of one destination. Those that a replica has not read yet are zeros.
 *
 * <p>The index chains each hash bucket from newest to oldest, so eviction only advances {@code first}. It is built on the first
 * lookup: followers have none. A slot takes 16 bytes and 12 more in the index, and a large ring is at least half full.
 */
@NullMarked
final class FingerprintRing {
    private static final long[] NONE = {};
    private static final int SPARE_SLOTS = 2;

    private final IdHash hash;
    private long[] words = NONE;
    private long[] newestInBucket = NONE;
    private int[] distanceToOlder = {};
    private long first;
    private long next;

    FingerprintRing(IdHash hash, long first, long next) {
        this.hash = hash;
        this.first = first;
        this.next = next;
    }

    long first() {
        return first;
    }

    long next() {
        return next;
    }

    int size() {
        return (int) (next - first);
    }

    private int capacity() {
        return words.length / 2;
    }

    private int slotOf(long number) {
        return (int) (number % capacity());
    }

    private int bucketOf(long high, long low) {
        return Math.floorMod(hash.of(high, low), capacity());
    }

    boolean contains(Fingerprint id) {
        return numberOf(id) >= 0;
    }

    /** Returns the number of the newest occurrence; -1 if there is none. */
    long numberOf(Fingerprint id) {
        if (capacity() == 0) return -1;
        if (newestInBucket.length == 0) buildIndex();
        for (long number = newestInBucket[bucketOf(id.high(), id.low())]; number >= first; ) {
            int slot = slotOf(number);
            if (words[2 * slot] == id.high() && words[2 * slot + 1] == id.low()) return number;
            number -= distanceToOlder[slot];
        }
        return -1;
    }

    /** The slot stays in its bucket's chain, where it matches nothing. */
    void erase(long number) {
        if (capacity() > 0 && number >= first && number < next) put(number, 0, 0);
    }

    void add(Fingerprint id) {
        if (size() >= capacity()) resize();
        put(next, id.high(), id.low());
        if (newestInBucket.length > 0) index(next);
        next++;
    }

    void keepNewest(int count) {
        first = Math.max(first, next - count);
        if (capacity() > 2L * size() + SPARE_SLOTS) resize();
    }

    /** Encodes the fingerprints {@code [from, to)}. */
    ByteBuffer copy(long from, long to) {
        ByteBuffer out = ByteBuffer.allocate((int) (to - from) * Fingerprint.BYTES);
        if (capacity() == 0) return out; // it knows only their numbers
        for (long number = from; number < to; number++) {
            int slot = slotOf(number);
            out.putLong(words[2 * slot]).putLong(words[2 * slot + 1]);
        }
        return out.flip();
    }

    /** Takes over a {@link #copy}, except for what has been evicted since. */
    void fill(long from, ByteBuffer copy) {
        if (capacity() == 0) resize();
        for (long number = from; copy.hasRemaining() && number < next; number++) {
            long high = copy.getLong();
            long low = copy.getLong();
            if (number >= first && put(number, high, low)) newestInBucket = NONE;
        }
    }

    /** Returns whether the slot has changed. */
    private boolean put(long number, long high, long low) {
        int at = 2 * slotOf(number);
        boolean isChanged = words[at] != high || words[at + 1] != low;
        words[at] = high;
        words[at + 1] = low;
        return isChanged;
    }

    private void resize() {
        long[] old = words;
        words = new long[2 * (size() + size() / 2 + SPARE_SLOTS)];
        newestInBucket = NONE;
        distanceToOlder = new int[0];
        for (long number = first; old.length > 0 && number < next; number++) {
            int at = (int) (2 * number % old.length);
            put(number, old[at], old[at + 1]);
        }
    }

    private void buildIndex() {
        newestInBucket = new long[capacity()];
        distanceToOlder = new int[capacity()];
        Arrays.fill(newestInBucket, -1);
        for (long number = first; number < next; number++) index(number);
    }

    private void index(long number) {
        int slot = slotOf(number);
        if (words[2 * slot] == 0 && words[2 * slot + 1] == 0) return;
        int bucket = bucketOf(words[2 * slot], words[2 * slot + 1]);
        distanceToOlder[slot] = (int) Math.min(Integer.MAX_VALUE, number - newestInBucket[bucket]);
        newestInBucket[bucket] = number;
    }
}
