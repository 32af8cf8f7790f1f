package org.larchmq.broker.find;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.state.Destination;

/**
 * Where the state has a message. Valid during one turn of the event loop.
 *
 * @param queueOffset -1 for a delayed or undecided message
 * @param entry null for a message in memory
 */
@NullMarked
record Location(
        Kind kind,
        Destination destination,
        int priority,
        long queueOffset,
        @Nullable Candidate entry) {
    enum Kind {
        QUEUED,
        DELAYED,
        UNDECIDED
    }
}
