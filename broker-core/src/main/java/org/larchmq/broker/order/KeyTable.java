package org.larchmq.broker.order;

import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * The keys of a {@link KeyOrder} by their hashes. A key that is free stays in its place until there is no room, since the next
 * message of it comes soon as a rule: then nothing is made or moved for it. Not thread safe.
 */
final class KeyTable<C extends Taker> {
    private static final int SMALLEST = 16;
    /** Spreads hashes over the slots (2^64 divided by the golden ratio). */
    private static final long SPREAD = 0x9E3779B97F4A7C15L;
    /** With fewer keys in use than one among so many slots, the table becomes smaller. */
    private static final int SPARSE = 64;
    /** Slots for each key in use; a small table has more, so that keys that are free soon and in use again stay. */
    private static final int ROOM = 4, ROOM_OF_SMALL = 16;

    private static final int SMALL = 1 << 16;

    /** Differs from table to table: clients choose keys, and must not choose those that crowd into one run of slots. */
    private final long seed = new SplittableRandom().nextLong();

    private Key<C>[] slots = ofLength(SMALLEST);
    private int filled;
    private int inUse;

    @SuppressWarnings("unchecked")
    private static <C extends Taker> Key<C>[] ofLength(int length) {
        return new Key[length];
    }

    /** Keys that are not free. */
    int size() {
        return inUse;
    }

    /** Null for a key that is free; one that is there may be free, too. */
    Key<C> get(int hash) {
        return slots[find(hash)];
    }

    /** The key of a hash, which is about to be held or blocked. */
    Key<C> use(int hash) {
        int slot = find(hash);
        Key<C> key = slots[slot];
        if (key == null) {
            if (2 * (filled + 1) > slots.length) {
                rebuild();
                slot = find(hash);
            }
            key = slots[slot] = new Key<>(hash);
            filled++;
        }
        if (key.isFree) {
            key.isFree = false;
            inUse++;
        }
        return key;
    }

    /** There is nothing to know about a key any more. */
    void free(Key<C> key) {
        if (key.isFree) return;
        key.forget();
        inUse--;
        if (slots.length > SPARSE * SMALLEST && SPARSE * inUse < slots.length) rebuild();
    }

    /** Visits the keys that are not free. */
    void forEach(Consumer<Key<C>> each) {
        for (Key<C> key : slots) if (key != null && !key.isFree) each.accept(key);
    }

    /** Where a key is, or would be put. */
    private int find(int hash) {
        int slot = home(hash);
        while (slots[slot] != null && slots[slot].hash != hash) slot = slot + 1 & slots.length - 1;
        return slot;
    }

    private int home(int hash) {
        long mixed = (hash ^ seed) * SPREAD;
        return (int) ((mixed ^ mixed >>> 32) * SPREAD >>> Long.numberOfLeadingZeros(slots.length - 1L));
    }

    /** Takes over what is not free, and makes room. */
    private void rebuild() {
        Key<C>[] old = slots;
        int length = SMALLEST;
        while (length < ROOM * inUse || length < Math.min(SMALL, ROOM_OF_SMALL * inUse)) length *= 2;
        slots = ofLength(length);
        filled = inUse;
        for (Key<C> key : old) if (key != null && !key.isFree) slots[find(key.hash)] = key;
    }
}
