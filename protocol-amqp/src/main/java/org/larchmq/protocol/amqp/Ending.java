package org.larchmq.protocol.amqp;

import org.jspecify.annotations.NullMarked;

/** Why a link ends. */
@NullMarked
enum Ending {
    /** The client has closed it for good, which deletes a durable subscription. */
    CLOSED,
    /** The client has detached it, or has ended its session or connection. */
    DETACHED,
    /** The client had no chance to settle what it has seen. */
    FAILED
}
