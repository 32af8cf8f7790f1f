package org.larchmq.broker.commit;

import org.larchmq.broker.journal.Journal;
import org.larchmq.broker.loop.ShardLoop;
import org.larchmq.broker.settings.HeapLimit;
import org.larchmq.broker.state.ShardState;
import org.larchmq.store.io.Clock;
import org.larchmq.store.log.CommitLog;

/**
 * What the rooms above are built on, made once for a shard. Each of their classes takes from it what it uses.
 *
 * @param state read-only for all but the journal
 * @param cycle commits what is appended, and has answers wait for it
 */
public record Foundation(
        ShardState state,
        Journal journal,
        CommitLog log,
        CommitCycle cycle,
        ShardLoop loop,
        Clock clock,
        HeapLimit heap) {
    public Foundation(
            ShardState state, Journal journal, CommitLog log, CommitCycle cycle, ShardLoop loop, Clock clock) {
        this(state, journal, log, cycle, loop, clock, HeapLimit.NONE);
    }
}
