package org.larchmq.peerbench.driver;

import org.jspecify.annotations.NullMarked;

/** How a workload sends and consumes. */
@NullMarked
public enum Style {
    BLOCKING,
    ASYNC,
    /** Asynchronous; consumers recover the first delivery of one in {@link Driver#FAILS_EVERY} messages. */
    FAILING,
    /** Asynchronous, at a fixed rate. */
    PACED,
    /** Paced, with a delivery delay. */
    DELAYED,
    /** Asynchronous; consumers select {@link Driver#SELECTED_TAG}. */
    TAGGED,
    /** Asynchronous, in message groups. */
    ORDERED,
    /** Producers and consumers commit every {@link Driver#BATCH_MESSAGES}. */
    TRANSACTED,
    /** Producers send that many in one call. */
    BATCH,
    /** Blocking transactional (half) messages whose local transaction commits immediately. */
    HALF;

    public boolean isPaced() {
        return this == PACED || this == DELAYED;
    }

    boolean needsCommit() {
        return this == TRANSACTED || this == BATCH;
    }
}
