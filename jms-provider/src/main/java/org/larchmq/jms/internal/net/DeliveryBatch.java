package org.larchmq.jms.internal.net;

import org.larchmq.message.ByteReader;
import org.larchmq.message.DeliveryDetails;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.Trail;
import org.larchmq.wire.DeliverFrame;

/** The messages of one DELIVER frame, taken out one by one. Belongs to one thread at a time. */
public final class DeliveryBatch {
    private final ByteReader in;
    private final int consumerId;
    private long nextSequence;
    private int remaining;
    private final long arrivedNanos;

    /**
     * Checks the whole frame, so that nothing can fail when its messages are taken out.
     *
     * @param body         of a DELIVER frame, in a buffer that nothing else uses
     * @param arrivedNanos when the frame came, in {@link org.larchmq.jms.internal.time.Clock#nanoTime} nanoseconds
     * @throws org.larchmq.message.ProtocolException when it is malformed
     */
    DeliveryBatch(ByteReader body, long arrivedNanos) {
        this.arrivedNanos = arrivedNanos;
        in = body;
        consumerId = in.getInt();
        nextSequence = in.getLong();
        remaining = in.getCount(DeliverFrame.PER_MESSAGE_BYTES + MessageLayout.FIXED_BYTES);
        check();
    }

    private void check() {
        int start = in.position();
        int end = start + in.remaining();
        for (int i = 0; i < remaining; i++) {
            int flags = in.getUnsignedByte();
            in.skip(Short.BYTES);
            int size = in.getSize();
            MessageLayout.check(in.buffer(), in.position(), size);
            in.skip(size);
            if ((flags & DeliverFrame.TRAIL) != 0) Trail.decode(in);
            if ((flags & DeliverFrame.DETAILS) != 0) in.skip(DeliveryDetails.BYTES);
        }
        in.end();
        in.reset(in.buffer(), start, end);
    }

    public int consumerId() {
        return consumerId;
    }

    /** How many messages have not been taken out yet. */
    public int remaining() {
        return remaining;
    }

    /** Delivery sequence of the next message. */
    public long nextSequence() {
        return nextSequence;
    }

    /** Takes the next message out; there must be one. */
    public Delivered next() {
        remaining--;
        return new Delivered(in, nextSequence++, arrivedNanos);
    }
}
