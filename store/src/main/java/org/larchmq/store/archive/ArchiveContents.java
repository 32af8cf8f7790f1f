package org.larchmq.store.archive;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.store.io.Disk;
import org.larchmq.store.io.ReadPace;
import org.larchmq.store.log.EntryId;
import org.larchmq.store.log.LogRange;
import org.larchmq.store.log.RangeScan;

/**
 * What an archive can restore. A point counts only if an unbroken sequence of files leads from its first entry to it. The points are
 * not kept in memory, so the time to restore must be known when the archive is read.
 */
@NullMarked
public final class ArchiveContents {
    private static final int ATTEMPTS = 5;

    private final Disk disk;
    private final long wantedMillis;
    private final List<Range> ranges = new ArrayList<>();
    private final Map<CommonPoint, RestorePlan> commonPoints = new LinkedHashMap<>();
    private final List<ByteBuffer> notes = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();
    private final Map<UsersCopy, Boolean> intactUsers = new HashMap<>();

    /** The sequence numbers of the present unbroken run of files, by the log offset at which each begins. */
    private final NavigableMap<Long, Long> run = new TreeMap<>();

    /** The full copies that lack the last entry of the previous point of the same store. */
    private final Set<Long> rewoundChains = new HashSet<>();

    private @Nullable ChainState atLastPoint;
    private @Nullable FileIndex previous;
    private long unreadableThrough;
    private boolean isRangeOpen;

    /**
     * A period in which every time can be restored. Ranges overlap if the broker's clock was set back.
     *
     * @param latest restores the end of the range
     * @param wanted restores the wanted time, if that is in the range
     */
    public record Range(long fromMillis, RestorePlan latest, Optional<RestorePlan> wanted) {
        public long toMillis() {
            return latest.millis();
        }
    }

    private ArchiveContents(Disk disk, long wantedMillis) {
        this.disk = disk;
        this.wantedMillis = wantedMillis;
    }

    public static boolean isArchive(Disk disk) {
        return !FileName.list(disk).isEmpty();
    }

    /** Reads the indexes of the files, and at most one chunk of each new full copy. The archive may be followed meanwhile. */
    public static ArchiveContents read(Disk disk, long wantedMillis) {
        return read(disk, wantedMillis, name -> ArchiveFile.readIndex(disk, name));
    }

    /** Like {@link #read}, but also verifies every entry. */
    public static ArchiveContents verify(Disk disk, long wantedMillis, ReadPace pace) {
        Set<FileName> verified = new HashSet<>();
        return read(disk, wantedMillis, name -> {
            if (verified.contains(name)) return ArchiveFile.readIndex(disk, name);
            FileIndex index = ArchiveFile.forEachRange(
                    disk, name, range -> pace.afterRead(range.bytes().remaining()));
            verified.add(name);
            return index;
        });
    }

    private static ArchiveContents read(Disk disk, long wantedMillis, Function<FileName, FileIndex> reader) {
        List<FileName> names = FileName.list(disk);
        for (int attempt = 1; ; attempt++) {
            ArchiveContents contents = new ArchiveContents(disk, wantedMillis);
            for (FileName name : names) contents.add(name, reader);
            contents.reportMissingStart(names);
            if (contents.problems.isEmpty() || attempt == ATTEMPTS) return contents;
            List<FileName> before = names;
            names = FileName.list(disk);
            if (names.equals(before)) return contents; // otherwise files may just have been merged or pruned
        }
    }

    /** In the order in which they were archived. */
    public List<Range> ranges() {
        return Collections.unmodifiableList(ranges);
    }

    /** In the order in which they were archived. */
    public Map<CommonPoint, RestorePlan> commonPoints() {
        return Collections.unmodifiableMap(commonPoints);
    }

    /** The payloads of the entries of {@link ArchiveSettings#noteType}. A new full copy can repeat some. */
    public List<ByteBuffer> notes() {
        return Collections.unmodifiableList(notes);
    }

    /** Names the missing and corrupt files. */
    public List<String> problems() {
        return Collections.unmodifiableList(problems);
    }

    /** Whether the broker's log was seen to lose its end between the points of two consecutive ranges. */
    public boolean isRewound(RestorePlan earlier, RestorePlan later) {
        return earlier.chainId() != later.chainId() && rewoundChains.contains(later.chainId());
    }

    private void add(FileName name, Function<FileName, FileIndex> reader) {
        if (previous != null && name.last() <= previous.name().last()) {
            checkPart(name, previous);
            return;
        }
        FileIndex index;
        try {
            index = reader.apply(name);
            if (isRewound(index)) rewoundChains.add(index.after().chainId());
        } catch (CorruptArchiveException e) {
            problems.add(String.valueOf(e.getMessage()));
            unreadableThrough = Math.max(unreadableThrough, name.last());
            return;
        }
        if (previous != null && !index.continues(previous)) {
            reportBreak(previous.name(), index);
            run.clear();
            isRangeOpen = false;
        }
        previous = index;
        run.put(index.before().endOffset(), name.first());
        for (Point point : index.points()) {
            atLastPoint = index.after();
            Optional<RestorePlan> plan = planFor(index, point);
            plan.ifPresent(exact -> extendRanges(point, exact));
            isRangeOpen = plan.isPresent();
        }
        for (FileIndex.SharedPoint shared : index.sharedPoints())
            planFor(index, shared.point()).ifPresent(plan -> commonPoints.put(shared.common(), plan));
        notes.addAll(index.notes());
    }

    /** A new full copy that begins after the earlier one's end cannot be compared with it. */
    private boolean isRewound(FileIndex index) {
        ChainState earlier = atLastPoint;
        ChainState later = index.after();
        if (earlier == null || earlier.storeId() != later.storeId() || earlier.chainId() == later.chainId())
            return false;
        EntryId last = earlier.lastEntry();
        if (later.endOffset() <= last.physicalOffset()) return !index.points().isEmpty();
        if (index.before().endOffset() > last.physicalOffset()) return false;
        try (ArchiveFile file = ArchiveFile.open(disk, index.name())) {
            LogRange range = file.next(last.physicalOffset());
            return range == null || !RangeScan.contains(range, last);
        }
    }

    /** A copy of an archive may still have the parts of a merged file. Any other file with such a number would be hidden by it. */
    private void checkPart(FileName name, FileIndex merged) {
        if (ArchiveFile.tryReadIndex(disk, name)
                .filter(part -> !merged.contains(part))
                .isPresent())
            problems.add(disk.describe(name.path()) + " belongs to another archive than "
                    + merged.name().path());
    }

    private void reportBreak(FileName before, FileIndex index) {
        long expected = Math.max(Math.max(before.last(), unreadableThrough) + 1, index.archiveId());
        FileName name = index.name();
        if (name.first() > expected)
            problems.add(disk.describe(new FileName(expected, name.first() - 1).path()) + " is missing");
        else if (unreadableThrough <= before.last() && !index.before().isEmpty())
            problems.add(disk.describe(name.path()) + " does not continue " + before.path());
    }

    /** Pruning also deletes the first files, but never one that the last point needs. */
    private void reportMissingStart(List<FileName> names) {
        if (problems.isEmpty()
                && previous != null
                && run.floorKey(previous.after().startOffset()) == null)
            problems.add("the files before " + disk.describe(names.get(0).path()) + " are missing");
    }

    private Optional<RestorePlan> planFor(FileIndex index, Point point) {
        Map.Entry<Long, Long> first = run.floorEntry(point.startOffset());
        if (first == null || !intactUsers.computeIfAbsent(point.users(), this::isIntact)) return Optional.empty();
        return Optional.of(new RestorePlan(disk, index.after(), first.getValue(), point));
    }

    private boolean isIntact(UsersCopy users) {
        try {
            users.read(disk);
            return true;
        } catch (CorruptArchiveException e) {
            problems.add(String.valueOf(e.getMessage()));
            return false;
        }
    }

    private void extendRanges(Point point, RestorePlan exact) {
        Range range = isRangeOpen && !point.clockSteppedBack()
                ? ranges.removeLast()
                : new Range(point.millis(), exact, Optional.empty());
        Optional<RestorePlan> wanted = range.wanted();
        if (wantedMillis == point.millis()) wanted = Optional.of(exact);
        else if (range.toMillis() <= wantedMillis && wantedMillis < point.millis())
            wanted = Optional.of(range.latest().until(wantedMillis, point));
        ranges.add(new Range(range.fromMillis(), exact, wanted));
    }
}
