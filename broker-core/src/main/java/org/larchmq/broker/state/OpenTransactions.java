package org.larchmq.broker.state;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.larchmq.broker.journal.DestinationFingerprint;
import org.larchmq.broker.journal.MessageEntry;
import org.larchmq.broker.state.StagedMessages.Piece;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.store.catalog.CatalogKey;

/**
 * Messages that are staged: those of transactions which are neither committed nor rolled back, and, when one is looked for,
 * those of prepared branches. Shard thread only.
 */
public final class OpenTransactions implements StatePart {
    private static final String SECTION = "transactions";
    private static final int HEAD_RECORD = 2;

    private final PreparedBranches branches;
    private final Map<Long, StagedMessages> open = new LinkedHashMap<>();
    /** What the last checkpoint has of each transaction, piece by piece. */
    private final Map<Long, List<Recorded>> recorded = new HashMap<>();
    /** Records that the next checkpoint deletes. */
    private final List<CatalogKey> outdated = new ArrayList<>();

    private long nextRecord;
    private int lastIndex;

    private record Recorded(CatalogKey key, Piece piece) {}

    OpenTransactions(PreparedBranches branches) {
        this.branches = branches;
    }

    /** Where a message of an open transaction or prepared branch is. */
    public record StagedPlace(long transactionId, long physicalOffset, int entryBytes) {}

    // ---- changes

    void add(long transactionId, StagedMessage message) {
        open.computeIfAbsent(transactionId, StagedMessages::new).add(message);
    }

    /** @param position what {@link #nextPosition} gave the leader, which tells whether a repair has discarded earlier messages */
    void add(long transactionId, StagedMessage message, long position) {
        long lost = nextPosition(transactionId) - position;
        add(transactionId, lost > 0 ? message.afterLost((int) lost) : message);
    }

    /** The transaction ends, or becomes a prepared branch. @return what was staged for it, perhaps nothing */
    List<StagedMessage> remove(long transactionId) {
        List<StagedMessage> staged = open.remove(transactionId);
        List<Recorded> records = recorded.remove(transactionId);
        if (records != null) records.forEach(record -> outdated.add(record.key()));
        return staged == null ? new ArrayList<>(0) : staged;
    }

    /** The entry of a message was copied. @return false when its transaction has ended */
    boolean moved(long transactionId, long formerOffset, long newOffset, int newEntryBytes) {
        List<StagedMessage> staged = of(transactionId);
        int index = indexOf(staged, formerOffset);
        if (index < 0) return false;
        staged.set(index, staged.get(index).movedTo(newOffset, newEntryBytes));
        if (branches.of(transactionId) != null) branches.markChanged();
        return true;
    }

    /** Excludes a duplicate from its transaction's commit. */
    void drop(long transactionId, long physicalOffset) {
        List<StagedMessage> staged = of(transactionId);
        int index = indexOf(staged, physicalOffset);
        if (index < 0) return;
        staged.set(index, staged.get(index).dropped());
        if (branches.of(transactionId) != null) branches.markChanged();
    }

    /** The broker that could have committed them is gone. */
    void clear() {
        for (long transactionId : List.copyOf(open.keySet())) remove(transactionId);
    }

    // ---- looking

    /** What the entry of a transaction's next message has in place of a queueOffset. */
    public long nextPosition(long transactionId) {
        StagedMessages staged = open.get(transactionId);
        return MessageEntry.FIRST_IN_TRANSACTION - (staged == null ? 0 : staged.size() + staged.lost());
    }

    /** What is staged for an open transaction or a prepared branch; empty when there is none of this number. */
    List<StagedMessage> of(long transactionId) {
        PreparedBranch branch = branches.of(transactionId);
        List<StagedMessage> staged = branch == null ? open.get(transactionId) : branch.staged();
        return staged == null ? List.of() : staged;
    }

    /** A staged message that has a deduplication id. */
    public record StagedId(DestinationFingerprint id, long physicalOffset, int entryBytes) {}

    /** The deduplication ids of an open transaction or prepared branch, in the order of sending. */
    public List<StagedId> idsOf(long transactionId) {
        if (!(of(transactionId) instanceof StagedMessages staged) || !staged.hasFingerprints()) return List.of();
        return staged.stream()
                .filter(message -> message.fingerprint() != null)
                .map(message -> new StagedId(
                        new DestinationFingerprint(message.destinationId(), message.fingerprint()),
                        message.physicalOffset(),
                        message.entryBytes()))
                .toList();
    }

    /** The timer keys that an open transaction or prepared branch sets or cancels. */
    public List<DestinationFingerprint> timersOf(long transactionId) {
        List<StagedMessage> staged = of(transactionId);
        if (staged instanceof StagedMessages encoded && !encoded.hasTimers()) return List.of();
        return staged.stream()
                .filter(message -> message.timer() != null)
                .map(message -> new DestinationFingerprint(
                        message.destinationId(), message.timer().key()))
                .toList();
    }

    /** Without those of prepared branches. */
    Map<Long, StagedMessages> all() {
        return open;
    }

    /** Messages of open transactions and prepared branches before a place in the log, at most so many. */
    public List<StagedPlace> before(long physicalOffset, int limit) {
        List<StagedPlace> found = new ArrayList<>();
        open.forEach((id, staged) -> {
            if (staged.oldestOffset() < physicalOffset) addBefore(physicalOffset, limit, id, staged, found);
        });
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

    /** Whether a prepared branch has the message. */
    public boolean isPrepared(StagedPlace place) {
        return branches.of(place.transactionId) != null && contains(place);
    }

    /** The ids of all open transactions and prepared branches. */
    public List<Long> ids() {
        List<Long> ids = new ArrayList<>(open.keySet());
        branches.all().forEach(branch -> ids.add(branch.transactionId()));
        return ids;
    }

    /** False once the transaction is decided. */
    public boolean hasMessages(long transactionId) {
        return !of(transactionId).isEmpty();
    }

    /** Visits the messages of an open transaction or a prepared branch. */
    public void forEach(long transactionId, UndecidedVisitor visitor) {
        for (StagedMessage message : of(transactionId))
            visitor.message(
                    message.destinationId(),
                    message.physicalOffset(),
                    message.entryBytes(),
                    message.deliverAtMillis() != 0);
    }

    /** Counts, by destination ID, the messages that are scheduled if their transaction or branch commits. Reads all staged messages. */
    Map<Integer, Integer> delayedByDestination() {
        Map<Integer, Integer> counts = new HashMap<>();
        for (long id : ids()) {
            for (StagedMessage message : of(id))
                if (message.deliverAtMillis() != 0) counts.merge(message.destinationId(), 1, Integer::sum);
        }
        return counts;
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
        if (staged instanceof StagedMessages encoded) return encoded.hasMessagesFor(destinationId);
        return staged.stream().anyMatch(message -> message.destinationId() == destinationId);
    }

    /** Number of destinations and priorities that the messages of an open transaction go to. */
    public int destinationsOf(long transactionId) {
        if (!open.containsKey(transactionId)) return 0;
        Set<Long> seen = new HashSet<>();
        for (StagedMessage message : open.get(transactionId)) {
            seen.add(Queues.idOf(message.destinationId(), message.priority()));
        }
        return seen.size();
    }

    // ---- records

    @Override
    public long oldestNeeded(long forOthers) {
        long oldest = forOthers;
        for (StagedMessages staged : open.values()) oldest = Math.min(oldest, staged.oldestOffset());
        return oldest;
    }

    @Override
    public Set<String> sections() {
        return Set.of(SECTION);
    }

    /** Gives each piece a record of its own, numbered in the order in which they are to be read. */
    @Override
    public void checkpoint(CheckpointCodec.Changed into) {
        into.deletes().addAll(outdated);
        outdated.clear();
        open.forEach((id, staged) -> {
            List<Recorded> records = recorded.computeIfAbsent(id, first -> new ArrayList<>(1));
            List<Piece> pieces = staged.pieces();
            for (int i = 0; i < pieces.size(); i++) {
                if (i == records.size()) records.add(new Recorded(new CatalogKey(SECTION, nextRecord++), null));
                if (records.get(i).piece() == pieces.get(i)) continue;
                records.set(i, new Recorded(records.get(i).key(), pieces.get(i)));
                into.puts().put(records.get(i).key(), pieces.get(i).bytes());
            }
        });
    }

    @Override
    public void restore(Map<CatalogKey, byte[]> records) {
        outdated.addAll(records.keySet()); // the next checkpoint numbers the pieces anew
        outdated.sort(Comparator.comparingLong(CatalogKey::id));
        for (CatalogKey key : outdated) {
            ByteReader in = new ByteReader(ByteBuffer.wrap(records.get(key)));
            read(in);
            in.end();
            nextRecord = key.id() + 1;
        }
    }

    @Override
    public void writeHead(SnapshotWriter head) {
        write(head.buffer(), () -> head.begin(HEAD_RECORD), head::end);
    }

    @Override
    public void beforeHead() {
        clear();
    }

    @Override
    public boolean readHead(int type, ByteReader in) {
        if (type != HEAD_RECORD) return false;
        read(in);
        return true;
    }

    /** Writes the pieces of all transactions; {@link StagedMessages} has their layout. */
    void write(ByteWriter out, Runnable beforePiece, Runnable afterPiece) {
        for (StagedMessages staged : open.values()) {
            for (Piece piece : staged.pieces()) {
                beforePiece.run();
                out.putBytes(piece.bytes());
                afterPiece.run();
            }
        }
    }

    /** Reads one piece. */
    void read(ByteReader in) {
        StagedMessage.readAll(in, open.computeIfAbsent(in.getLong(), StagedMessages::new));
    }
}
