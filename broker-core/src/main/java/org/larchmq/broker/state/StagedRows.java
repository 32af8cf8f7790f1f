package org.larchmq.broker.state;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.Objects;
import java.util.RandomAccess;
import org.larchmq.broker.journal.Fingerprint;

/**
 * The decoded piece of {@link StagedMessages}, packed into arrays of numbers so that the garbage collector has no object to copy
 * for each message. Shard thread only.
 *
 * <pre>
 * row:   physicalOffset | destinationId, entryBytes | tagHash, keyHash | priority, flags
 * delay: deliverAtMillis | producerId | sequence
 * </pre>
 */
final class StagedRows extends AbstractList<StagedMessage> implements RandomAccess {
    private static final int ROW_WORDS = 4;
    private static final int DELAY_WORDS = 3;

    private long[] rows = new long[ROW_WORDS];
    private long[] delays; // null until a message is delayed
    private long[] fingerprints; // two words each; null until a message has one
    private long[] timerKeys; // likewise
    private int[] lostBefore; // null until a message follows lost ones
    private int size;

    @Override
    public int size() {
        return size;
    }

    @Override
    public StagedMessage get(int index) {
        int row = Objects.checkIndex(index, size) * ROW_WORDS;
        int delay = index * DELAY_WORDS;
        return new StagedMessage(
                high(rows[row + 1]),
                high(rows[row + 3]),
                (rows[row + 3] & StagedMessage.VOLATILE) != 0,
                (rows[row + 3] & StagedMessage.MAY_EXPIRE) != 0,
                rows[row],
                (int) rows[row + 1],
                high(rows[row + 2]),
                (int) rows[row + 2],
                delays == null ? 0 : delays[delay],
                delays == null ? 0 : delays[delay + 1],
                delays == null ? 0 : delays[delay + 2],
                (rows[row + 3] & StagedMessage.HAS_FINGERPRINT) == 0
                        ? null
                        : new Fingerprint(fingerprints[2 * index], fingerprints[2 * index + 1]),
                StagedMessage.hasTimer((int) rows[row + 3])
                        ? StagedMessage.timer(
                                (int) rows[row + 3], new Fingerprint(timerKeys[2 * index], timerKeys[2 * index + 1]))
                        : null,
                (rows[row + 3] & StagedMessage.FOLLOWS_LOST) == 0 ? 0 : lostBefore[index]);
    }

    @Override
    public boolean add(StagedMessage message) {
        if (size == capacity()) resize(Math.max(16, 4 * size));
        put(size++, message);
        return true;
    }

    @Override
    public StagedMessage set(int index, StagedMessage message) {
        StagedMessage before = get(index);
        put(index, message);
        return before;
    }

    /** Keeps the room for the next piece. */
    @Override
    public void clear() {
        size = 0;
        delays = null;
    }

    /** Returns the smallest physicalOffset of the messages. */
    long oldestOffset() {
        long oldest = Long.MAX_VALUE;
        for (int index = 0; index < size; index++) oldest = Math.min(oldest, rows[index * ROW_WORDS]);
        return oldest;
    }

    private void put(int index, StagedMessage message) {
        int row = index * ROW_WORDS;
        rows[row] = message.physicalOffset();
        rows[row + 1] = pair(message.destinationId(), message.entryBytes());
        rows[row + 2] = pair(message.tagHash(), message.keyHash());
        rows[row + 3] = pair(message.priority(), message.flags());
        if (message.fingerprint() != null) {
            if (fingerprints == null) fingerprints = new long[2 * capacity()];
            fingerprints[2 * index] = message.fingerprint().high();
            fingerprints[2 * index + 1] = message.fingerprint().low();
        }
        if (message.timer() != null) {
            if (timerKeys == null) timerKeys = new long[2 * capacity()];
            timerKeys[2 * index] = message.timer().key().high();
            timerKeys[2 * index + 1] = message.timer().key().low();
        }
        if (message.lostBefore() > 0) {
            if (lostBefore == null) lostBefore = new int[capacity()];
            lostBefore[index] = message.lostBefore();
        }
        if (delays == null && message.deliverAtMillis() == 0) return;
        if (delays == null) delays = new long[capacity() * DELAY_WORDS];
        int delay = index * DELAY_WORDS;
        delays[delay] = message.deliverAtMillis();
        delays[delay + 1] = message.producerId();
        delays[delay + 2] = message.sequence();
    }

    private int capacity() {
        return rows.length / ROW_WORDS;
    }

    private void resize(int messages) {
        rows = Arrays.copyOf(rows, messages * ROW_WORDS);
        if (fingerprints != null) fingerprints = Arrays.copyOf(fingerprints, 2 * messages);
        if (timerKeys != null) timerKeys = Arrays.copyOf(timerKeys, 2 * messages);
        if (lostBefore != null) lostBefore = Arrays.copyOf(lostBefore, messages);
        if (delays != null) delays = Arrays.copyOf(delays, messages * DELAY_WORDS);
    }

    private static long pair(int high, int low) {
        return (long) high << Integer.SIZE | Integer.toUnsignedLong(low);
    }

    private static int high(long pair) {
        return (int) (pair >> Integer.SIZE);
    }
}
