package org.larchmq.broker.position;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.commit.Foundation;
import org.larchmq.broker.loop.Alarm;
import org.larchmq.broker.session.Client;
import org.larchmq.broker.state.Destination;

/**
 * The reads that wait. Each runs again when its queue grows or its connection has room, and at intervals, which covers rare events
 * such as a resumed topic or a revoked permission.
 */
@NullMarked
final class WaitingReads {
    private static final long RECHECK_MILLIS = 500;
    private static final long TIMER_SLACK_MILLIS = 10;

    private record Waiter(
            PendingRequest request, PendingRequest.Step step, QueueView view, long offset, long dueNanos) {}

    private final Foundation shard;
    private final Alarm alarm;
    private final Map<Destination, List<Waiter>> byTopic = new LinkedHashMap<>();

    WaitingReads(Foundation shard) {
        this.shard = shard;
        this.alarm = new Alarm(
                shard.loop(),
                shard.clock()::nanoTime,
                TIMER_SLACK_MILLIS,
                () -> shard.cycle().later(this::runDue));
    }

    /** Runs a step when the queue has a message at an offset, and after {@code maxMillis} at the latest. */
    void add(PendingRequest request, QueueView view, long offset, long maxMillis, PendingRequest.Step step) {
        long millis = Math.min(maxMillis, RECHECK_MILLIS);
        long dueNanos = shard.clock().nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        byTopic.computeIfAbsent(view.topic(), topic -> new ArrayList<>())
                .add(new Waiter(request, step, view, offset, dueNanos));
        alarm.ringWithin(millis);
    }

    void published(Destination topic) {
        run(topic, waiter -> waiter.view.max() > waiter.offset);
    }

    void writable(Client client) {
        runAll(waiter -> waiter.request.client() == client && waiter.view.max() > waiter.offset);
    }

    private void runDue() {
        long now = shard.clock().nanoTime();
        runAll(waiter -> waiter.dueNanos - now <= 0);
        byTopic.values().stream()
                .flatMap(List::stream)
                .mapToLong(waiter -> TimeUnit.NANOSECONDS.toMillis(waiter.dueNanos - now))
                .min()
                .ifPresent(millis -> alarm.ringWithin(millis + TIMER_SLACK_MILLIS));
    }

    private void runAll(Predicate<Waiter> condition) {
        for (Destination topic : List.copyOf(byTopic.keySet())) run(topic, condition);
    }

    private void run(Destination topic, Predicate<Waiter> condition) {
        List<Waiter> waiting = byTopic.get(topic);
        if (waiting == null) return;
        List<Waiter> ready = new ArrayList<>();
        waiting.removeIf(waiter -> condition.test(waiter) && ready.add(waiter));
        if (waiting.isEmpty()) byTopic.remove(topic);
        for (Waiter waiter : ready) waiter.request.run(waiter.step);
    }
}
