package org.larchmq.store.archive;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.store.io.Disk;
import org.larchmq.store.io.ReadPace;
import org.larchmq.store.log.LogCopy;
import org.larchmq.store.log.LogRange;
import org.larchmq.store.log.RangeScan;

/**
 * Restores a log as of one time between two consecutive points. The log begins where it began at the earlier point, because a later
 * start would lack messages that were relocated after that time. It ends before the first entry with a later timestamp.
 */
@NullMarked
public final class RestorePlan {
    private final Disk archive;
    private final ChainState chain;
    private final long firstSequence;
    private final Point earlier;
    private final Point later;
    private final long millis;

    /** Restores a point exactly. The file with the sequence number has the point's first entry. */
    RestorePlan(Disk archive, ChainState chain, long firstSequence, Point point) {
        this(archive, chain, firstSequence, point, point, point.millis());
    }

    private RestorePlan(Disk archive, ChainState chain, long firstSequence, Point earlier, Point later, long millis) {
        this.archive = archive;
        this.chain = chain;
        this.firstSequence = firstSequence;
        this.earlier = earlier;
        this.later = later;
        this.millis = millis;
    }

    /** Extends this plan to a time before the next point. */
    RestorePlan until(long laterMillis, Point next) {
        return new RestorePlan(archive, chain, firstSequence, earlier, next, laterMillis);
    }

    public long storeId() {
        return chain.storeId();
    }

    long chainId() {
        return chain.chainId();
    }

    /** Whether both stem from one full copy. Only then is the later log known to have all entries of the earlier one. */
    public boolean hasFullCopyOf(RestorePlan other) {
        return chainId() == other.chainId();
    }

    public long millis() {
        return millis;
    }

    /** An upper bound of the restored log's length. */
    public long sizeBytes() {
        return later.endOffset() - earlier.startOffset();
    }

    public int dataFormat() {
        return later.dataFormat();
    }

    /** Returns the text of a standalone broker's users file; empty for a cluster. */
    public Optional<String> users() {
        return earlier.users().read(archive);
    }

    /**
     * Verifies the entries, and writes them into an empty directory. The archive may be followed meanwhile.
     *
     * @return where the log ends
     * @throws CorruptArchiveException if a file that is needed is missing or corrupt
     */
    public long writeLog(Disk target, String directory, ReadPace pace) {
        try (LogCopy copy = new LogCopy(target, directory);
                Chunks chunks = new Chunks()) {
            long endOffset = later.endOffset();
            for (long at = earlier.startOffset(); at < endOffset; ) {
                LogRange range;
                try {
                    range = chunks.after(at);
                } catch (CorruptArchiveException e) {
                    if (millis != earlier.millis() || at < earlier.endOffset()) throw e;
                    break; // a point needs no later file; it was read only for entries of the same millisecond
                }
                if (range.to() > earlier.endOffset())
                    endOffset = Math.min(
                            endOffset,
                            RangeScan.firstAfter(range, earlier.endOffset(), millis)
                                    .orElse(endOffset));
                copy.append(range, endOffset);
                pace.afterRead(range.bytes().remaining());
                at = range.to();
            }
            long written = copy.finish();
            if (written == 0)
                throw new CorruptArchiveException(archive.describe(""), "has no complete log at that time");
            return written;
        }
    }

    /** Reads the chain by sequence number, because files may be merged during a restore. */
    private final class Chunks implements AutoCloseable {
        private Deque<FileName> names = new ArrayDeque<>(FileName.list(archive));
        private long sequence = firstSequence;
        private @Nullable ArchiveFile file;

        LogRange after(long offset) {
            while (true) {
                if (file == null) file = openNext(offset);
                LogRange range = file.next(offset);
                if (range != null) return range;
                sequence = file.index().name().last() + 1;
                close();
            }
        }

        private ArchiveFile openNext(long offset) {
            try {
                return openListed(offset);
            } catch (CorruptArchiveException perhapsMerged) {
                names = new ArrayDeque<>(FileName.list(archive));
                return openListed(offset);
            }
        }

        /** Falls back to the parts of a merged file, which a copy of the archive may still have. */
        private ArchiveFile openListed(long offset) {
            var failure = new CorruptArchiveException(
                    archive.describe(new FileName(sequence, sequence).path()), "is missing");
            while (!names.isEmpty() && names.getFirst().first() <= sequence) {
                FileName name = names.removeFirst();
                if (!name.covers(sequence)) continue;
                try {
                    ArchiveFile opened = ArchiveFile.open(archive, name);
                    ChainState before = opened.index().before();
                    if (before.chainId() == chain.chainId() && before.endOffset() <= offset) return opened;
                    opened.close();
                    failure = new CorruptArchiveException(archive.describe(name.path()), "belongs to another archive");
                } catch (CorruptArchiveException e) {
                    failure = e;
                }
            }
            throw failure;
        }

        @Override
        public void close() {
            if (file != null) file.close();
            file = null;
        }
    }
}
