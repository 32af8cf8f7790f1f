package org.larchmq.broker.backlog;

import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.commit.CommitCycle;
import org.larchmq.broker.delivery.SubscriptionSweep;
import org.larchmq.store.io.StoreException;

/**
 * Runs the {@link SubscriptionSweep}s of topics that have new messages. The delay lets active consumers skip unselected
 * messages first, and batches the log entries of the others. Shard thread only.
 */
@NullMarked
final class SweepScheduler {
    private static final int DELAY_MILLIS = 1_000;

    private final CommitCycle cycle;
    private final Set<SubscriptionSweep> requested = new LinkedHashSet<>();
    private final Set<SubscriptionSweep> running = new LinkedHashSet<>();

    SweepScheduler(CommitCycle cycle) {
        this.cycle = cycle;
    }

    void request(SubscriptionSweep sweep) {
        if (requested.isEmpty()) cycle.runLater(DELAY_MILLIS, this::startRequested);
        requested.add(sweep);
    }

    private void startRequested() {
        boolean wasIdle = running.isEmpty();
        running.addAll(requested);
        requested.clear();
        if (wasIdle) step();
    }

    private void step() {
        var step = new SubscriptionSweep.Step();
        while (!running.isEmpty() && !step.isOver()) {
            SubscriptionSweep sweep = running.iterator().next();
            running.remove(sweep);
            try {
                if (!sweep.advance(step)) running.add(sweep);
            } catch (StoreException e) {
                if (!e.error().isPassing()) throw e;
                request(sweep);
            }
        }
        cycle.schedule();
        if (!running.isEmpty()) cycle.runLater(1, this::step);
    }
}
