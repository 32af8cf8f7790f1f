package org.larchmq.broker.state;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;

/**
 * The producers that were heard of last, by id, at most so many; with one too many the quarter that was heard of longest
 * ago is forgotten. Any client may ask for outcomes under new ids, so when more than a tenth have done nothing else, the
 * older half of those goes instead. Which producers go follows from the log alone. Open addressing without boxing, since
 * every tracked message comes here. Shard thread only.
 *
 * <p>A quarter of the places is divided among users, so that one user's new ids do not push out the producers of others. The
 * log names no users, so the broker renews those producers with entries before they would go: see {@link #endangeredBy}.
 */
final class Producers {
    /** Producers that are remembered. */
    static final int LIMIT = 10_000;

    private Producer[] slots = new Producer[64];
    /** In the order of arrival, which follows from the log; the order of the slots differs in each process. */
    private final List<Producer> known = new ArrayList<>();

    private final IdHash hash = new IdHash();
    private final int limit;
    private final boolean followsLog;
    private long uses;
    private long forgottenBefore;
    private Producer last = new Producer(0);

    Producers(int limit) {
        this(limit, true);
    }

    private Producers(int limit, boolean followsLog) {
        this.limit = limit;
        this.followsLog = followsLog;
    }

    /** Makes a memory that no restart or replica has to agree with: it spares the users' shares by itself. */
    static Producers soft(int limit) {
        return new Producers(limit, false);
    }

    int size() {
        return known.size();
    }

    /** Null when there is none of this id. */
    Producer find(long id) {
        if (last.id == id && id != 0) return last;
        int mask = slots.length - 1;
        for (int at = spread(id) & mask; slots[at] != null; at = at + 1 & mask) {
            if (slots[at].id == id) return last = slots[at];
        }
        return null;
    }

    /** The producer of an id, made when missing, of which was heard at {@code physicalOffset}. */
    Producer heard(long id, long physicalOffset) {
        Producer producer = find(id);
        if (producer == null) {
            if (size() >= limit) makeRoom();
            producer = new Producer(id);
            if (forgottenBefore > 0) producer.mayHaveBeenForgotten();
            add(producer);
        }
        producer.heard(physicalOffset);
        return producer;
    }

    /** Notes the user of a producer that has just been heard of. */
    void usedBy(long id, String user) {
        find(id).usedBy(user, ++uses);
    }

    /** Returns the producers in the users' shares that must be heard of again before an id is, the oldest first. */
    List<Producer> endangeredBy(long id) {
        if (size() < limit || find(id) != null || lastOffsetsWithoutWork().length > limit / 10) return List.of();
        Set<Producer> shares = shares();
        long end = endOfOldestQuarter(shares);
        return shares.stream()
                .filter(producer -> producer.lastOffset() < end)
                .sorted(Comparator.comparingLong(Producer::lastOffset))
                .toList();
    }

    private Set<Producer> shares() {
        return ProducerShares.choose(all(), limit / 4);
    }

    /** @param since position in the log since when the producer may have stored it */
    Remembered remembers(long id, long sequence, long since) {
        Producer producer = find(id);
        if (producer != null) return producer.remembers(sequence);
        return forgottenSince(since) ? Remembered.FORGOTTEN : Remembered.NOT_STORED;
    }

    /** Whether a producer that is not known may have been there since a position of the log. */
    boolean forgottenSince(long since) {
        return since < forgottenBefore;
    }

    private void add(Producer producer) {
        if (size() >= slots.length / 2) rebuild(slots.length * 2, each -> true);
        known.add(producer);
        put(producer);
    }

    private void put(Producer producer) {
        int mask = slots.length - 1;
        int at = spread(producer.id) & mask;
        while (slots[at] != null) at = at + 1 & mask;
        slots[at] = producer;
    }

    /** A producer without work loses only its fence: what is answered about its messages and commits stays true. */
    private void makeRoom() {
        long[] withoutWork = lastOffsetsWithoutWork();
        if (withoutWork.length > limit / 10) {
            long middle = withoutWork[withoutWork.length / 2];
            rebuild(slots.length, producer -> producer.hasDoneWork() || producer.lastOffset() > middle);
        } else {
            Set<Producer> spared = followsLog ? Set.of() : shares();
            forgottenBefore = Math.max(forgottenBefore, endOfOldestQuarter(spared));
            rebuild(slots.length, producer -> producer.lastOffset() >= forgottenBefore || spared.contains(producer));
        }
        last = new Producer(0);
    }

    private long endOfOldestQuarter(Set<Producer> spared) {
        return lastOffsetsOf(producer -> !spared.contains(producer))[(size() - 1) / 4] + 1;
    }

    private long[] lastOffsetsWithoutWork() {
        return lastOffsetsOf(producer -> !producer.hasDoneWork());
    }

    private Stream<Producer> all() {
        return known.stream();
    }

    /** In ascending order. */
    private long[] lastOffsetsOf(Predicate<Producer> isMeant) {
        return all().filter(isMeant).mapToLong(Producer::lastOffset).sorted().toArray();
    }

    private void rebuild(int size, Predicate<Producer> isKept) {
        known.removeIf(isKept.negate());
        slots = new Producer[size];
        for (Producer producer : known) put(producer);
    }

    private int spread(long id) {
        return hash.of(id, 0);
    }

    void encode(ByteWriter out) {
        out.putLong(forgottenBefore).putInt(size());
        for (Producer producer : known) producer.encode(out);
    }

    /** Replaces all that it knows. */
    void decode(ByteReader in) {
        slots = new Producer[64];
        known.clear();
        last = new Producer(0);
        forgottenBefore = in.getLong();
        int producers = in.getCount(42);
        for (int i = 0; i < producers; i++) add(Producer.decode(in));
    }
}
