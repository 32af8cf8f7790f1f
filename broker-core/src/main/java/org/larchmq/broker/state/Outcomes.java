package org.larchmq.broker.state;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.larchmq.broker.journal.OutcomeEntry;
import org.larchmq.broker.journal.OutcomeEntry.Memory;
import org.larchmq.broker.journal.OutcomeEntry.OutcomesCopied;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.store.catalog.CatalogKey;

/**
 * What became of the last half messages and delayed ones. That is too much for the head of each segment, and a backup or
 * a new replica gets nothing but the log. So these memories pin the log as a pending message does, and are relocated like one.
 * Shard thread only.
 *
 * <pre>
 * catalog: the blocks of each memory, and one record with the places of all: see {@link RememberedIds}
 * head:    per memory the number of its next id 8; no record while all are 0
 * </pre>
 */
public final class Outcomes implements StatePart {
    private static final CatalogKey PLACES = new CatalogKey("outcomes", 0);
    private static final int HEAD_RECORD = 8;

    final RememberedIds cameDue = new RememberedIds(Memory.CAME_DUE, "delay-due", 0);
    final RememberedIds cancelled = new RememberedIds(Memory.CANCELLED, "delay-cancelled", 0);
    /** With each id: the owner, the outcome and who decided, and the time. */
    final RememberedIds decided = new RememberedIds(Memory.DECIDED, "half-decided", 3);

    /** In the order of {@link Memory}. */
    private final List<RememberedIds> memories = List.of(cameDue, cancelled, decided);

    private final BooleanSupplier keepsLog;
    private byte[] checkpointedPlaces;

    /** @param keepsLog whether they pin the log at present */
    Outcomes(BooleanSupplier keepsLog) {
        this.keepsLog = keepsLog;
    }

    void apply(long physicalOffset, OutcomeEntry entry) {
        if (!(entry instanceof OutcomesCopied copy)) throw ShardState.noRule(entry);
        memories.get(copy.memory().ordinal()).apply(physicalOffset, copy);
    }

    // ---- in the log

    @Override
    public long oldestNeeded(long forOthers) {
        if (!keepsLog.getAsBoolean()) return forOthers;
        long oldest = forOthers;
        for (RememberedIds ids : memories) oldest = Math.min(oldest, ids.loggedFrom());
        return oldest;
    }

    /** Bytes that have to be copied before the log may be deleted up to a place. */
    public long keptBytesBefore(long physicalOffset) {
        if (!keepsLog.getAsBoolean()) return 0;
        long bytes = 0;
        for (RememberedIds ids : memories) bytes += ids.bytesBefore(physicalOffset);
        return bytes;
    }

    /** The entry that copies a block of ids which the log has named before a place; null when there is none. */
    public OutcomesCopied copyOfOneBefore(long physicalOffset) {
        for (RememberedIds ids : memories) {
            OutcomesCopied copy = ids.copyOfOneBefore(physicalOffset);
            if (copy != null) return copy;
        }
        return null;
    }

    // ---- records

    private boolean isEmpty() {
        return cameDue.next() == 0 && cancelled.next() == 0 && decided.next() == 0;
    }

    @Override
    public Set<String> sections() {
        return Set.of(PLACES.section(), cameDue.section(), cancelled.section(), decided.section());
    }

    @Override
    public void checkpoint(CheckpointCodec.Changed into) {
        if (isEmpty()) return;
        ByteWriter out = new ByteWriter(256);
        for (RememberedIds ids : memories) {
            ids.checkpoint(into);
            ids.writePlaces(out);
        }
        byte[] places = out.toByteArray();
        if (!Arrays.equals(places, checkpointedPlaces)) into.puts().put(PLACES, places);
        checkpointedPlaces = places;
    }

    @Override
    public void restore(Map<CatalogKey, byte[]> records) {
        checkpointedPlaces = records.get(PLACES);
        ByteReader places = new ByteReader(ByteBuffer.wrap(checkpointedPlaces));
        for (RememberedIds ids : memories) {
            records.forEach((key, block) -> {
                if (key.section().equals(ids.section())) ids.restore(block);
            });
            ids.readPlaces(places);
        }
        places.end();
    }

    @Override
    public void writeHead(SnapshotWriter head) {
        if (isEmpty()) return;
        ByteWriter out = head.begin(HEAD_RECORD);
        for (RememberedIds ids : memories) out.putLong(ids.next());
        head.end();
    }

    @Override
    public boolean readHead(int type, ByteReader in) {
        if (type != HEAD_RECORD) return false;
        for (RememberedIds ids : memories) {
            long next = in.getLong();
            // after a repair, entries may come before the first head, and their ids are to stay
            if (ids.next() == 0) ids.goOnAt(next);
        }
        return true;
    }
}
