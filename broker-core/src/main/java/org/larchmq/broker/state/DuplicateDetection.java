package org.larchmq.broker.state;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.larchmq.broker.journal.ShardEntry;
import org.larchmq.broker.journal.TransactionEntry.TransactionsFenced;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.MessageLayout;
import org.larchmq.store.catalog.CatalogKey;

/**
 * What clients that reconnect may ask: whether a message they send again is stored already, and what became of a
 * transaction. What is in the log is remembered by the log; what was kept in memory only ends with the process. Shard
 * thread only.
 */
public final class DuplicateDetection implements StatePart {
    private static final CatalogKey RECORD = new CatalogKey("producers", 0);
    private static final CatalogKey TRANSFERRED = new CatalogKey("producers", 1);
    private static final int HEAD_RECORD = 3;

    private final Producers logged;
    private final int limit;
    private Producers inMemory;
    private ShardEntry.ProducersTransferred
            transferred; // null unless the current epoch is ending in a planned transfer
    private long inheritedSince = Long.MAX_VALUE;
    private final Map<Long, Name> names = new HashMap<>();
    private boolean changed;
    private boolean hasTransferChanged;

    /** A transaction by its producer and that producer's number for it. */
    private record Name(long producerId, long number) {}

    DuplicateDetection(int producers) {
        limit = producers;
        logged = new Producers(producers);
        inMemory = Producers.soft(producers);
    }

    // ---- looking

    /** @param since position in the log since when it may have been stored */
    public Remembered remembers(long producerId, long sequence, long since) {
        Remembered stored = logged.remembers(producerId, sequence, since);
        if (stored == Remembered.STORED) return stored;
        Remembered kept = inMemory.remembers(producerId, sequence, since);
        return kept == Remembered.NOT_STORED ? stored : kept;
    }

    /** As {@link #remembers}, of a message that is never kept in memory: senders of others cannot make it forgotten. */
    public Remembered remembersLogged(long producerId, long sequence, long since) {
        return logged.remembers(producerId, sequence, since);
    }

    /**
     * Whether a message that the producer has sent later is stored. Messages of one producer come in order, so that one that
     * is not stored then was refused.
     */
    public boolean remembersLater(long producerId, long sequence) {
        Producer stored = logged.find(producerId);
        if (stored != null && stored.hasStoredLater(sequence)) return true;
        Producer kept = inMemory.find(producerId);
        return kept != null && kept.hasStoredLater(sequence);
    }

    /** Whether a message of a producer would add to its remembered sequences, rather than begin anew. */
    public boolean knowsLogged(long producerId) {
        Producer producer = logged.find(producerId);
        return producer != null && producer.hasStoredLater(Long.MIN_VALUE);
    }

    /** Whether a transaction is committed; FORGOTTEN also when a later one is. */
    public Remembered remembersTransaction(long producerId, long number, long since) {
        Producer producer = logged.find(producerId);
        if (producer != null && producer.committed() == number) return Remembered.STORED;
        if (producer != null && producer.committed() > number) return Remembered.FORGOTTEN;
        boolean isNew = producer == null || producer.isPerhapsKnownAgain();
        return isNew && logged.forgottenSince(since) ? Remembered.FORGOTTEN : Remembered.NOT_STORED;
    }

    /** Whether a producer's transaction may be committed now: it is later than all that are decided. */
    public boolean mayCommit(long producerId, long number) {
        Producer producer = logged.find(producerId);
        return producer == null || number > producer.committed() && number > producer.fenced();
    }

    /**
     * Returns the entries to append before one that names a producer, so that each user keeps a share of the memory; nearly
     * always none. They fence no transaction, and only make their producers count as heard of.
     */
    public List<TransactionsFenced> renewalsBefore(long producerId) {
        List<Producer> endangered = logged.endangeredBy(producerId);
        if (endangered.isEmpty()) return List.of();
        return endangered.stream()
                .map(producer -> new TransactionsFenced(producer.id, 0))
                .toList();
    }

    // ---- changes

    /** Soft: notes the user of the producer that the last entry has named. */
    public void loggedBy(long producerId, String user) {
        logged.usedBy(producerId, user);
    }

    /** Soft: notes the user of the producer whose tracked message has just been kept in memory. */
    public void keptInMemoryBy(long producerId, String user) {
        inMemory.usedBy(producerId, user);
    }

    void stored(long physicalOffset, long producerId, long sequence) {
        changed = true;
        logged.heard(producerId, physicalOffset).stored(sequence);
    }

    /** Soft: a message is kept in memory only. */
    void keptInMemory(ByteBuffer buffer, int at, long logEnd) {
        inMemory.heard(MessageLayout.producerId(buffer, at), logEnd).stored(MessageLayout.sequence(buffer, at));
    }

    void named(long physicalOffset, long transactionId, long producerId, long number) {
        changed = true;
        logged.heard(producerId, physicalOffset);
        names.put(transactionId, new Name(producerId, number));
    }

    void committed(long transactionId) {
        if (names.isEmpty()) return;
        Name name = names.remove(transactionId);
        if (name == null) return;
        changed = true;
        Producer producer = logged.find(name.producerId);
        if (producer != null) producer.committed(name.number);
    }

    void rolledBack(long transactionId) {
        if (names.remove(transactionId) != null) changed = true;
    }

    void fenced(long physicalOffset, long producerId, long upTo) {
        changed = true;
        logged.heard(producerId, physicalOffset).fenced(upTo);
    }

    /** The entry that tells the next leader which sends were accepted in memory since a log offset. */
    public ShardEntry.ProducersTransferred transfer(long sinceOffset) {
        ByteWriter out = new ByteWriter(256);
        inMemory.encode(out);
        return new ShardEntry.ProducersTransferred(sinceOffset, ByteBuffer.wrap(out.toByteArray()));
    }

    void apply(ShardEntry.ProducersTransferred entry) {
        transferred = entry;
        changed = hasTransferChanged = true;
    }

    /** Soft: at the start of an epoch, adopts what the previous leader has transferred. */
    void inherit(boolean afterCleanStop) {
        inMemory = Producers.soft(limit);
        inheritedSince = Long.MAX_VALUE;
        if (afterCleanStop && transferred != null) {
            inMemory.decode(new ByteReader(transferred.producers()));
            inheritedSince = transferred.sinceOffset();
        }
        hasTransferChanged |= transferred != null;
        transferred = null;
    }

    /** The log offset from which the sends that earlier leaders accepted in memory are known; {@link Long#MAX_VALUE} for none. */
    public long inheritedSince() {
        return inheritedSince;
    }

    void epochStarted() {
        if (names.isEmpty()) return;
        changed = true;
        names.clear();
    }

    // ---- records

    @Override
    public Set<String> sections() {
        return Set.of(RECORD.section());
    }

    @Override
    public void checkpoint(CheckpointCodec.Changed into) {
        if (hasTransferChanged) checkpointTransfer(into);
        if (!changed) return;
        changed = false;
        ByteWriter out = new ByteWriter(1024);
        encode(out);
        into.puts().put(RECORD, out.toByteArray());
    }

    private void checkpointTransfer(CheckpointCodec.Changed into) {
        hasTransferChanged = false;
        if (transferred == null) into.deletes().add(TRANSFERRED);
        else
            into.puts()
                    .put(
                            TRANSFERRED,
                            new ByteWriter(256)
                                    .putLong(transferred.sinceOffset())
                                    .putBytes(transferred.producers().array())
                                    .toByteArray());
    }

    @Override
    public void restore(Map<CatalogKey, byte[]> records) {
        if (records.containsKey(TRANSFERRED))
            transferred =
                    ShardEntry.ProducersTransferred.decode(new ByteReader(ByteBuffer.wrap(records.get(TRANSFERRED))));
        ByteReader in = new ByteReader(ByteBuffer.wrap(records.get(RECORD)));
        decode(in);
        in.end();
    }

    @Override
    public void writeHead(SnapshotWriter head) {
        encode(head.begin(HEAD_RECORD));
        head.end();
    }

    @Override
    public boolean readHead(int type, ByteReader in) {
        if (type != HEAD_RECORD) return false;
        decode(in);
        changed = true; // no checkpoint has them yet
        return true;
    }

    void encode(ByteWriter out) {
        logged.encode(out);
        out.putInt(names.size());
        names.forEach((transactionId, name) ->
                out.putLong(transactionId).putLong(name.producerId).putLong(name.number));
    }

    void decode(ByteReader in) {
        logged.decode(in);
        names.clear();
        int named = in.getCount(24);
        for (int i = 0; i < named; i++) names.put(in.getLong(), new Name(in.getLong(), in.getLong()));
    }
}
