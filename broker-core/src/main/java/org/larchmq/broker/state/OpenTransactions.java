package org.larchmq.broker.state;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.store.catalog.CatalogKey;

/**
 * Messages that are staged: those of transactions which are neither committed nor rolled back, and, when one is looked for,
 * those of prepared branches. Shard thread only.
 */
public final class OpenTransactions implements StatePart {
    private static final CatalogKey RECORD = new CatalogKey("transactions", 0);
    private static final int HEAD_RECORD = 2;
    private static final int MESSAGES_PER_RECORD = 4096;

    private final PreparedBranches branches;
    private final Map<Long, List<StagedMessage>> open = new LinkedHashMap<>();
    private int lastIndex;
    /** Whether the last checkpoint has them otherwise: there may be a million, and writing them keeps everybody waiting. */
    private boolean isChanged = true;

    OpenTransactions(PreparedBranches branches) {
        this.branches = branches;
    }

    /** Where a message of an open transaction or prepared branch is. */
    public record StagedPlace(long transactionId, long physicalOffset, int entryBytes) {}

    // ---- changes

    void add(long transactionId, StagedMessage message) {
        isChanged = true;
        open.computeIfAbsent(transactionId, id -> new StagedMessages()).add(message);
    }

    /** The transaction ends, or becomes a prepared branch. @return what was staged for it, perhaps nothing */
    List<StagedMessage> remove(long transactionId) {
        List<StagedMessage> staged = open.remove(transactionId);
        isChanged |= staged != null;
        return staged == null ? new ArrayList<>(0) : staged;
    }

    /** The entry of a message was copied. @return false when its transaction has ended */
    boolean moved(long transactionId, long formerOffset, long newOffset, int newEntryBytes) {
        List<StagedMessage> staged = of(transactionId);
        int index = indexOf(staged, formerOffset);
        if (index < 0) return false;
        staged.set(index, staged.get(index).movedTo(newOffset, newEntryBytes));
        isChanged = true;
        return true;
    }

    /** The broker that could have committed them is gone. */
    void clear() {
        isChanged = true;
        open.clear();
    }

    // ---- looking

    /** What is staged for an open transaction or a prepared branch; empty when there is none of this number. */
    List<StagedMessage> of(long transactionId) {
        PreparedBranch branch = branches.of(transactionId);
        return branch == null ? open.getOrDefault(transactionId, List.of()) : branch.staged();
    }

    /** Without those of prepared branches. */
    Map<Long, List<StagedMessage>> all() {
        return open;
    }

    /** Messages of open transactions and prepared branches before a place in the log, at most so many. */
    public List<StagedPlace> before(long physicalOffset, int limit) {
        List<StagedPlace> found = new ArrayList<>();
        open.forEach((id, staged) -> addBefore(physicalOffset, limit, id, staged, found));
        for (PreparedBranch branch : branches.all()) {
            addBefore(physicalOffset, limit, branch.transactionId(), branch.staged(), found);
        }
        return found;
    }

    private static void addBefore(
            long physicalOffset, int limit, long id, List<StagedMessage> staged, List<StagedPlace> found) {
        for (int i = 0; i < staged.size() && found.size() < limit; i++) {
            StagedMessage message = staged.get(i);
            if (message.physicalOffset() >= physicalOffset) continue;
            found.add(new StagedPlace(id, message.physicalOffset(), message.entryBytes()));
        }
    }

    /** Whether its transaction is neither committed nor rolled back. */
    public boolean contains(StagedPlace place) {
        return indexOf(of(place.transactionId), place.physicalOffset) >= 0;
    }

    /** They are asked for in turn, so the search begins where the last one ended. */
    private int indexOf(List<StagedMessage> staged, long physicalOffset) {
        for (int i = 0; i < staged.size(); i++) {
            int index = (int) ((lastIndex + (long) i) % staged.size());
            if (staged.get(index).physicalOffset() != physicalOffset) continue;
            lastIndex = index;
            return index;
        }
        return -1;
    }

    /** Whether an open transaction or a prepared branch has messages for a destination. */
    public boolean haveMessagesFor(int destinationId) {
        for (List<StagedMessage> staged : open.values()) if (isFor(destinationId, staged)) return true;
        for (PreparedBranch branch : branches.all()) if (isFor(destinationId, branch.staged())) return true;
        return false;
    }

    private static boolean isFor(int destinationId, List<StagedMessage> staged) {
        return staged.stream().anyMatch(message -> message.destinationId() == destinationId);
    }

    /** Number of destinations and priorities that the messages of an open transaction go to. */
    public int destinationsOf(long transactionId) {
        Set<Long> seen = new HashSet<>();
        for (StagedMessage message : open.getOrDefault(transactionId, List.of())) {
            seen.add(Queues.idOf(message.destinationId(), message.priority()));
        }
        return seen.size();
    }

    // ---- records

    @Override
    public long oldestNeeded(long forOthers) {
        long oldest = forOthers;
        for (List<StagedMessage> staged : open.values()) {
            for (StagedMessage message : staged) oldest = Math.min(oldest, message.physicalOffset());
        }
        return oldest;
    }

    @Override
    public Set<String> sections() {
        return Set.of(RECORD.section());
    }

    @Override
    public void checkpoint(CheckpointCodec.Changed into) {
        if (!isChanged) return;
        isChanged = false;
        int messages = open.values().stream().mapToInt(List::size).sum();
        ByteWriter out = new ByteWriter(64 + messages * (StagedMessage.FEWEST_BYTES + 1));
        write(out, () -> {}, () -> {});
        into.puts().put(RECORD, out.toByteArray());
    }

    @Override
    public void restore(Map<CatalogKey, byte[]> records) {
        ByteReader in = new ByteReader(ByteBuffer.wrap(records.get(RECORD)));
        while (in.remaining() > 0) read(in);
    }

    @Override
    public void writeHead(SnapshotWriter head) {
        write(head.buffer(), () -> head.begin(HEAD_RECORD), head::end);
    }

    @Override
    public boolean readHead(int type, ByteReader in) {
        if (type != HEAD_RECORD) return false;
        read(in);
        return true;
    }

    /**
     * Writes pieces of some thousand messages; those of one transaction may take several:
     *
     * <pre>
     * piece: id 8, messages 4, per message: destinationId 4, priority 1, volatile 1, physicalOffset 8, entryBytes 4,
     *        tagHash 4, deliverAt 8 (0 with the commit), with a deliverAt also: producerId 8, sequence 8
     * </pre>
     */
    void write(ByteWriter out, Runnable beforePiece, Runnable afterPiece) {
        open.forEach((id, staged) -> {
            for (int from = 0; from < staged.size(); from += MESSAGES_PER_RECORD) {
                beforePiece.run();
                out.putLong(id);
                StagedMessage.writeAll(staged.subList(from, Math.min(staged.size(), from + MESSAGES_PER_RECORD)), out);
                afterPiece.run();
            }
        });
    }

    /** Reads one piece. */
    void read(ByteReader in) {
        isChanged = true;
        long transactionId = in.getLong();
        StagedMessage.readAll(in, open.computeIfAbsent(transactionId, id -> new StagedMessages()));
    }
}
