package org.larchmq.broker.state;

import java.util.List;
import java.util.TreeMap;

/**
 * Finds the messages of {@link DelayedRun}s by their ids. After a start the runs of the last checkpoint are added one by one
 * while the broker works, since an index of ten million messages takes longer than the rest of the start; until then a run is
 * read when it may have what is looked for. Shard thread only.
 */
final class DelayedIndex {
    /** In place of a message that is not there. */
    static final int NONE = SlotIndex.NONE;

    private static final int INDEX_BITS = 12;
    private static final int INDEX_MASK = (1 << INDEX_BITS) - 1;
    /** Further messages with one id are found by their places only: a client that repeats ids must not fill the chains. */
    private static final int SAME_ID_LIMIT = 4;

    private final List<DelayedRun> runs;
    private final IdHash hash = new IdHash();
    private final SlotIndex slots = new SlotIndex();
    /** Runs that are to be added, by number. */
    private final TreeMap<Integer, Ids> missing = new TreeMap<>();
    /** Messages that are in no chain, since theirs was full. */
    private int hidden;

    /** The ids of a run lie between these: few runs have to be read for one of them. */
    static final class Ids {
        private long leastProducer = Long.MAX_VALUE;
        private long mostProducer = Long.MIN_VALUE;
        private long leastSequence = Long.MAX_VALUE;
        private long mostSequence = Long.MIN_VALUE;

        void include(DelayedMessage message) {
            leastProducer = Math.min(leastProducer, message.producerId());
            mostProducer = Math.max(mostProducer, message.producerId());
            leastSequence = Math.min(leastSequence, message.sequence());
            mostSequence = Math.max(mostSequence, message.sequence());
        }

        private boolean mayHave(long producerId, long sequence) {
            return sequence >= leastSequence
                    && sequence <= mostSequence
                    && producerId >= leastProducer
                    && producerId <= mostProducer;
        }
    }

    /** @param runs by number, null for none; the list of {@link DelayedMessages} */
    DelayedIndex(List<DelayedRun> runs) {
        this.runs = runs;
    }

    /** The number of a message: of its run, and of its index there. */
    static int slot(int run, int index) {
        return run << INDEX_BITS | index;
    }

    static int runOf(int slot) {
        return slot >>> INDEX_BITS;
    }

    static int indexOf(int slot) {
        return slot & INDEX_MASK;
    }

    DelayedMessage get(int slot) {
        return runs.get(runOf(slot)).get(indexOf(slot));
    }

    // ---- looking

    /** A message with an id, or {@link #NONE}. Of several, any. */
    int find(long producerId, long sequence) {
        for (int slot = slots.first(hash.of(producerId, sequence)); slot != NONE; slot = slots.after(slot)) {
            DelayedMessage found = get(slot);
            if (found.producerId() == producerId && found.sequence() == sequence) return slot;
        }
        for (var run : missing.entrySet()) {
            if (!run.getValue().mayHave(producerId, sequence)) continue;
            int slot = runs.get(run.getKey()).find(producerId, sequence);
            if (slot != NONE) return slot(run.getKey(), slot);
        }
        return NONE;
    }

    /** The message with an id at a place in the log, or {@link #NONE}. */
    int find(long producerId, long sequence, long physicalOffset) {
        int slot = withHash(hash.of(producerId, sequence), physicalOffset);
        if (slot == NONE) slot = withHash(hashOfPlace(physicalOffset), physicalOffset);
        return slot == NONE && (hidden > 0 || !missing.isEmpty()) ? at(physicalOffset) : slot;
    }

    private int withHash(int wanted, long physicalOffset) {
        int slot = slots.first(wanted);
        while (slot != NONE && get(slot).physicalOffset() != physicalOffset) slot = slots.after(slot);
        return slot;
    }

    private int hashOfPlace(long physicalOffset) {
        return hash.of(physicalOffset, Long.MIN_VALUE);
    }

    /** The message at a place in the log, or {@link #NONE}. Reads the runs that may have one: a single one, as a rule. */
    int at(long physicalOffset) {
        for (DelayedRun run : runs) {
            int index = run == null || !run.mayHave(physicalOffset) ? NONE : run.find(physicalOffset);
            if (index == NONE) continue;
            if (missing.containsKey(run.number())) add(run); // others of it may be looked for next
            return slot(run.number(), index);
        }
        return NONE;
    }

    // ---- changes

    void add(int slot, DelayedMessage message) {
        int ofId = hash.of(message.producerId(), message.sequence());
        boolean isRepeated = slots.count(ofId) >= SAME_ID_LIMIT;
        if (!slots.add(slot, isRepeated ? hashOfPlace(message.physicalOffset()) : ofId)) hidden++;
    }

    /** A run comes from a checkpoint, and is added later. */
    void addLater(int run, Ids ids) {
        missing.put(run, ids);
    }

    /** Adds one run that is missing; false when there is none. */
    boolean addMissing() {
        if (missing.isEmpty()) return false;
        add(runs.get(missing.firstKey()));
        return true;
    }

    private void add(DelayedRun run) {
        missing.remove(run.number());
        run.visit((page, at, index) -> add(slot(run.number(), index), DelayedMessage.read(page, at)));
    }

    /** A message is about to be taken out of its run. */
    void remove(int slot) {
        if (missing.containsKey(runOf(slot))) return;
        if (!slots.remove(slot)) hidden--;
    }

    /** A run is gone, and all its messages before it. */
    void forget(int run) {
        missing.remove(run);
    }

    /** All runs are gone. */
    void clear() {
        missing.clear();
        slots.clear();
    }
}
