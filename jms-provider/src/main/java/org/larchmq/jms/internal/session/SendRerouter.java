package org.larchmq.jms.internal.session;

import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.jms.destination.LarchDestination;
import org.larchmq.jms.internal.error.JmsErrors;
import org.larchmq.jms.internal.link.SendTarget;
import org.larchmq.jms.internal.net.SharedTimer;
import org.larchmq.jms.internal.send.CompletionQueue;
import org.larchmq.jms.internal.send.OutstandingSend;
import org.larchmq.jms.internal.send.SendTracking;
import org.larchmq.jms.internal.time.Clock;
import org.larchmq.message.ErrorCode;
import org.larchmq.routing.Routes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a session's messages in order across placement changes. An asynchronous send that was routed with an older version
 * blocks its destination and slot until it is confirmed, or refused with STALE_ROUTE and sent to the new owner. A send whose
 * outcome is unknown is never rerouted.
 *
 * <p>Thread-safe. Sending threads do the work; the completion thread does it for a session that has stopped sending.
 */
@NullMarked
final class SendRerouter implements SendTracking {
    private static final Logger LOG = LoggerFactory.getLogger(SendRerouter.class);
    private static final int RETRY_MILLIS = 20;

    private final ShardConnections connections;
    private final SessionShards session;
    private final SendRouter router;
    private final CompletionQueue completions;
    private final Clock clock;
    private final int timeoutMillis;
    private final AtomicLong order = new AtomicLong();
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    /** Taken before the lock of any sender. */
    private final ReentrantLock lock = new ReentrantLock();
    /** Routes with which all outstanding sends are known to agree. */
    private volatile @Nullable Routes settled = Routes.SINGLE;

    private record OrderKey(LarchDestination destination, int slot) {}

    SendRerouter(ConnectionCore connection, SessionShards session, SendRouter router, CompletionQueue completions) {
        this.session = session;
        this.router = router;
        this.completions = completions;
        connections = connection.shards();
        clock = connection.clock();
        timeoutMillis = connection.options().sendTimeoutMillis();
    }

    @Override
    public long nextOrder() {
        return order.incrementAndGet();
    }

    @Override
    public void staleRoute() {
        if (isScheduled.compareAndSet(false, true))
            SharedTimer.runLater(RETRY_MILLIS, () -> completions.doSoon(this::rerouteInBackground));
    }

    private void rerouteInBackground() {
        isScheduled.set(false);
        try {
            reroute();
        } catch (JMSException e) {
            LOG.debug("Rerouting was interrupted", e);
        } finally {
            if (outstanding().stream().anyMatch(OutstandingSend::isStale)) staleRoute();
        }
    }

    boolean isSettled(Routes routes) {
        return routes.equals(settled);
    }

    /** Whether a new message would overtake no earlier one. */
    boolean maySend(SendRouter.Resolved to, int slot) throws JMSException {
        if (isSettled(to.routes)) return true;
        return !reroute().contains(new OrderKey(to.target.destination(), slot))
                && to.routes.equals(connections.routes());
    }

    /** Call after a send. If the routes have changed meanwhile, another thread's check may have missed it. */
    void sentWith(Routes routes) {
        if (routes.equals(connections.routes())) return;
        lock.lock();
        try {
            settled = null;
        } finally {
            lock.unlock();
        }
    }

    /** Whether a placement change may still require a send to be rerouted. */
    boolean hasSendsAtRisk() throws JMSException {
        if (!reroute().isEmpty()) return true;
        Routes routes = connections.routes();
        return outstanding().stream()
                .anyMatch(send -> router.resolve(routes, send.target().destination())
                        .route
                        .rule()
                        .isChanging());
    }

    private List<OutstandingSend> outstanding() {
        List<OutstandingSend> all = new ArrayList<>();
        for (SessionParts parts : session.all()) parts.sender().collectOutstanding(all);
        all.sort(Comparator.comparingLong(OutstandingSend::order));
        return all;
    }

    /** Reroutes what can go now, in the order of the original sends. Returns what remains blocked. */
    private Set<OrderKey> reroute() throws JMSException {
        lock.lock();
        try {
            settled = null;
            failSendsToRemovedShards();
            Routes routes = connections.routes();
            Set<OrderKey> blocked = new HashSet<>();
            for (OutstandingSend send : outstanding()) {
                SendRouter.Resolved to = router.resolve(routes, send.target().destination());
                if (!send.isStale() && to.target.equals(send.target())) continue;
                var key = new OrderKey(to.target.destination(), router.slot(to, send.keySlot()));
                if (send.isStale() && failIfOverdue(send)) continue;
                if (!send.isStale() || blocked.contains(key) || !tryToReroute(send, to, key.slot)) blocked.add(key);
            }
            if (blocked.isEmpty()) settled = routes;
            return blocked;
        } finally {
            lock.unlock();
        }
    }

    /** Returns whether the send is on its way again, or has failed for good. */
    private boolean tryToReroute(OutstandingSend send, SendRouter.Resolved to, int slot) throws JMSException {
        if (to.target.equals(send.target())) return false; // the newer routes have not arrived yet
        String shard = to.route.owner(slot);
        if (shard == null || !connections.isReachable(shard)) return false;
        try {
            send.reroute(session.on(shard).sender(), to.target);
        } catch (JMSException e) {
            if (JmsErrors.is(ErrorCode.STALE_ROUTE, e)) return false;
            send.fail(e);
        }
        return true;
    }

    private boolean failIfOverdue(OutstandingSend send) {
        if (clock.nanoTime() - send.staleSinceNanos() < TimeUnit.MILLISECONDS.toNanos(timeoutMillis)) return false;
        send.fail(JmsErrors.prefixed("gave up after " + timeoutMillis + " ms", moving(send.target())));
        return true;
    }

    private void failSendsToRemovedShards() {
        for (SessionParts parts : session.all()) {
            if (!parts.shard().link().isDown() || !parts.shard().isRemoved()) continue;
            parts.sender()
                    .failUnconfirmed(
                            "shard '" + parts.shard().name() + "' was removed before its confirmation arrived");
        }
    }

    static JMSException moving(SendTarget target) {
        return JmsErrors.refused(
                ErrorCode.STALE_ROUTE,
                "the message was not sent, because the placement of " + target
                        + " is changing; 'larchmq placement show' says what the change is waiting for");
    }
}
