package org.larchmq.broker.schedule;

import org.larchmq.broker.commit.CommitCycle;
import org.larchmq.broker.commit.Foundation;
import org.larchmq.broker.delivery.Dispatcher;
import org.larchmq.broker.loop.ShardLoop;

/** Wakes the delivery when messages have waited out their redelivery delay. Shard thread only. */
public final class RedeliveryTimer {
    /** A timer that an earlier one has replaced cannot be cancelled, and takes memory until it ends. */
    private static final long LONGEST_WAIT_MILLIS = 60_000;

    private final Dispatcher dispatcher;
    private final CommitCycle cycle;
    private final ShardLoop loop;
    private long endsAtMillis = Long.MAX_VALUE;

    public RedeliveryTimer(Foundation shard, Dispatcher dispatcher) {
        this.dispatcher = dispatcher;
        this.cycle = shard.cycle();
        this.loop = shard.loop();
        dispatcher.onDelayed(() -> loop.execute(() -> {
            start();
            cycle.schedule();
        }));
    }

    private void start() {
        if (cycle.isDown()) return;
        long next = dispatcher.releaseDelayed();
        if (next >= endsAtMillis) return;
        long now = dispatcher.monotonicMillis();
        long due = Math.min(next, now + LONGEST_WAIT_MILLIS);
        endsAtMillis = due;
        loop.executeLater(
                () -> {
                    if (due != endsAtMillis) return; // an earlier one has taken its place, and has started it again
                    endsAtMillis = Long.MAX_VALUE;
                    if (cycle.isDown()) return;
                    start();
                    cycle.schedule();
                },
                Math.max(1, due - now));
    }
}
