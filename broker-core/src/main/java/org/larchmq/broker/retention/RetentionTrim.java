package org.larchmq.broker.retention;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.journal.RetentionEntry.RetentionTrimmed;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.Retention;
import org.larchmq.broker.state.RetentionIndex;

/**
 * Plans one trim of a destination's oldest retained messages. Whole index blocks are released unread; only messages at the
 * boundary are read. Changes no state.
 */
@NullMarked
final class RetentionTrim {
    private static final long UNREAD = Long.MIN_VALUE;

    private final Retention retention;
    private final RetainedReader reader;
    private final List<Head> heads = new ArrayList<>();
    private long bytes;
    private long messages;
    private long sinceMillis;
    private boolean hasReleased;

    RetentionTrim(Retention retention, RetainedReader reader) {
        this.retention = retention;
        this.reader = reader;
        this.bytes = retention.bytes();
        this.messages = retention.messages();
        for (int priority = 0; priority < Destination.PRIORITIES; priority++) heads.add(new Head(priority));
    }

    /** The messages that remain. */
    long messages() {
        return messages;
    }

    /** Every step makes progress, even if the first messages of the priorities alone exceed its read budget. */
    private boolean mayContinue() {
        return !hasReleased || !reader.isSpent();
    }

    void trimBefore(long cutoffMillis) {
        for (Head head : heads) {
            while (head.exists() && mayContinue()) {
                if (head.block().latestMillis() < cutoffMillis) head.releaseBlock();
                else if (head.timeMillis() < cutoffMillis) head.releaseMessage();
                else break;
            }
        }
    }

    void trimTo(long maxBytes, long maxMessages) {
        while (messages > 0 && (bytes > maxBytes || messages > maxMessages) && mayContinue()) {
            Head head = oldest(each -> each.block().latestMillis());
            boolean isBlockExcess =
                    bytes - head.blockBytes() >= maxBytes || messages - head.blockMessages() >= maxMessages;
            if (isBlockExcess) head.releaseBlock();
            else oldest(Head::timeMillis).releaseMessage();
        }
    }

    /** The time of the remaining message that ages out first; 0 if none remains. */
    long oldestMillis() {
        return messages == 0 ? 0 : oldest(Head::timeMillis).timeMillis();
    }

    private Head oldest(ToLongFunction<Head> time) {
        return heads.stream()
                .filter(Head::exists)
                .min(Comparator.comparingLong(time))
                .orElseThrow();
    }

    /** Limits the range to the present: a released message may have a delivery time that has not come. */
    RetentionTrimmed entry(boolean truncated, long nowMillis) {
        List<Long> offsets = heads.stream().map(head -> head.queueOffset).toList();
        boolean staysTruncated = retention.isTruncated() && sinceMillis < retention.sinceMillis();
        return new RetentionTrimmed(
                retention.destination().id(),
                Math.min(sinceMillis, nowMillis + 1),
                truncated || staysTruncated,
                offsets);
    }

    /** The first remaining message of a priority. */
    private final class Head {
        private final int priority;
        private long queueOffset;
        private long timeMillis = UNREAD;
        private long releasedBlockBytes;

        Head(int priority) {
            this.priority = priority;
            this.queueOffset = retention.next(priority, 0);
        }

        boolean exists() {
            return queueOffset < retention.endOffset(priority);
        }

        RetentionIndex.Block block() {
            return retention.blockOf(priority, queueOffset);
        }

        long blockBytes() {
            return block().bytes() - releasedBlockBytes;
        }

        long blockMessages() {
            return retention.messages(priority, queueOffset, block().endOffset());
        }

        long timeMillis() {
            if (timeMillis == UNREAD) timeMillis = reader.timeMillis(retention, priority, queueOffset);
            return timeMillis;
        }

        void releaseBlock() {
            release(block().endOffset(), blockBytes(), block().latestMillis());
        }

        void releaseMessage() {
            release(queueOffset + 1, retention.bytes(priority, queueOffset), timeMillis());
        }

        private void release(long endOffset, long releasedBytes, long latestMillis) {
            messages -= retention.messages(priority, queueOffset, endOffset);
            bytes -= releasedBytes;
            hasReleased = true;
            sinceMillis = Math.max(sinceMillis, latestMillis + 1);
            long next = retention.next(priority, endOffset);
            releasedBlockBytes = next < block().endOffset() ? releasedBlockBytes + releasedBytes : 0;
            queueOffset = next;
            timeMillis = UNREAD;
        }
    }
}
