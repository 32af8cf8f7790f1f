package org.larchmq.store.log;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.store.io.Disk;
import org.larchmq.store.io.DiskFile;
import org.larchmq.store.io.StoreException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds log entries by the hash of a key. Ranges that have an {@link IndexRun} are looked up, and all others are scanned,
 * so a missing or corrupt index file costs only time. Each call does a bounded amount of work.
 *
 * <p>Confined to one thread, which need not be the log's owner. Segments may be deleted meanwhile.
 */
@NullMarked
public final class LogIndex {
    public static final String DIRECTORY = "index";
    /** Log bytes that one index file covers. A run also ends with its segment. */
    public static final int RUN_BYTES = 16 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(LogIndex.class);
    private static final int MAX_RUN_KEYS = 1 << 19;
    private static final int STEP_BYTES = 4 << 20;
    private static final int STEP_HITS = 32;
    private static final int STEP_RUNS = 128;

    private final Disk disk;
    private final SegmentFiles files;
    private final KeyExtractor extractor;
    private final LogScanner scanner = new LogScanner(EntryChecksum.crc32c());
    private final TreeMap<Long, IndexRun> runs = new TreeMap<>();
    private boolean isLoaded;
    private long buildOffset;
    private @Nullable RunBuilder builder;
    private boolean hasMatched;

    /** Reports the key hashes of an entry. It must bound their number. */
    public interface KeyExtractor {
        void keys(byte type, ByteBuffer payload, IntConsumer hashes);
    }

    LogIndex(Disk disk, SegmentFiles files, KeyExtractor extractor) {
        this.disk = disk;
        this.files = files;
        this.extractor = extractor;
    }

    /**
     * Visits the next entries that have one of the hashes, in log order. Corrupt entries are skipped.
     *
     * @param from 0, or what the previous call returned
     * @param end the end of an entry that is written and committed
     * @return where to continue; at least {@code end} when the search is complete
     */
    public long search(int[] hashes, long from, long end, EntryVisitor visitor) {
        prune();
        long offset = from & -EntryFormat.ALIGNMENT;
        for (int i = 0; i < STEP_RUNS && offset < end; i++) {
            Segment segment = segmentFrom(offset);
            if (segment == null) return end;
            offset = Math.max(offset, segment.firstEntryOffset());
            IndexRun run = runAt(offset);
            List<Long> hits = run == null ? null : lookUp(run, hashes, offset);
            try {
                if (run == null || hits == null)
                    return scan(segment, hashes, offset, Math.min(end, gapEnd(segment, offset)), visitor);
                for (long hit : hits) if (scanner.isEntry(segment, hit)) visit(hit, visitor);
            } catch (StoreException e) {
                if (files.find(offset) != null) throw e;
                return segment.endOffset(); // deleted while it was read
            }
            if (hits.size() == STEP_HITS) return hits.get(STEP_HITS - 1) + EntryFormat.ALIGNMENT;
            offset = run.to();
            if (!hits.isEmpty()) break;
        }
        return offset;
    }

    /** Returns null if the file cannot be used. */
    private @Nullable List<Long> lookUp(IndexRun run, int[] hashes, long from) {
        try (DiskFile file = disk.open(path(run), false)) {
            TreeSet<Long> hits = new TreeSet<>();
            for (int hash : hashes) hits.addAll(run.find(file, hash, from, STEP_HITS));
            return hits.stream().limit(STEP_HITS).toList();
        } catch (StoreException e) {
            LOG.warn("LMQ150 The index file {} is corrupt or unreadable and will be rebuilt", disk.describe(path(run)));
            runs.remove(run.from());
            buildOffset = 0;
            builder = null;
            disk.delete(path(run));
            return null;
        }
    }

    private long scan(Segment segment, int[] hashes, long from, long end, EntryVisitor visitor) {
        IntConsumer matcher = each -> {
            for (int hash : hashes) hasMatched |= each == hash;
        };
        long offset = from;
        for (int hits = 0; offset < Math.min(end, from + STEP_BYTES) && hits < STEP_HITS; ) {
            if (!scanner.isEntry(segment, offset)) {
                offset = nextEntry(segment, offset, end);
                continue;
            }
            hasMatched = false;
            if (scanner.type() > 0) extractor.keys(scanner.type(), scanner.payload(), matcher);
            if (hasMatched) {
                visit(offset, visitor);
                hits++;
            }
            offset += EntryFormat.aligned(scanner.sizeBytes());
        }
        return offset;
    }

    private void visit(long offset, EntryVisitor visitor) {
        if (scanner.type() <= 0) return; // repair has replaced the entry
        visitor.onEntry(
                offset,
                scanner.sizeBytes(),
                scanner.type(),
                scanner.epoch(),
                scanner.timestampMillis(),
                scanner.payload());
    }

    private long nextEntry(Segment segment, long invalidOffset, long end) {
        long next = scanner.nextEntry(segment, invalidOffset + EntryFormat.ALIGNMENT);
        return next < 0 ? end : Math.min(next, end);
    }

    /**
     * Indexes the next part of the log.
     *
     * @param end the end of an entry that is flushed and committed
     * @return whether there is more to do
     * @throws StoreException if a file cannot be read or written; a later call tries again
     */
    public boolean build(long end) {
        prune();
        try {
            if (builder == null || files.find(builder.from) == null) builder = nextGap(end);
            if (builder == null) return false;
            if (!builder.advance()) builder = null;
            return true;
        } catch (StoreException e) {
            builder = null;
            throw e;
        }
    }

    private @Nullable RunBuilder nextGap(long end) {
        for (Segment segment = segmentFrom(buildOffset); segment != null; segment = segmentFrom(buildOffset)) {
            buildOffset = Math.max(buildOffset, segment.firstEntryOffset());
            IndexRun run = runAt(buildOffset);
            if (run == null) {
                long stop = Math.min(buildOffset + RUN_BYTES, gapEnd(segment, buildOffset));
                return stop <= end ? new RunBuilder(segment, buildOffset, stop) : null;
            }
            buildOffset = run.to();
        }
        return null;
    }

    /** Collects the keys of one run. A corrupt range ends the run and stays unindexed, since a replica may repair it. */
    private final class RunBuilder {
        private final Segment segment;
        private final long from;
        private final long stop;
        private long[] keys = new long[1024];
        private int count;
        private long offset;
        private long lastEntry;

        RunBuilder(Segment segment, long from, long stop) {
            this.segment = segment;
            this.from = from;
            this.stop = stop;
            this.offset = from;
        }

        /** Returns false when the run is finished. */
        boolean advance() {
            IntConsumer collector = this::add;
            long pauseAt = offset + STEP_BYTES;
            while (offset < stop && count < MAX_RUN_KEYS && scanner.isEntry(segment, offset)) {
                if (offset >= pauseAt) return true;
                if (scanner.type() > 0) extractor.keys(scanner.type(), scanner.payload(), collector);
                lastEntry = offset;
                offset += EntryFormat.aligned(scanner.sizeBytes());
            }
            if (offset > from) write();
            buildOffset = offset > from ? offset : nextEntry(segment, offset, stop);
            return false;
        }

        private void add(int hash) {
            if (count == keys.length) keys = Arrays.copyOf(keys, 2 * count);
            keys[count++] = IndexRun.key(hash, offset - from);
        }

        private void write() {
            Arrays.sort(keys, 0, count);
            int distinct = 0;
            for (int i = 0; i < count; i++) if (i == 0 || keys[i] != keys[i - 1]) keys[distinct++] = keys[i];
            IndexRun run = new IndexRun(from, offset, lastEntry, checksumOf(segment, lastEntry), distinct);
            if (runs.isEmpty() || !disk.exists(DIRECTORY)) disk.createDirectories(DIRECTORY);
            try (DiskFile file = disk.open(path(run), true)) {
                run.write(file, keys);
            } catch (StoreException e) {
                disk.delete(path(run));
                throw e;
            }
            runs.put(from, run);
        }
    }

    /** Deletes the index files of deleted segments, and forgets log bytes that were read earlier. */
    public void prune() {
        scanner.forget();
        if (!isLoaded) disk.list(DIRECTORY).forEach(this::load);
        isLoaded = true;
        while (!runs.isEmpty() && files.find(runs.firstKey()) == null)
            disk.delete(path(runs.pollFirstEntry().getValue()));
    }

    /** The log may have been truncated, restored or replaced since the file was written. */
    private void load(String name) {
        if (!name.endsWith(".idx")) return;
        String path = DIRECTORY + "/" + name;
        try (DiskFile file = disk.open(path, false)) {
            IndexRun run = IndexRun.read(file);
            Segment segment = files.find(run.lastEntry());
            if (path.equals(path(run))
                    && segment != null
                    && checksumOf(segment, run.lastEntry()) == run.fingerprint()) {
                runs.put(run.from(), run);
                return;
            }
        } catch (StoreException e) {
            LOG.debug("An index file is discarded", e); // expected after a power loss
        }
        disk.delete(path);
    }

    private static int checksumOf(Segment segment, long entry) {
        ByteBuffer crc = ByteBuffer.allocate(Integer.BYTES);
        segment.read(crc, entry + EntryFormat.CRC);
        return crc.getInt(0);
    }

    private @Nullable Segment segmentFrom(long offset) {
        Segment found = files.find(offset);
        if (found != null) return found;
        for (Segment segment : files.all()) if (segment.endOffset() > offset) return segment;
        return null;
    }

    private @Nullable IndexRun runAt(long offset) {
        Map.Entry<Long, IndexRun> floor = runs.floorEntry(offset);
        return floor != null && offset < floor.getValue().to() ? floor.getValue() : null;
    }

    private long gapEnd(Segment segment, long offset) {
        Long nextRun = runs.higherKey(offset);
        return nextRun == null ? segment.endOffset() : Math.min(nextRun, segment.endOffset());
    }

    private static String path(IndexRun run) {
        return DIRECTORY + "/" + IndexRun.fileName(run.from());
    }
}
