package org.larchmq.routing;

import org.jspecify.annotations.NullMarked;

/** Where a {@link PartitionedSeek} starts the replay. */
@NullMarked
public sealed interface SeekPosition {
    /** The oldest retained message. */
    record Beginning() implements SeekPosition {}

    /** The first message at or after a time, in milliseconds since 1970. */
    record AtTime(long millis) implements SeekPosition {}

    /** The message with a JMSMessageID. */
    record AtMessage(String id) implements SeekPosition {}
}
