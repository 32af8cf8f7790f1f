package org.larchmq.protocol.larch;

import java.nio.ByteBuffer;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.MessageRef;
import org.larchmq.message.Trail;
import org.larchmq.wire.DeliverFrame;
import org.larchmq.wire.FrameType;

/**
 * Writes the DELIVER and DELIVER_LARGE frames of one connection. Consecutive deliveries to a consumer share a frame, which stays
 * open at the end of the output until {@link #close}. Shard thread only.
 */
final class DeliverFrames {
    /** A DELIVER frame is closed when it holds this much. */
    private static final int FRAME_BYTES = 128 * 1024;

    private static final int NONE = -1;

    private final FrameBuffer out;
    private int openFrame = NONE;
    private int openConsumer;
    private long openNextSequence;
    private int openCountAt;
    private int openCount;

    DeliverFrames(FrameBuffer out) {
        this.out = out;
    }

    /** Adds a message to the open frame, or to a new one. */
    void add(int consumerId, long sequence, int deliveryCount, MessageRef message, Trail trail) {
        boolean joins = openFrame != NONE
                && openConsumer == consumerId
                && openNextSequence == sequence
                && out.size() - openFrame < FRAME_BYTES;
        if (!joins) open(consumerId, sequence);
        out.putByte(flags(deliveryCount, trail));
        out.putShort(deliveryCount);
        out.putInt(message.size());
        out.put(message.buffer(), message.at(), message.size());
        if (trail != null) out.putEncoded(trail::encode);
        openCount++;
        openNextSequence = sequence + 1;
    }

    /** Writes the head of a large message, whose body of so many bytes follows in parts. */
    void addHead(int consumerId, long sequence, int deliveryCount, MessageRef message, Trail trail, int bodyBytes) {
        close();
        ByteBuffer buffer = message.buffer();
        int at = message.at();
        int headBytes = MessageLayout.bodyAt(buffer, at) - at;
        int mark = out.beginFrame(FrameType.DELIVER_LARGE);
        out.putInt(consumerId);
        out.putLong(sequence);
        out.putInt(1);
        out.putByte(flags(deliveryCount, trail));
        out.putShort(deliveryCount);
        out.putInt(headBytes);
        int head = out.size();
        out.put(buffer, at, headBytes);
        out.patchByte(head + MessageLayout.FLAGS, buffer.get(at + MessageLayout.FLAGS) & ~MessageLayout.FLAG_LARGE);
        out.patchInt(head + MessageLayout.BODY_SIZE, bodyBytes);
        if (trail != null) out.putEncoded(trail::encode);
        out.endFrame(mark);
    }

    private static int flags(int deliveryCount, Trail trail) {
        return (deliveryCount > 1 ? DeliverFrame.REDELIVERED : 0) | (trail != null ? DeliverFrame.TRAIL : 0);
    }

    private void open(int consumerId, long sequence) {
        close();
        openFrame = out.beginFrame(FrameType.DELIVER);
        out.putInt(consumerId);
        out.putLong(sequence);
        openCountAt = out.size();
        out.putInt(0);
        openConsumer = consumerId;
        openCount = 0;
    }

    /** Completes the open frame, if there is one. */
    void close() {
        if (openFrame == NONE) return;
        out.patchInt(openCountAt, openCount);
        out.endFrame(openFrame);
        openFrame = NONE;
    }

    /** Forgets the open frame, because the output is thrown away. */
    void abandon() {
        openFrame = NONE;
    }
}
