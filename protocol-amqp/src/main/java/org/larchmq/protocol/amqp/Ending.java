package org.larchmq.protocol.amqp;

import org.apache.qpid.protonj2.types.transport.Detach;
import org.jspecify.annotations.NullMarked;

/** Why a link ends. */
@NullMarked
enum Ending {
    /** The client has closed it for good, which deletes a durable subscription. */
    CLOSED,
    /** The client has detached it, or has ended its session or connection. */
    DETACHED,
    /** The client had no chance to settle what it has seen. */
    FAILED;

    /** Client libraries close a link when they meet an error, which is no request to delete its subscription. */
    static Ending of(Detach detach) {
        if (detach.getError() != null) return FAILED;
        return detach.getClosed() ? CLOSED : DETACHED;
    }
}
