package org.larchmq.broker.shard;

import org.larchmq.broker.state.ShardState;

/** The broker around a shard. Called on the shard's loop. */
public interface Host {
    /** The shard cannot go on: the log failed, or an invariant broke. Told once. */
    void failed(RuntimeException cause);

    /** A replica has opened its store. The state is read-only, and current until the next call. */
    default void opened(ShardState state) {}

    /** A follower has applied entries to the state that {@link #opened} has named. */
    default void applied() {}
}
