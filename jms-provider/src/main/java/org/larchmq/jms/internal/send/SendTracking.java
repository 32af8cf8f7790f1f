package org.larchmq.jms.internal.send;

import org.jspecify.annotations.NullMarked;

/** The session that sends, as seen by its sender for one shard. */
@NullMarked
public interface SendTracking {
    /** Numbers the session's sends across shards. */
    long nextOrder();

    /** Reports that an asynchronous send was refused with STALE_ROUTE. Called by the reading thread; must not block. */
    void staleRoute();
}
