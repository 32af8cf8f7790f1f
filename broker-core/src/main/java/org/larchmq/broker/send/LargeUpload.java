package org.larchmq.broker.send;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.BooleanSupplier;
import org.larchmq.broker.journal.Journal;
import org.larchmq.broker.journal.LargeBody;
import org.larchmq.broker.journal.MessageEntry.LargePart;
import org.larchmq.broker.session.BrokerSession;
import org.larchmq.broker.state.LogPins;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.MessageRef;
import org.larchmq.message.ProtocolException;
import org.larchmq.store.io.StoreException;
import org.larchmq.store.log.CommitLog;

/**
 * The body of a large message on its way in: each part goes to the log as it comes, unconfirmed, and only where it is is
 * remembered. What comes to no end is left behind in the log and goes with its segment. Shard thread only.
 */
public final class LargeUpload implements LogPins.Transfer {
    private final CommitLog log;
    private final BooleanSupplier hasRoom;
    private final Journal journal;
    private final LogPins pins;
    private final String sender;
    private long[] physicalOffset = new long[4];
    private int[] entryBytes = new int[4];
    private int parts;
    private int bytes;
    private boolean lastWasShort;
    private boolean refused;
    private final long begunNanos;
    private long touchedNanos;

    LargeUpload(CommitLog log, Journal journal, LogPins pins, long nowNanos) {
        this(log, log::acceptsMessages, journal, pins, "an import, undo or move", nowNanos);
    }

    LargeUpload(CommitLog log, BooleanSupplier hasRoom, Journal journal, LogPins pins, String sender, long nowNanos) {
        this.sender = sender;
        this.hasRoom = hasRoom;
        this.begunNanos = nowNanos;
        this.log = log;
        this.journal = journal;
        this.pins = pins;
    }

    /**
     * Takes the next part.
     *
     * @throws ProtocolException when it does not follow the one before, or the body gets larger than allowed
     */
    void add(int bodyAt, ByteBuffer buffer, int at, int size, int maxBodyBytes) {
        if (bodyAt != bytes || size < 1 || lastWasShort) {
            throw ProtocolException.malformed("a part of " + size + " bytes at " + bodyAt + " of a body of which "
                    + bytes + " bytes were received");
        }
        if (size > maxBodyBytes - bytes) {
            throw new ProtocolException(
                    ErrorCode.MESSAGE_TOO_LARGE,
                    "a message is larger than " + maxBodyBytes + " bytes (limits.maxMessage)");
        }
        bytes += size;
        lastWasShort = size < BrokerSession.SMALLEST_PART_BYTES;
        int most = journal.maxPartBytes(); // with small segments a part takes several entries
        for (int from = 0; from < size && !refused; from += most) {
            refused = !store(buffer, at + from, Math.min(most, size - from));
        }
    }

    private boolean store(ByteBuffer buffer, int at, int size) {
        if (!hasRoom.getAsBoolean()) return false;
        try {
            long offset = journal.append(new LargePart(buffer, at, size));
            if (parts == 0) pins.pin(offset, this);
            if (parts == physicalOffset.length) {
                physicalOffset = Arrays.copyOf(physicalOffset, parts * 2);
                entryBytes = Arrays.copyOf(entryBytes, parts * 2);
            }
            physicalOffset[parts] = offset;
            entryBytes[parts++] = log.lastEntrySizeBytes();
            return true;
        } catch (StoreException e) {
            if (!e.error().isPassing()) throw e;
            return false;
        }
    }

    @Override
    public String description() {
        return "large message arriving from " + sender;
    }

    /** Size of what has come. */
    @Override
    public int bytes() {
        return bytes;
    }

    /** Whether the disk had no room for all of it. */
    boolean isRefused() {
        return refused;
    }

    /** The message as it is stored: its head, and where the parts of its body are. From 0 to the limit. */
    ByteBuffer message(MessageRef head) {
        int headBytes = head.size();
        int listBytes = LargeBody.listBytes(parts);
        ByteBuffer message = ByteBuffer.allocate(headBytes + listBytes);
        message.put(0, head.buffer(), head.at(), headBytes);
        message.put(MessageLayout.FLAGS, (byte) (message.get(MessageLayout.FLAGS) | MessageLayout.FLAG_LARGE));
        message.putInt(MessageLayout.BODY_SIZE, listBytes);
        message.position(headBytes);
        LargeBody.begin(message, bytes, parts);
        for (int i = 0; i < parts; i++) LargeBody.addPart(message, physicalOffset[i], entryBytes[i]);
        return message.position(0);
    }

    /** What has come of it is forgotten, because the log cannot be kept for it any longer: it is refused at its end. */
    public void giveUp() {
        refused = true;
        close();
    }

    /** Whether the log is kept for it. */
    public boolean holdsLog() {
        return parts > 0;
    }

    public long begunNanos() {
        return begunNanos;
    }

    public long touchedNanos() {
        return touchedNanos;
    }

    void touched(long nowNanos) {
        touchedNanos = nowNanos;
    }

    /** The log need not be kept for it any more: its message is stored, or never will be. */
    void close() {
        pins.unpin(this);
        parts = 0;
    }
}
