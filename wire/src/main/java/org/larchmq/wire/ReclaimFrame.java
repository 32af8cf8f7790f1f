package org.larchmq.wire;

import org.jspecify.annotations.NullMarked;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;

/**
 * Body of RECLAIM: the consumer asks for the next attempt of a delivery that was requeued, under the same delivery sequence. The
 * client still has the message, and puts it in front of those that it has prefetched.
 *
 * <pre>
 * | bytes | field      |
 * |     4 | requestId  |
 * |     4 | consumerId |
 * |     8 | sequence   |
 * </pre>
 *
 * The value of the REPLY is the delivery count if the consumer holds the message again, {@link #NOT_RECLAIMED} or {@link
 * #RETURN_PREFETCH}.
 */
@NullMarked
public record ReclaimFrame(int requestId, int consumerId, long sequence) {
    /**
     * The message is delayed, settled, with another consumer or behind others of its group, or there is no prefetched message that
     * could overtake it.
     */
    public static final long NOT_RECLAIMED = 0;

    /** The message may be ready, but needs a normal delivery. To keep the order, the client returns what it has prefetched. */
    public static final long RETURN_PREFETCH = -1;

    public void encode(ByteWriter out) {
        int mark = FrameType.RECLAIM.begin(out);
        out.putInt(requestId).putInt(consumerId).putLong(sequence);
        FrameType.end(out, mark);
    }

    public static ReclaimFrame decode(ByteReader in) {
        var frame = new ReclaimFrame(in.getInt(), in.getInt(), in.getLong());
        in.end();
        return frame;
    }
}
