package org.larchmq.server.bridge;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Runs the routes, each on its own thread. Thread-safe. */
@NullMarked
public final class Bridge implements AutoCloseable {
    private static final long STOP_NANOS = TimeUnit.SECONDS.toNanos(15);

    private final Options options;
    private final CountDownLatch stop = new CountDownLatch(1);
    private final List<RouteRunner> runners = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();

    /**
     * What applies to all routes.
     *
     * @param name starts the client IDs
     * @param untilIdle how long all routes must be without messages for the bridge to finish; null for never
     * @param batchSize the most messages in a transaction
     * @param forwards whether LarchMQ's forwarding rules apply to inbound messages
     */
    public record Options(String name, @Nullable Duration untilIdle, int batchSize, boolean forwards) {
        /** Has no direction, so that two bridges cannot form a loop either. */
        String clientId(BridgeConfig.Route route) {
            return name
                    + (route.address().isTopic() ? "-topic-" : "-queue-")
                    + route.address().name();
        }
    }

    /** Prepares the routes without connecting. */
    public Bridge(List<BridgeConfig.Route> routes, Brokers brokers, Options options) {
        this.options = options;
        Repeats repeats = new Repeats();
        RemoteNames names = new RemoteNames(routes);
        for (BridgeConfig.Route route : routes) {
            RouteRunner runner = new RouteRunner(route, brokers, options, repeats, names, stop);
            Thread thread = new Thread(runner, "larchmq-bridge-" + runners.size());
            thread.setContextClassLoader(brokers.loader());
            thread.setDaemon(true);
            runners.add(runner);
            threads.add(thread);
        }
    }

    public void start() {
        threads.forEach(Thread::start);
    }

    String name() {
        return options.name();
    }

    public List<RouteStatus> status() {
        return runners.stream().map(RouteRunner::status).toList();
    }

    /**
     * Whether the process should end. A route that has stopped at a message keeps a permanent bridge alive: a supervisor would
     * restart it until the source dead-letters the message.
     */
    public boolean isFinished() {
        return runners.stream()
                .allMatch(runner -> runner.status().state() == RouteStatus.State.STOPPED
                        ? options.untilIdle() != null || !runner.hasStarted()
                        : runner.isIdle());
    }

    /** Describes the durable subscriptions that go on collecting messages when the bridge has ended. */
    public List<String> subscriptions() {
        return runners.stream()
                .filter(RouteRunner::hasStarted)
                .map(runner -> runner.status().route())
                .filter(route -> route.address().isTopic())
                .map(route -> "'" + Endpoint.SUBSCRIPTION + "' of the client ID " + options.clientId(route)
                        + (route.isInbound() ? " on the other broker" : " on LarchMQ"))
                .toList();
    }

    /** Lets each route finish its batch. A route that is blocked in a client is left behind, which is as safe as a crash. */
    @Override
    public void close() {
        stop.countDown();
        long deadline = System.nanoTime() + STOP_NANOS;
        try {
            for (Thread thread : threads) TimeUnit.NANOSECONDS.timedJoin(thread, deadline - System.nanoTime());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
