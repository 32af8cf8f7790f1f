package org.larchmq.broker.retention;

import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.find.Finder;
import org.larchmq.broker.session.SeekRequest;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.Retention;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;

/** Turns a seek position into a queueOffset per priority, in steps between which messages may arrive and be trimmed. */
@NullMarked
final class SeekSearch {
    private static final int NONE = -1;

    private final Retention retention;
    private final SeekRequest.Position position;
    private final long[] queueOffsets = new long[Destination.PRIORITIES];
    private int priority;
    private long fromMillis = Long.MIN_VALUE;

    /** The priority in which the message with the wanted id was found. */
    private int messagePriority = NONE;

    SeekSearch(Retention retention, SeekRequest.Position position) {
        this.retention = retention;
        this.position = position;
        if (position instanceof SeekRequest.AtTime time) fromMillis = time.millis();
    }

    /** Valid after {@link #advance} has returned true. */
    List<Long> queueOffsets() {
        return Arrays.stream(queueOffsets).boxed().toList();
    }

    /**
     * Searches on, and returns whether all offsets are known.
     *
     * @throws ProtocolException ILLEGAL_STATE if the position is outside the retained range
     */
    boolean advance(RetainedReader reader, long nowMillis) {
        Optional<String> id = position.messageId();
        if (id.isPresent()) {

            if (messagePriority == NONE || !retention.retains(messagePriority, queueOffsets[messagePriority])) {
                throw outOfRange("message " + id.get(), nowMillis);
            }
            if (fromMillis == Long.MIN_VALUE)
                fromMillis = reader.timeMillis(retention, messagePriority, queueOffsets[messagePriority]);
        } else if (position instanceof SeekRequest.AtTime && (isTooEarly(reader) || fromMillis > nowMillis)) {
            throw outOfRange(Instant.ofEpochMilli(fromMillis).toString(), nowMillis);
        }
        for (; priority < Destination.PRIORITIES; priority++) {
            if (priority != messagePriority && !findTime(reader)) return false;
        }
        return true;
    }

    /** Where messages expire out of order, older ones outlive the start of the range, and a seek may still reach them. */
    private boolean isTooEarly(RetainedReader reader) {
        return fromMillis < retention.sinceMillis() && !(retention.isTruncated() && oldestMillis(reader) <= fromMillis);
    }

    /** The earliest time among the first messages of the priorities; {@link Long#MAX_VALUE} if nothing is retained. */
    private long oldestMillis(RetainedReader reader) {
        long oldest = Long.MAX_VALUE;
        for (int each = 0; each < Destination.PRIORITIES; each++) {
            long first = retention.next(each, 0);
            if (first < retention.endOffset(each)) oldest = Math.min(oldest, reader.timeMillis(retention, each, first));
        }
        return oldest;
    }

    /** Whether the replay starts before the retained range, so that it lacks messages from after its first one. */
    boolean hasGaps(RetainedReader reader) {
        return retention.isTruncated() && Math.max(fromMillis, oldestMillis(reader)) < retention.sinceMillis();
    }

    /** Sets where the message of an {@link SeekRequest.AtMessage} is. Call before {@link #advance}. */
    void messageIsAt(Finder.Retained found) {
        messagePriority = found.priority();
        queueOffsets[messagePriority] = found.queueOffset();
    }

    /** Returns whether the offset of the current priority is known. */
    private boolean findTime(RetainedReader reader) {
        while (!reader.isSpent()) {
            long offset = retention.nextInRange(priority, queueOffsets[priority], fromMillis, Long.MAX_VALUE);
            queueOffsets[priority] = offset;
            if (offset == retention.endOffset(priority)
                    || reader.timeMillis(retention, priority, offset) >= fromMillis) {
                return true;
            }
            queueOffsets[priority]++;
        }
        return false;
    }

    private ProtocolException outOfRange(String what, long nowMillis) {
        return new ProtocolException(
                ErrorCode.ILLEGAL_STATE,
                what + " is outside the retained range of " + retention.destination() + ", which is "
                        + Instant.ofEpochMilli(retention.sinceMillis()) + " to " + Instant.ofEpochMilli(nowMillis)
                        + "; seek to a position in that range, or to the beginning");
    }
}
