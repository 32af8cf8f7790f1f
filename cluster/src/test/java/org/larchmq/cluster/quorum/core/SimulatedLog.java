package org.larchmq.cluster.quorum.core;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.larchmq.cluster.quorum.Entries;
import org.larchmq.cluster.quorum.LogEnd;
import org.larchmq.cluster.quorum.VoterSet;

/** A log of numbers with the disk under it: an entry takes one place. What is not flushed may be gone after a loss of power. */
final class SimulatedLog implements DiskLog {
    /** @param voters null unless the entry changes them */
    record Entry(int epoch, long value, VoterSet voters) {}

    /** @param votersBefore those at the beginning, as a segment's head would say */
    record Slice(long from, List<Entry> entries, VoterSet votersBefore) implements Entries {
        @Override
        public long endOffset() {
            return from + entries.size();
        }
    }

    private int mostAtOnce;
    private final ArrayList<Entry> entries = new ArrayList<>();
    private VoterSet votersBefore = VoterSet.NONE;
    private long votersEnd;
    private long start;
    private final Random random;
    private long flushed;
    private boolean flushing;
    private long flushTarget;
    /** For a mutant: nothing is ever taken back. */
    boolean isNeverCut;
    /** The disk takes nothing. */
    boolean isFull;
    /** The disk is above its high-water mark, and still has room. */
    boolean refusesMessages;
    /** Entries are confirmed when they are written. */
    boolean isAsync;
    /** What a start knows to be committed. */
    long knownCommitted;

    SimulatedLog(int mostAtOnce, Random random) {
        this.mostAtOnce = mostAtOnce;
        this.random = random;
    }

    @Override
    public void found(VoterSet voters, DiskLog first) {
        add(new Entry(1, 0, voters));
        flushed = 1;
    }

    Entry get(long offset) {
        return entries.get((int) (offset - start));
    }

    @Override
    public void write(int epoch, long value) {
        if (!isFull) add(new Entry(epoch, value, null));
    }

    @Override
    public long next(long offset) {
        return offset + 1;
    }

    @Override
    public Object entryAfter(long offset) {
        return offset < endOffset() ? get(offset) : null;
    }

    private void add(Entry entry) {
        entries.add(entry);
        if (entry.voters != null) votersEnd = endOffset();
    }

    @Override
    public void beginFlush() {
        flushing = true;
        flushTarget = endOffset();
    }

    @Override
    public void endFlush(long mark) {
        flushing = false;
        flushed = Math.max(flushed, Math.min(flushTarget, endOffset()));
    }

    @Override
    public void die(boolean losesPower) {
        if (losesPower) loseFrom(flushed + random.nextInt((int) (endOffset() - flushed) + 1));
    }

    /** Everything that is written is there, and recovery flushes it. */
    @Override
    public boolean open() {
        flushed = endOffset();
        flushing = false;
        return false;
    }

    @Override
    public boolean damage(Random chance) {
        if (endOffset() == start) return false;
        long from = start + chance.nextInt((int) (endOffset() - start));
        boolean lost = from < confirmedOffset();
        loseFrom(from);
        return lost;
    }

    @Override
    public void fill(boolean nowFull) {
        isFull = nowFull;
    }

    @Override
    public void hurry() {
        mostAtOnce = 1000;
    }

    /** Loses everything from an offset on. */
    void loseFrom(long offset) {
        while (endOffset() > offset) entries.remove(entries.size() - 1);
        flushed = Math.min(flushed, offset);
        knownCommitted = Math.min(knownCommitted, offset);
        while (votersEnd > offset || votersEnd > start && get(votersEnd - 1).voters == null) votersEnd--;
    }

    @Override
    public void deleteBefore(long limit, Random chance) {
        long offset = Math.min(limit, flushed) - 1 - chance.nextInt(20); // a log always has a last entry
        if (offset <= start) return;
        for (int i = 0; i < offset - start; i++)
            if (entries.get(i).voters != null) votersBefore = entries.get(i).voters;
        entries.subList(0, (int) (offset - start)).clear();
        start = offset;
        votersEnd = Math.max(votersEnd, start);
    }

    @Override
    public long startOffset() {
        return start;
    }

    @Override
    public long endOffset() {
        return start + entries.size();
    }

    @Override
    public long flushedOffset() {
        return flushed;
    }

    @Override
    public long confirmedOffset() {
        return isAsync ? endOffset() : flushed;
    }

    @Override
    public long committedOffset() {
        return knownCommitted;
    }

    @Override
    public boolean isFlushing() {
        return flushing;
    }

    @Override
    public int epochBefore(long offset) {
        if (offset == 0) return 0;
        return offset > start && offset <= endOffset() ? get(offset - 1).epoch : -1;
    }

    /** An entry takes one place, so no offset lies inside one. */
    @Override
    public boolean isPlace(long offset) {
        return true;
    }

    @Override
    public LogEnd endOf(int epoch) {
        for (long end = endOffset(); end > start; end--) {
            if (get(end - 1).epoch <= epoch) return new LogEnd(get(end - 1).epoch, end);
        }
        return new LogEnd(-1, start);
    }

    @Override
    public VoterSet voters() {
        return votersEnd <= start ? votersBefore : get(votersEnd - 1).voters;
    }

    @Override
    public long votersOffset() {
        return votersEnd;
    }

    @Override
    public VoterSet earlierVoters() {
        return votersEnd <= start ? VoterSet.NONE : votersAt(votersEnd - 1);
    }

    @Override
    public Entries read(long from, int maxBytes) {
        int at = (int) (from - start);
        if (at >= entries.size()) return null;
        int end = Math.min(entries.size(), at + mostAtOnce);
        return new Slice(from, List.copyOf(entries.subList(at, end)), votersAt(from));
    }

    /** Those at an offset, as the head of a segment that begins there would name them. */
    private VoterSet votersAt(long offset) {
        if (votersEnd <= offset) return voters();
        for (long end = offset; end > start; end--) if (get(end - 1).voters != null) return get(end - 1).voters;
        return votersBefore;
    }

    @Override
    public boolean append(Entries more) {
        if (isFull) return false;
        Slice slice = (Slice) more;
        if (slice.from != endOffset()) throw new AssertionError("a gap at " + endOffset() + ": " + slice.from);
        if (entries.isEmpty()) votersBefore = slice.votersBefore;
        slice.entries.forEach(this::add);
        return true;
    }

    @Override
    public void truncateTo(long offset) {
        if (flushing) throw new AssertionError("truncated under a flush");
        if (!isNeverCut) loseFrom(offset);
    }

    @Override
    public void beginAt(long offset) {
        if (flushing) throw new AssertionError("deleted under a flush");
        entries.clear();
        start = flushed = votersEnd = offset;
        votersBefore = VoterSet.NONE;
    }

    @Override
    public boolean startEpoch(int epoch) {
        write(epoch, -epoch);
        return !isFull;
    }

    @Override
    public int pressure() {
        return isFull || refusesMessages ? FULL : 0;
    }

    @Override
    public void changeVoters(VoterSet voters) {
        add(new Entry(get(endOffset() - 1).epoch, 0, voters));
    }
}
