package org.larchmq.wire;

import org.larchmq.message.MessageLayout;

/**
 * Body of DELIVER: messages for one consumer.
 *
 * <pre>
 * | bytes | field         | meaning                                                          |
 * |     4 | consumerId    |                                                                  |
 * |     8 | firstSequence | delivery sequence of the first message: 1, 2, 3 … per consumer   |
 * |     4 | count         | messages that follow, at least 1                                 |
 * |       | per message   |                                                                  |
 * |     1 |   flags       | {@link #REDELIVERED}, {@link #TRAIL}, {@link #DETAILS}, {@link #REPORT_SEEN}, {@link #EXCLUSIVE} |
 * |     2 |   deliveryCount | JMSXDeliveryCount: 1 for the first attempt, at most 65535      |
 * |     4 |   size        | bytes of the message                                             |
 * |  size |   message     | {@link MessageLayout}                                            |
 * |       |   trail       | with TRAIL: {@link org.larchmq.message.Trail}, how it came to its queue |
 * |    16 |   details     | with DETAILS: {@link org.larchmq.message.DeliveryDetails}        |
 * </pre>
 */
public final class DeliverFrame {
    /** The message may have been delivered before (JMSRedelivered). */
    public static final int REDELIVERED = 1;

    /** The message was given up, moved or re-driven; its trail follows it. */
    public static final int TRAIL = 2;

    /** The consumer has asked for details; they follow the message and its trail. */
    public static final int DETAILS = 4;

    /** Since version 6: the message is traced, so the client sends SEEN when the application gets it. */
    public static final int REPORT_SEEN = 8;
    /** Since version 6: all of a consumer's messages with this flag are one message group, whatever their JMSXGroupID is. */
    public static final int EXCLUSIVE = 16;

    /** The size of the body before its first message. */
    public static final int HEADER_BYTES = 16;

    /** The size of what precedes each message. */
    public static final int PER_MESSAGE_BYTES = 7;

    private DeliverFrame() {}
}
