package org.larchmq.protocol.rocketmq.remoting;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.routing.GroupTopicNames;

/**
 * A position in the form of a delivered message's commit log offset, which a consumer quotes when it sends the message back.
 * <pre>
 * | bits    | meaning                                                                      |
 * | 62      | set; the tokens of individually acknowledged deliveries are below 2^62       |
 * | 61      | the position is in the group's retry topic, which the client does not name   |
 * | 49 - 60 | queue id                                                                     |
 * | 0 - 48  | offset                                                                       |
 * </pre>
 *
 * <p>The client names the topic from the message object, which a listener that relays the message may have changed. The offset's upper
 * bits are therefore XORed with a hash of the topic, so that under another topic it names no message.
 */
@NullMarked
public record PackedPosition(boolean isRetry, int queue, long offset) {
    private static final long MARKER = 1L << 62, RETRY = 1L << 61;
    private static final int OFFSET_BITS = 49;
    private static final int HASH_BITS = 20;
    private static final int MAX_QUEUE = 4095;
    private static final long MAX_OFFSET = (1L << OFFSET_BITS) - 1;

    public PackedPosition {
        if (queue < 0 || queue > MAX_QUEUE || offset < 0 || offset > MAX_OFFSET)
            throw new IllegalArgumentException("queue " + queue + " or offset " + offset + " is out of range");
    }

    /** Returns the commit log offset of the message at a position. */
    public static long pack(String topic, int queue, long offset) {
        var plain = new PackedPosition(GroupTopicNames.isRetry(topic), queue, offset);
        return plain.pack() ^ plain.mask(topic);
    }

    /** The offset in a topic. {@link #offset} is that only in a position that release 0.5 or an earlier one has packed. */
    public long offsetIn(String topic) {
        return offset ^ mask(topic);
    }

    private long mask(String topic) {
        return isRetry ? 0 : (long) Math.floorMod(topic.hashCode(), 1 << HASH_BITS) << (OFFSET_BITS - HASH_BITS);
    }

    private long pack() {
        return MARKER | (isRetry ? RETRY : 0) | (long) queue << OFFSET_BITS | offset;
    }

    /** Returns null if the number is not a position. */
    public static @Nullable PackedPosition unpack(long packed) {
        if (packed < MARKER) return null;
        return new PackedPosition(
                (packed & RETRY) != 0, (int) (packed >>> OFFSET_BITS) & MAX_QUEUE, packed & MAX_OFFSET);
    }
}
