package org.larchmq.broker.state;

/**
 * Finds slots (small numbers that the caller gives out) by a hash of what is in them: chains that grow by one bucket with
 * each slot, so that no step takes long however many there are. 12 bytes of memory for each slot. The caller compares what
 * it finds. Shard thread only.
 */
final class SlotIndex {
    static final int NONE = -1;

    private static final int FIRST_BUCKETS = 1024;
    /** Longer than chance makes a chain: more slots than that have the same key. */
    private static final int LONGEST_CHAIN = 64;
    /** In place of the next slot: this one is in no chain. */
    private static final int NOT_CHAINED = -1;

    private final PagedInts heads = new PagedInts(); // slot + 1, 0 for an empty bucket
    private final PagedInts links = new PagedInts(); // by slot, side by side: its hash, and the next slot + 1 or 0
    private int buckets;
    private int size;

    /** The largest power of two that is not above the number of buckets. */
    private int level;

    /**
     * Adds a slot.
     *
     * @return false when so many slots have this hash that another one would make them slow for everybody; it is not found
     *     then
     */
    boolean add(int slot, int hash) {
        return add(slot, hash, LONGEST_CHAIN);
    }

    /** Adds a slot as {@link #add(int, int)} does, unless {@code mostWithHash} others have its hash. */
    boolean add(int slot, int hash, int mostWithHash) {
        links.reserve(2 * slot + 2);
        if (buckets == 0) expect(FIRST_BUCKETS);
        else if (size >= buckets) split();
        int bucket = bucketOf(hash);
        int head = heads.get(bucket);
        int length = 0;
        int withHash = 0;
        for (int at = head; at != 0; at = next(at - 1)) {
            length++;
            if (hash(at - 1) == hash) withHash++;
        }
        if (length >= LONGEST_CHAIN || withHash >= mostWithHash) {
            setNext(slot, NOT_CHAINED);
            return false;
        }
        links.set(2 * slot, hash);
        setNext(slot, head);
        heads.set(bucket, slot + 1);
        size++;
        return true;
    }

    /** Takes a slot out; false for one that {@link #add} has refused. */
    boolean remove(int slot) {
        int after = next(slot);
        if (after == NOT_CHAINED) return false;
        int bucket = bucketOf(hash(slot));
        int at = heads.get(bucket);
        if (at == slot + 1) {
            heads.set(bucket, after);
        } else {
            while (next(at - 1) != slot + 1) at = next(at - 1);
            setNext(at - 1, after);
        }
        size--;
        return true;
    }

    /** The first slot with a hash, or {@link #NONE}. */
    int first(int hash) {
        return buckets == 0 ? NONE : withHash(heads.get(bucketOf(hash)), hash);
    }

    /** The next slot with the hash of a slot that was found, or {@link #NONE}. */
    int after(int slot) {
        return withHash(next(slot), hash(slot));
    }

    private int withHash(int from, int hash) {
        int at = from;
        while (at != 0 && hash(at - 1) != hash) at = next(at - 1);
        return at - 1;
    }

    private int hash(int slot) {
        return links.get(2 * slot);
    }

    private int next(int slot) {
        return links.get(2 * slot + 1);
    }

    private void setNext(int slot, int next) {
        links.set(2 * slot + 1, next);
    }

    /** Makes the buckets for so many slots in one step. @throws IllegalStateException when it is not empty */
    void expect(int slots) {
        if (size > 0) throw new IllegalStateException("the index has " + size + " slots already");
        buckets = Math.max(FIRST_BUCKETS, slots);
        level = Integer.highestOneBit(buckets);
        heads.reserve(buckets);
    }

    /** Forgets every slot and gives the memory back. */
    void clear() {
        heads.clear();
        links.clear();
        buckets = 0;
        size = 0;
    }

    private int bucketOf(int hash) {
        int bucket = hash & 2 * level - 1;
        return bucket < buckets ? bucket : bucket & level - 1;
    }

    /** Adds a bucket, which takes its part of the chain of another one. */
    private void split() {
        int from = buckets - level;
        int added = buckets;
        heads.reserve(added + 1);
        int at = heads.get(from);
        int stay = 0;
        int go = 0;
        while (at != 0) {
            int after = next(at - 1);
            if ((hash(at - 1) & level) == 0) {
                setNext(at - 1, stay);
                stay = at;
            } else {
                setNext(at - 1, go);
                go = at;
            }
            at = after;
        }
        heads.set(from, stay);
        heads.set(added, go);
        if (++buckets == 2 * level) level = buckets;
    }
}
