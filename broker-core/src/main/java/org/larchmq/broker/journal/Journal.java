package org.larchmq.broker.journal;

import java.nio.ByteBuffer;
import java.util.function.LongSupplier;
import org.larchmq.broker.journal.MessageEntry.MessageStored;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.MessageRef;
import org.larchmq.message.ProtocolException;
import org.larchmq.store.io.StoreException;
import org.larchmq.store.log.CommitLog;

/**
 * The only way to change the state of a running shard: appends an entry to the commit log, then applies it. When the log
 * refuses (no space), nothing has changed. When an entry that was appended cannot be applied, the log takes and writes
 * nothing more: the shard ends, and the entry is not in what a restart reads.
 *
 * <p>Shard thread only. Throws what {@link CommitLog#begin} throws.
 */
public final class Journal {
    /** More than what else is in the entries that end a transaction: ids, the branch, its user. */
    private static final int ENDING_BYTES = 8192;

    private final CommitLog log;
    private final LongSupplier clockMillis;
    private final StateMachine state;
    private final ByteWriter scratch = new ByteWriter(1024);
    private Observer observer; // null for none
    private int featureLevel = Integer.MAX_VALUE;
    private ShardEntry.EpochStarted owedEpoch; // null for none: it goes before any other entry

    /** @param clockMillis time that entries are stamped with, ms since 1970 */
    public Journal(CommitLog log, LongSupplier clockMillis, StateMachine state) {
        this.log = log;
        this.clockMillis = clockMillis;
        this.state = state;
    }

    /**
     * Writes an entry and applies it.
     *
     * @return its physicalOffset; its size is the log's last
     * @throws ProtocolException LIMIT_REACHED when the entry is too large for the log; nothing has changed
     */
    public long append(Entry entry) {
        return append(entry, log.maxPayloadBytes(), clockMillis.getAsLong());
    }

    /**
     * As {@link #append(Entry)}, for an entry that carries on what the log has accepted before, such as the copy of a message.
     * It is not refused for its size: store.segmentSize may have been lowered since.
     */
    public long appendAccepted(Entry entry) {
        return append(entry, Integer.MAX_VALUE, clockMillis.getAsLong());
    }

    /** Like {@link #appendAccepted}, for a relocated message, which keeps the timestamp of its first entry. */
    public long appendCopy(Entry entry, long storedAtMillis) {
        return append(entry, Integer.MAX_VALUE, storedAtMillis);
    }

    private long append(Entry entry, int maxPayloadBytes, long timestampMillis) {
        if (owedEpoch != null) writeOwedEpoch();
        long physicalOffset = write(entry, maxPayloadBytes, timestampMillis);
        state.beforeEntry(physicalOffset, timestampMillis);
        apply(physicalOffset, log.lastEntrySizeBytes(), entry);
        return physicalOffset;
    }

    private long write(Entry entry, int maxPayloadBytes, long timestampMillis) {
        scratch.clear();
        if (entry instanceof MessageStored stored) { // most are: called by their class, not by the interface
            stored.encode(scratch);
            MessageRef message = stored.message();
            return write(
                    MessageEntry.MESSAGE_STORED,
                    message.buffer(),
                    message.at(),
                    message.size(),
                    maxPayloadBytes,
                    timestampMillis);
        }
        entry.encode(scratch);
        return write(entry.kind(), entry.bulk(), entry.bulkAt(), entry.bulkBytes(), maxPayloadBytes, timestampMillis);
    }

    /** Writes what {@link #scratch} has, then the bulk. */
    private long write(
            EntryKind kind, ByteBuffer bulk, int bulkAt, int bulkBytes, int maxPayloadBytes, long timestampMillis) {
        if (kind.featureLevel() > featureLevel) throw tooNew(kind.featureLevel(), "the request");
        int head = scratch.size();
        long bytes = (long) head + bulkBytes;
        if (bytes > maxPayloadBytes) throw tooLarge(bytes);
        ByteBuffer payload = log.beginOfAnySize(kind.number(), (int) bytes, timestampMillis);
        int at = payload.position();
        payload.put(at, scratch.array(), 0, head);
        if (bulkBytes > 0) payload.put(at + head, bulk, bulkAt, bulkBytes);
        return log.end();
    }

    private void apply(long physicalOffset, int entryBytes, Entry entry) {
        log.applying();
        if (observer != null) observer.beforeApply(entry);
        state.apply(physicalOffset, entryBytes, entry);
        log.applied();
    }

    /**
     * Begins an epoch of the log, with this process as its owner. A log that has no room for the entry keeps no broker from
     * starting: the state knows of the epoch, and its entry is written before any other. When the process ends before that,
     * the next one begins the same epoch, or a later one if a checkpoint knew of it: no entry has its number.
     */
    public void startEpoch(int epoch) {
        log.setEpoch(epoch);
        owedEpoch = new ShardEntry.EpochStarted(epoch);
        apply(log.endOffset(), 0, owedEpoch);
        try {
            writeOwedEpoch();
        } catch (StoreException e) {
            if (!e.error().isPassing()) throw e;
        }
    }

    private void writeOwedEpoch() {
        write(owedEpoch, log.maxPayloadBytes(), clockMillis.getAsLong());
        owedEpoch = null;
    }

    /**
     * Writes part of a snapshot into the head of a segment. It is not applied, since it says what the state is; it may come
     * in the middle of {@link #append}, when the entry begins a new segment.
     */
    public void writeSnapshot(ShardEntry.SnapshotPart part) {
        ByteWriter head = new ByteWriter(16);
        part.encode(head);
        ByteBuffer payload = log.begin(part.kind().number(), head.size() + part.bulkBytes(), clockMillis.getAsLong());
        int at = payload.position();
        payload.put(at, head.array(), 0, head.size());
        payload.put(at + head.size(), part.bulk(), part.bulkAt(), part.bulkBytes());
        log.end();
    }

    /** Refuses from now on the types of entries above a feature level: other replicas may not be able to read them. */
    public void limitTo(int level) {
        featureLevel = level;
    }

    /** The highest {@link FeatureLevel} that may be written; unlimited on a standalone broker. */
    public int featureLevel() {
        return featureLevel;
    }

    /** Whether entries of a {@link FeatureLevel} may be written. Background work checks this and falls back. */
    public boolean supports(int level) {
        return featureLevel >= level;
    }

    /**
     * Rejects a request for a feature that other replicas may not understand. Call it before the request changes anything.
     *
     * @throws ProtocolException LIMIT_REACHED, with the command that raises the level
     */
    public void require(int level, String feature) {
        if (!supports(level)) throw tooNew(level, feature);
    }

    private ProtocolException tooNew(int level, String feature) {
        return new ProtocolException(
                ErrorCode.LIMIT_REACHED,
                feature + " needs feature level " + level + ", and the cluster has " + featureLevel
                        + "; upgrade all brokers, then run 'larchmq cluster upgrade'");
    }

    /** Ends the request that asked for it, and nothing else. */
    private ProtocolException tooLarge(long bytes) {
        return new ProtocolException(
                ErrorCode.LIMIT_REACHED,
                "the request would need a log entry of " + bytes + " bytes, entries have at most "
                        + log.maxPayloadBytes()
                        + "; do it in smaller steps, or raise store.segmentSize (an entry has at"
                        + " most a quarter of a segment, and 32 MiB)");
    }

    /**
     * Whether the entries that end a transaction, or prepare it, can hold what it did. To be asked before the first of them
     * is written.
     *
     * @param destinations how many {@link FirstOffset}s its commit lists, at most
     */
    public boolean fitsOneEntry(int destinations, AckList acknowledged) {
        long bytes = ENDING_BYTES + (long) destinations * FirstOffset.BYTES + acknowledged.encodedBytes();
        return bytes <= log.maxPayloadBytes();
    }

    /** The time with which entries are stamped. */
    public long nowMillis() {
        return clockMillis.getAsLong();
    }

    /** Largest {@link MessageEntry.LargePart}. */
    public int maxPartBytes() {
        return log.maxPayloadBytes();
    }

    /** Sees each appended entry, and the state before it. Must not append. */
    public interface Observer {
        void beforeApply(Entry entry);
    }

    /** @param next null for none */
    public void observe(Observer next) {
        observer = next;
    }
}
