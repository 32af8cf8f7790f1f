package org.larchmq.broker.query;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.larchmq.broker.commit.CommitCycle;
import org.larchmq.broker.commit.Foundation;
import org.larchmq.broker.loop.ShardLoop;
import org.larchmq.broker.state.ShardState;
import org.larchmq.broker.state.SpaceCount;
import org.larchmq.broker.state.SpaceUsage;
import org.larchmq.store.io.Clock;
import org.larchmq.store.io.StoreException;

/**
 * Answers who needs how much of the log. One count serves all who ask meanwhile, and those who ask within a second of it,
 * so that it costs the loop the same however many ask. Shard thread only.
 */
public final class SpaceReport {
    private static final int MOST_HOLDERS = 20;
    private static final int ROWS_PER_STEP = 1024;
    private static final long HOLDS_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ShardState state;
    private final ShardLoop loop;
    private final CommitCycle cycle;
    private final Clock clock;
    private CompletableFuture<SpaceUsage> last;
    private long lastNanos;

    public SpaceReport(Foundation shard) {
        this.state = shard.state();
        this.loop = shard.loop();
        this.cycle = shard.cycle();
        this.clock = shard.clock();
    }

    /** Returns the count that is under way or has just ended, or begins one. */
    public CompletableFuture<SpaceUsage> usage() {
        if (last != null && (!last.isDone() || clock.nanoTime() - lastNanos < HOLDS_NANOS)) return last;
        CompletableFuture<SpaceUsage> counted = new CompletableFuture<>();
        last = counted.whenComplete((usage, failure) -> lastNanos = clock.nanoTime());
        count(counted::complete, counted::completeExceptionally);
        return last;
    }

    /** Counts anew. */
    public void count(Consumer<SpaceUsage> then, Consumer<StoreException> failed) {
        step(new SpaceCount(state, 0, MOST_HOLDERS), then, failed);
    }

    private void step(SpaceCount counting, Consumer<SpaceUsage> then, Consumer<StoreException> failed) {
        loop.execute(() -> {
            if (cycle.isEnding()) return;
            try {
                if (counting.step(ROWS_PER_STEP)) then.accept(counting.result());
                else step(counting, then, failed);
            } catch (StoreException e) {
                failed.accept(e);
            } catch (RuntimeException e) {
                cycle.fail(e);
            }
        });
    }
}
