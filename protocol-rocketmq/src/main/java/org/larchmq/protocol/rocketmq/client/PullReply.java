package org.larchmq.protocol.rocketmq.client;

import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The pending response to a {@link Pull}. */
@NullMarked
public interface PullReply extends Reply {
    enum Status {
        FOUND,
        NO_NEW_MESSAGE,
        /** The client continues at once at the next offset. */
        SKIPPED,
        /** A push consumer discards its cache of the queue, and takes the queue again at its next rebalance. */
        OFFSET_MOVED,
        /** The client pauses. Without this it would wait for its timeout on a connection that has closed. */
        UNAVAILABLE
    }

    void pulled(Status status, long nextOffset, long minOffset, long maxOffset, List<ByteBuffer> messages);
}
