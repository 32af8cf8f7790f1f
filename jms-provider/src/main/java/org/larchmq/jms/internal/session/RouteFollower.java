package org.larchmq.jms.internal.session;

import jakarta.jms.JMSException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;
import org.larchmq.jms.error.ClientError;
import org.larchmq.jms.internal.error.JmsErrors;
import org.larchmq.jms.internal.link.Link;
import org.larchmq.jms.internal.net.SharedTimer;
import org.larchmq.jms.internal.net.Threads;
import org.larchmq.jms.spi.BackOff;
import org.larchmq.routing.Routes;
import org.larchmq.wire.RouteFrames;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a connection's consumers and check listeners attached to the shards that the routes name, and confirms the routes to the
 * brokers. Its thread exists only while there is something to do. Thread-safe.
 */
@NullMarked
final class RouteFollower {
    private static final Logger LOG = LoggerFactory.getLogger(RouteFollower.class);

    private final ConnectionCore connection;
    private final Set<ConsumerAttachments> consumers = ConcurrentHashMap.newKeySet();
    private final AtomicInteger wakeUps = new AtomicInteger();
    private final AtomicBoolean isRetryScheduled = new AtomicBoolean();
    private final BackOff retries = new BackOff(20, 1000, 2);

    RouteFollower(ConnectionCore connection) {
        this.connection = connection;
    }

    void add(ConsumerAttachments consumer) {
        consumers.add(consumer);
    }

    void remove(ConsumerAttachments consumer) {
        consumers.remove(consumer);
    }

    /** Has the attachments compared with the routes soon. Does not block. */
    void wake() {
        ShardConnections shards = connection.shards();
        if (shards.all().size() <= 1 && shards.routes().version() == 0) return;
        if (connection.isClosed() || wakeUps.getAndIncrement() > 0) return;
        boolean isStarted = false;
        try {
            Threads.daemon(this::run, "larchmq-routes").start();
            isStarted = true;
        } finally {
            if (!isStarted) wakeUps.set(0);
        }
    }

    private void run() {
        int handled;
        do {
            handled = wakeUps.get();
            try {
                if (follow(connection.shards().routes())) retries.reset();
                else retryLater();
            } catch (JMSException e) {
                LOG.debug("The connection has ended, so it follows no routes", e);
            } catch (RuntimeException | Error e) { // consumers would silently miss partitions
                connection.giveUp(JmsErrors.failed(
                        ClientError.CONNECTION_LOST,
                        "the connection could not follow a placement change; create a new one",
                        e));
            }
        } while (wakeUps.addAndGet(-handled) > 0);
    }

    private void retryLater() {
        if (!isRetryScheduled.compareAndSet(false, true)) return;
        SharedTimer.runLater((int) TimeUnit.NANOSECONDS.toMillis(retries.nextNanos()), () -> {
            isRetryScheduled.set(false);
            wake();
        });
    }

    /** Returns false if a connected shard must be asked again. One that is down wakes the follower when it is back. */
    private boolean follow(Routes routes) throws JMSException {
        ShardConnections shards = connection.shards();
        if (!connection.halfGroups().names().isEmpty()) {
            for (String shard : routes.shardNames()) shards.dial(shard);
        }
        boolean isComplete = true;
        boolean mayConfirm = true;
        for (ConsumerAttachments consumer : consumers) {
            for (ShardConnection missing : consumer.follow()) {
                isComplete &= missing.link().isDown();
                mayConfirm &= !consumer.wouldMissMessages(missing, routes);
            }
        }
        if (mayConfirm && routes.isSharded()) shards.all().forEach(shard -> confirm(shard.link(), routes));
        return isComplete;
    }

    private static void confirm(Link link, Routes routes) {
        if (!link.isDown())
            link.transport().outbound().appendUrgent(out -> RouteFrames.encodeConfirm(routes.version(), out));
    }
}
