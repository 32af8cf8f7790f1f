package org.larchmq.broker.state;

import java.nio.ByteBuffer;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;

/**
 * The messages of one transaction, kept in the pieces that checkpoints and segment heads are made of. A million messages may be
 * staged, and all clients would wait while they are encoded at once. One piece at a time is decoded, so walk the list in order.
 * Shard thread only.
 *
 * <pre>
 * piece: transactionId 8, messages 4, per message: destinationId 4, priority 1, flags 1 (1 volatile, 2 may expire),
 *        physicalOffset 8, entryBytes 4, tagHash 4, keyHash 4, deliverAt 8 (0 with the commit), with a deliverAt also:
 *        producerId 8, sequence 8; with flag 4 also: fingerprint 16; with flag 8 (timer) or 16 (cancel) also: that of the key 16;
 *        with flag 32 also: lostBefore 4
 * </pre>
 */
final class StagedMessages extends AbstractList<StagedMessage> implements RandomAccess {
    static final int PIECE_MESSAGES = 4096;

    private final long transactionId;
    private final List<Piece> pieces = new ArrayList<>(1); // null in place of the decoded piece after it has changed
    private StagedRows rows = new StagedRows();
    private int decoded;
    private int size;
    private int lost;
    private boolean hasFingerprints;
    private boolean hasTimers;
    private Set<Integer> destinationIds; // null until it is needed

    /**
     * Up to {@link #PIECE_MESSAGES} messages. A change makes a new piece.
     *
     * @param bytes        read-only: the checkpoint's thread may be writing them
     * @param oldestOffset the smallest physicalOffset of the messages
     */
    record Piece(byte[] bytes, long oldestOffset) {}

    StagedMessages(long transactionId) {
        this.transactionId = transactionId;
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public StagedMessage get(int index) {
        return decode(Objects.checkIndex(index, size) / PIECE_MESSAGES).get(index % PIECE_MESSAGES);
    }

    @Override
    public boolean add(StagedMessage message) {
        int last = size / PIECE_MESSAGES;
        if (last == pieces.size()) {
            leaveFor(last);
            pieces.add(null);
        }
        decode(last).add(message);
        hasFingerprints |= message.fingerprint() != null;
        hasTimers |= message.timer() != null;
        if (destinationIds != null) destinationIds.add(message.destinationId());
        pieces.set(last, null);
        size++;
        lost += message.lostBefore();
        return true;
    }

    @Override
    public StagedMessage set(int index, StagedMessage message) {
        StagedMessage before = get(index);
        if (before.destinationId() != message.destinationId()) destinationIds = null;
        rows.set(index % PIECE_MESSAGES, message);
        pieces.set(decoded, null);
        return before;
    }

    @Override
    public boolean removeIf(Predicate<? super StagedMessage> isRemoved) {
        if (stream().noneMatch(isRemoved)) return false;
        List<StagedMessage> kept = stream().filter(isRemoved.negate()).toList();
        clear();
        kept.forEach(this::add);
        return true;
    }

    @Override
    public void clear() {
        pieces.clear();
        destinationIds = null;
        rows = new StagedRows();
        size = 0;
        lost = 0;
    }

    /** The sweep for unused destinations asks this for each of them, so only the first call reads the messages. */
    boolean hasMessagesFor(int destinationId) {
        if (destinationIds == null)
            destinationIds = stream().map(StagedMessage::destinationId).collect(Collectors.toCollection(HashSet::new));
        return destinationIds.contains(destinationId);
    }

    /** The number of messages before the last one that a repair has discarded. */
    int lost() {
        return lost;
    }

    /** False if no message has a deduplication id. */
    boolean hasFingerprints() {
        return hasFingerprints;
    }

    /** False if no message sets or cancels a timer. */
    boolean hasTimers() {
        return hasTimers;
    }

    /** Returns all pieces in order. A piece that has not changed is the same object as the last time. */
    List<Piece> pieces() {
        encode();
        return List.copyOf(pieces);
    }

    /** Returns the smallest physicalOffset of the messages; {@code Long.MAX_VALUE} without any. */
    long oldestOffset() {
        return pieces().stream().mapToLong(Piece::oldestOffset).min().orElse(Long.MAX_VALUE);
    }

    private StagedRows decode(int piece) {
        if (piece == decoded) return rows;
        leaveFor(piece);
        ByteReader in = new ByteReader(ByteBuffer.wrap(pieces.get(piece).bytes()));
        in.skip(Long.BYTES);
        StagedMessage.readAll(in, rows);
        return rows;
    }

    private void leaveFor(int piece) {
        encode();
        rows.clear();
        decoded = piece;
    }

    private void encode() {
        if (pieces.isEmpty() || pieces.get(decoded) != null) return;
        ByteWriter out = new ByteWriter(Long.BYTES + Integer.BYTES + rows.size() * StagedMessage.FEWEST_BYTES);
        StagedMessage.writeAll(rows, out.putLong(transactionId));
        byte[] bytes = out.size() == out.array().length ? out.array() : out.toByteArray();
        pieces.set(decoded, new Piece(bytes, rows.oldestOffset()));
    }
}
