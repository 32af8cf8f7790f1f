package org.larchmq.broker.state;

import static java.util.Objects.requireNonNull;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.journal.DeduplicationEntry;
import org.larchmq.broker.journal.DeduplicationEntry.WindowCopied;
import org.larchmq.broker.journal.DeduplicationEntry.WindowTrimmed;
import org.larchmq.broker.journal.Fingerprint;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.store.catalog.CatalogKey;

/**
 * The recent deduplication ids of each destination. Like {@link Outcomes}, they are too many for a segment head, so
 * blocks of them pin the log and are relocated.
 * <pre>
 * window (catalog and head): destinationId 4, first 8, next 8
 * block (catalog):           destinationId 4, loggedFrom 8, number of its first id 8, fingerprints 16 each
 * </pre>
 */
@NullMarked
public final class DeduplicationWindows implements StatePart {
    private static final String WINDOWS = "dedup-window";
    private static final String BLOCKS = "dedup-block";
    private static final int HEAD_RECORD = 27;
    private static final int TRIM_DIVISOR = 16;
    public static final int ID_BYTES = Fingerprint.BYTES;
    public static final int BLOCK_IDS = 256;

    /** In place of a destination's id: the window with the names of dormant topics. It has a bound of its own. */
    public static final int DORMANT_TOPICS = RetiredIds.WINDOW - 1;

    private final Directory directory;
    private final OpenTransactions transactions;
    private final BooleanSupplier keepsLog;
    private final IdHash hash = new IdHash();
    private final Map<Integer, FingerprintRing> windows = new HashMap<>();

    /** The offset from which the log names all ids of a block, in ascending order. */
    private final Map<Block, Long> loggedFrom = new LinkedHashMap<>();

    private final Set<Integer> changedWindows = new HashSet<>();
    private final Set<Block> changedBlocks = new HashSet<>();
    private long size;

    private record Block(int destinationId, long index) {
        CatalogKey key() {
            return new CatalogKey(BLOCKS, ((long) destinationId << Integer.SIZE) | (index & 0xFFFFFFFFL));
        }

        long from(FingerprintRing window) {
            return Math.max(window.first(), index * BLOCK_IDS);
        }

        long to(FingerprintRing window) {
            return Math.min(window.next(), (index + 1) * BLOCK_IDS);
        }
    }

    DeduplicationWindows(Directory directory, OpenTransactions transactions, BooleanSupplier keepsLog) {
        this.directory = directory;
        this.transactions = transactions;
        this.keepsLog = keepsLog;
    }

    public boolean contains(int destinationId, Fingerprint id) {
        FingerprintRing window = windows.get(destinationId);
        return window != null && window.contains(id);
    }

    /** Returns -1 if the window lacks the id. */
    public long numberOf(int destinationId, Fingerprint id) {
        FingerprintRing window = windows.get(destinationId);
        return window == null ? -1 : window.numberOf(id);
    }

    /** The number of ids in all windows but that of the {@link #DORMANT_TOPICS}. */
    public long size() {
        return size - sizeOf(DORMANT_TOPICS);
    }

    public int sizeOf(int destinationId) {
        FingerprintRing window = windows.get(destinationId);
        return window == null ? 0 : window.size();
    }

    /** The number that a window's next id gets. */
    public long nextNumber(int destinationId) {
        FingerprintRing window = windows.get(destinationId);
        return window == null ? 0 : window.next();
    }

    public int windowCount() {
        return windows.size();
    }

    private List<Integer> windowsOfIds() {
        return windows.keySet().stream().filter(id -> id != DORMANT_TOPICS).toList();
    }

    /** How many ids remain when their bound is reached. A sixteenth goes at once, because {@link #fairShare} visits every window. */
    public static long sizeAfterTrim(long bound) {
        return bound - bound / TRIM_DIVISOR;
    }

    /** A bound at which a trim leaves at least as many ids as there are now. */
    public long boundThatKeepsAll() {
        long ids = size() + windowsOfIds().size(); // the fair share of each window is rounded down
        return ids + ids / (TRIM_DIVISOR - 1);
    }

    /** The largest size to which all windows can be capped so that they hold at most {@code total} ids. */
    public int fairShare(long total) {
        int[] sizes = windowsOfIds().stream().mapToInt(this::sizeOf).sorted().toArray();
        long left = total;
        for (int i = 0; i < sizes.length; i++) {
            long share = left / (sizes.length - i);
            if (sizes[i] > share) return (int) share;
            left -= sizes[i];
        }
        return Integer.MAX_VALUE;
    }

    /**
     * Some ids of a window.
     *
     * @param next the number at which the following slice starts; 0 if there is none
     */
    public record Slice(byte[] fingerprints, long next) {}

    /** Returns the ids in the bytes of a {@link Slice}, without the lost ones. */
    public static List<Fingerprint> decode(byte[] fingerprints) {
        List<Fingerprint> ids = new ArrayList<>();
        for (ByteReader in = new ByteReader(ByteBuffer.wrap(fingerprints)); in.remaining() > 0; )
            ids.add(Fingerprint.decode(in));
        ids.removeIf(new Fingerprint(0, 0)::equals);
        return ids;
    }

    /** Returns each of the ids that a window lacks, once. */
    public List<Fingerprint> missing(int destinationId, List<Fingerprint> ids) {
        return ids.stream()
                .distinct()
                .filter(id -> !contains(destinationId, id))
                .toList();
    }

    /** Copies ids from a number on, oldest first. Those that the window has lost are zeros. */
    public Slice slice(int destinationId, long from, int maxIds) {
        FingerprintRing window = windows.get(destinationId);
        if (window == null || from >= window.next()) return new Slice(new byte[0], 0);
        long start = Math.max(from, window.first());
        long end = Math.min(window.next(), start + maxIds);
        return new Slice(window.copy(start, end).array(), end < window.next() ? end : 0);
    }

    /** The entry that adds a block of ids to a window which has their numbers but lacks them; null if it does not. */
    public @Nullable WindowCopied fillingOf(int destinationId, long from, byte[] fingerprints) {
        FingerprintRing window = windows.get(destinationId);
        Block block = new Block(destinationId, from / BLOCK_IDS);
        if (window == null || loggedFrom.containsKey(block) || block.from(window) >= block.to(window)) return null;
        return new WindowCopied(destinationId, window.first(), window.next(), from, ByteBuffer.wrap(fingerprints));
    }

    // ---- changes

    void add(long physicalOffset, int destinationId, Fingerprint id) {
        if (directory.find(destinationId) == null
                && destinationId != RetiredIds.WINDOW
                && destinationId != DORMANT_TOPICS) return;
        FingerprintRing window = windows.get(destinationId);
        if (window == null) window = replace(destinationId, 0, 0);
        Block block = new Block(destinationId, window.next() / BLOCK_IDS);
        window.add(id);
        size++;
        loggedFrom.putIfAbsent(block, physicalOffset);
        if (changedBlocks.add(block)) changedWindows.add(destinationId);
    }

    void apply(long physicalOffset, DeduplicationEntry entry) {
        switch (entry) {
            case WindowTrimmed trimmed -> {
                if (trimmed.destinationId() != WindowTrimmed.ALL) trim(trimmed.destinationId(), trimmed.keep());
                else for (int destinationId : windowsOfIds()) trim(destinationId, trimmed.keep());
            }
            case DeduplicationEntry.IdsRetired retired ->
                retired.ids().forEach(id -> add(physicalOffset, RetiredIds.WINDOW, id));
            case DeduplicationEntry.IdErased erased -> erase(erased.destinationId(), erased.number());
            case WindowCopied copy -> relocate(physicalOffset, copy);
            case DeduplicationEntry.DuplicatesDropped dropped -> {
                for (long offset : dropped.physicalOffsets()) transactions.drop(dropped.transactionId(), offset);
            }
        }
    }

    private void erase(int destinationId, long number) {
        Block block = new Block(destinationId, number / BLOCK_IDS);
        if (!loggedFrom.containsKey(block)) return; // a later copy brings the block, without this id
        windowOf(block).erase(number);
        changedBlocks.add(block);
    }

    void remove(int destinationId) {
        trim(destinationId, 0);
    }

    private void trim(int destinationId, int keep) {
        FingerprintRing window = windows.get(destinationId);
        if (window == null || window.size() <= keep) return;
        long firstBlock = window.first() / BLOCK_IDS;
        size -= window.size() - keep;
        window.keepNewest(keep);
        for (long index = firstBlock; index <= window.first() / BLOCK_IDS; index++) {
            Block block = new Block(destinationId, index);
            if (block.from(window) >= block.to(window) && loggedFrom.remove(block) != null) changedBlocks.add(block);
        }
        if (keep == 0) windows.remove(destinationId);
        changedWindows.add(destinationId);
    }

    private void relocate(long physicalOffset, WindowCopied copy) {
        FingerprintRing window = windows.get(copy.destinationId());
        // the numbering differs only if a repair has discarded entries
        if (window == null || window.first() != copy.first() || window.next() != copy.next())
            window = replace(copy.destinationId(), copy.first(), copy.next());
        window.fill(copy.from(), copy.fingerprints().duplicate());
        Block block = new Block(copy.destinationId(), copy.from() / BLOCK_IDS);
        loggedFrom.remove(block);
        loggedFrom.put(block, physicalOffset);
        changedBlocks.add(block);
        changedWindows.add(copy.destinationId());
    }

    private FingerprintRing replace(int destinationId, long first, long next) {
        remove(destinationId);
        FingerprintRing window = new FingerprintRing(hash, first, next);
        windows.put(destinationId, window);
        size += window.size();
        changedWindows.add(destinationId);
        return window;
    }

    // ---- relocation

    @Override
    public long oldestNeeded(long forOthers) {
        if (loggedFrom.isEmpty() || !keepsLog.getAsBoolean()) return forOthers;
        return Math.min(forOthers, loggedFrom.values().iterator().next());
    }

    /** The bytes to copy before the log can be deleted up to an offset. */
    public long keptBytesBefore(long physicalOffset) {
        if (!keepsLog.getAsBoolean()) return 0;
        long bytes = 0;
        for (Map.Entry<Block, Long> each : loggedFrom.entrySet()) {
            if (each.getValue() >= physicalOffset) break;
            Block block = each.getKey();
            FingerprintRing window = windowOf(block);
            bytes += WindowCopied.OVERHEAD_BYTES + (block.to(window) - block.from(window)) * Fingerprint.BYTES;
        }
        return bytes;
    }

    /** The entry that relocates a block logged before an offset; null if there is none. */
    public @Nullable WindowCopied copyOfOneBefore(long physicalOffset) {
        if (loggedFrom.isEmpty()) return null;
        Map.Entry<Block, Long> oldest = loggedFrom.entrySet().iterator().next();
        return oldest.getValue() < physicalOffset ? copyOf(oldest.getKey()) : null;
    }

    private WindowCopied copyOf(Block block) {
        FingerprintRing window = windowOf(block);
        long from = block.from(window);
        return new WindowCopied(
                block.destinationId, window.first(), window.next(), from, window.copy(from, block.to(window)));
    }

    private FingerprintRing windowOf(Block block) {
        return requireNonNull(windows.get(block.destinationId));
    }

    // ---- records

    @Override
    public Set<String> sections() {
        return Set.of(WINDOWS, BLOCKS);
    }

    @Override
    public void checkpoint(CheckpointCodec.Changed into) {
        for (int destinationId : changedWindows) {
            CatalogKey key = new CatalogKey(WINDOWS, destinationId);
            FingerprintRing window = windows.get(destinationId);
            if (window == null) into.deletes().add(key);
            else
                into.puts()
                        .put(
                                key,
                                writeWindow(destinationId, window, new ByteWriter(32))
                                        .toByteArray());
        }
        for (Block block : changedBlocks) {
            Long offset = loggedFrom.get(block);
            if (offset == null) into.deletes().add(block.key());
            else into.puts().put(block.key(), blockRecord(copyOf(block), offset));
        }
        changedWindows.clear();
        changedBlocks.clear();
    }

    private static byte[] blockRecord(WindowCopied copy, long loggedFrom) {
        return new ByteWriter(32 + copy.fingerprints().remaining())
                .putInt(copy.destinationId())
                .putLong(loggedFrom)
                .putLong(copy.from())
                .putBytes(copy.fingerprints().array())
                .toByteArray();
    }

    @Override
    public void restore(Map<CatalogKey, byte[]> records) {
        List<ByteBuffer> blocks = new ArrayList<>();
        records.forEach((key, bytes) -> {
            if (key.section().equals(WINDOWS)) readWindow(new ByteReader(ByteBuffer.wrap(bytes)));
            else blocks.add(ByteBuffer.wrap(bytes));
        });
        blocks.sort(Comparator.comparingLong(in -> in.getLong(Integer.BYTES)));
        for (ByteBuffer in : blocks) {
            int destinationId = in.getInt();
            long offset = in.getLong();
            long from = in.getLong();
            Block block = new Block(destinationId, from / BLOCK_IDS);
            windowOf(block).fill(from, in);
            loggedFrom.put(block, offset);
        }
        changedWindows.clear();
    }

    @Override
    public void writeHead(SnapshotWriter head) {
        windows.forEach((destinationId, window) -> {
            writeWindow(destinationId, window, head.begin(HEAD_RECORD));
            head.end();
        });
    }

    @Override
    public boolean readHead(int type, ByteReader in) {
        if (type != HEAD_RECORD) return false;
        readWindow(in);
        return true;
    }

    private static ByteWriter writeWindow(int destinationId, FingerprintRing window, ByteWriter out) {
        return out.putInt(destinationId).putLong(window.first()).putLong(window.next());
    }

    private void readWindow(ByteReader in) {
        replace(in.getInt(), in.getLong(), in.getLong());
    }
}
