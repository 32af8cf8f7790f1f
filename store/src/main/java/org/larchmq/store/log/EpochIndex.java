package org.larchmq.store.log;

import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.larchmq.store.io.StoreError;
import org.larchmq.store.io.StoreException;

/**
 * Knows where in the log each leader's epoch begins, so that replicas find where their logs part. It is derived from the
 * log and has no file that could differ from it: what was appended or read since the start is known exactly, and older
 * segments are looked through when somebody asks for them. Owner thread only.
 *
 * <p>Damage between two entries of one epoch has that epoch. Any other damage is a gap: epochs may begin anywhere in it, and
 * the index does not guess where.
 *
 * <p>Places are ends of entries: the first entry of a segment begins where the segment does.
 */
final class EpochIndex {
    private static final int NONE = -1, GAP = -2;

    private final SegmentFiles files;
    private final LogScanner scanner;
    /** Where each epoch begins, and each gap. */
    private final TreeMap<Long, Integer> starts = new TreeMap<>();

    private long knownFrom;
    private int newest = NONE;

    EpochIndex(SegmentFiles files, LogScanner scanner) {
        this.files = files;
        this.scanner = scanner;
    }

    /** Says where recovery began to read; entries from there on are named with {@link #entry}. */
    void readFrom(long offset) {
        knownFrom = offset;
    }

    /** Takes note of an entry after all others. Cheap. */
    void entry(long offset, int epoch) {
        if (epoch == newest) return;
        starts.put(files.afterEntry(offset), epoch);
        newest = epoch;
    }

    /** Forgets everything from an offset on. */
    void cutAt(long offset) {
        starts.tailMap(offset, true).clear();
        knownFrom = Math.min(knownFrom, offset);
        newest = starts.isEmpty() ? NONE : starts.lastEntry().getValue();
    }

    // ---- answers

    /** Whether {@link #before} has an answer. */
    boolean knowsBefore(long offset) {
        return epochAt(startBefore(offset)) != GAP;
    }

    /**
     * The epoch of the last entry that ends at or before an offset; -1 when that entry is not in the log any more.
     *
     * @throws StoreException DAMAGED_ENTRY when that entry is in a gap
     */
    int before(long offset) {
        Long start = startBefore(offset);
        if (epochAt(start) == GAP) throw hiddenBy(start);
        return epochAt(start);
    }

    /** See {@link ReplicaLog#hasEntry}. */
    boolean hasEntry(int epoch, long endOffset) {
        Long start = startBefore(endOffset);
        return epoch >= 0 && epoch == epochAt(epochAt(start) == GAP ? starts.higherKey(start) : start);
    }

    /**
     * The last epoch up to a given one, and where it ends; epoch -1 when all that is left of the log is later.
     *
     * @throws StoreException DAMAGED_ENTRY when it may end in a gap
     */
    EpochEnd endOf(int epoch, long logEnd) {
        long end = latestEndOf(epoch, logEnd);
        return new EpochEnd(before(end), end);
    }

    /** Where the gap begins in which the last epoch up to a given one may end; empty when {@link #endOf} has an answer. */
    OptionalLong gapAtEndOf(int epoch, long logEnd) {
        Long start = startBefore(latestEndOf(epoch, logEnd));
        return epochAt(start) == GAP ? OptionalLong.of(start) : OptionalLong.empty();
    }

    /** Goes back over all that is certain to be later than an epoch. A gap is no earlier than the entry before it. */
    private long latestEndOf(int epoch, long logEnd) {
        long end = logEnd;
        for (Long start = startBefore(end); start != null; start = startBefore(end)) {
            int earliest = epochAt(epochAt(start) == GAP ? starts.lowerKey(start) : start);
            if (earliest <= epoch) break;
            end = start;
        }
        return end;
    }

    private int epochAt(Long start) {
        return start == null ? NONE : starts.get(start);
    }

    private StoreException hiddenBy(long gap) {
        String detail = "the epoch of the corrupt entries from physicalOffset " + gap + " on is not known";
        return files.find(gap).failure(StoreError.DAMAGED_ENTRY, gap, detail);
    }

    // ---- reading the log

    /** Returns where the epoch or the gap begins that has the byte before an offset; null for none. */
    private Long startBefore(long offset) {
        forgetDeleted();
        Segment[] segments = files.all();
        for (int i = segments.length - 1; i >= 0 && !hasEpochBefore(offset); i--) {
            Segment segment = segments[i];
            if (segment.baseOffset() >= knownFrom) continue;
            lookThrough(segment, Math.min(knownFrom, segment.endOffset()));
            knownFrom = segment.baseOffset();
            joinEqualNeighbours();
        }
        return starts.lowerKey(offset);
    }

    private boolean hasEpochBefore(long offset) {
        Long start = starts.lowerKey(offset);
        return start != null && (epochAt(start) != GAP || starts.lowerKey(start) != null);
    }

    /** A gap in a deleted segment could never be mended. */
    private void forgetDeleted() {
        Segment[] segments = files.all();
        if (segments.length == 0) return;
        long logStart = segments[0].baseOffset();
        Map.Entry<Long, Integer> last = starts.lowerEntry(logStart);
        if (last == null) return;
        starts.headMap(logStart).clear();
        starts.putIfAbsent(logStart, last.getValue());
    }

    /** Most segments were written in one epoch: then their first entry says enough. */
    private void lookThrough(Segment segment, long end) {
        int following = epochAt(starts.ceilingKey(end));
        scanner.expectAnyEpoch();
        scanner.forget();
        int epoch = NONE;
        for (long expected = segment.firstEntryOffset(); expected < end; ) {
            long offset = scanner.nextEntry(segment, expected);
            if (offset != expected) {
                epoch = GAP;
                starts.put(files.afterEntry(expected), GAP);
            }
            if (offset < 0 || offset >= end) return;
            expected = offset + EntryFormat.aligned(scanner.sizeBytes());
            if (scanner.type() == EntryFormat.HOLE || scanner.epoch() == epoch) continue;
            epoch = scanner.epoch();
            starts.put(files.afterEntry(offset), epoch);
            if (epoch == following) return;
        }
    }

    /** Reads the gaps again, since entries were mended. */
    void mended() {
        forgetDeleted();
        scanner.expectAnyEpoch();
        scanner.forget();
        for (Long start : List.copyOf(starts.keySet())) if (epochAt(start) == GAP) narrowGap(start);
        joinEqualNeighbours();
    }

    /** Takes the entries that are whole by now from the beginning of a gap. */
    private void narrowGap(long start) {
        long end = starts.higherKey(start); // recovery refuses a log that ends in a gap
        starts.remove(start);
        for (long place = start; place < end; ) {
            Segment segment = files.find(place);
            long offset = Math.max(place, segment.firstEntryOffset());
            if (!scanner.isEntry(segment, offset)) {
                starts.put(place, GAP);
                return;
            }
            if (scanner.type() != EntryFormat.HOLE) starts.put(place, scanner.epoch());
            place = offset + EntryFormat.aligned(scanner.sizeBytes());
        }
    }

    /** Removes each start that repeats the one before it, and each gap inside one epoch. */
    private void joinEqualNeighbours() {
        Long before = null;
        for (Long start : List.copyOf(starts.keySet())) {
            if (epochAt(start) == epochAt(before)) {
                starts.remove(start);
            } else if (epochAt(before) == GAP && epochAt(start) == epochAt(starts.lowerKey(before))) {
                starts.remove(before);
                starts.remove(start);
                before = starts.lowerKey(start);
            } else {
                before = start;
            }
        }
    }
}
