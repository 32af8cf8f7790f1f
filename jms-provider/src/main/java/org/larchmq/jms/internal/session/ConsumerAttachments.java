package org.larchmq.jms.internal.session;

import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.NullMarked;
import org.larchmq.jms.destination.LarchDestination;
import org.larchmq.jms.error.BrokerRefusal;
import org.larchmq.jms.internal.closing.CloseTime;
import org.larchmq.jms.internal.closing.Ending;
import org.larchmq.jms.internal.error.JmsErrors;
import org.larchmq.jms.internal.receive.AckMode;
import org.larchmq.jms.internal.receive.ConsumerInbox;
import org.larchmq.jms.internal.receive.ConsumerPartitions;
import org.larchmq.message.ErrorCode;
import org.larchmq.routing.PlacementRule;
import org.larchmq.routing.Routes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one of the application's consumers attached to every shard that may hold messages for it. The opening thread attaches it
 * to the reachable ones, {@link RouteFollower} to the rest and to later ones. Thread-safe.
 */
@NullMarked
final class ConsumerAttachments {
    private static final Logger LOG = LoggerFactory.getLogger(ConsumerAttachments.class);

    /** Refusals by a shard that is still catching up with a change, or has not yet noticed that a client is gone. */
    private static final Set<ErrorCode> TRANSIENT = Set.of(
            ErrorCode.STALE_ROUTE,
            ErrorCode.SUBSCRIPTION_UNKNOWN,
            ErrorCode.SUBSCRIPTION_IN_USE,
            ErrorCode.INVALID_DESTINATION,
            ErrorCode.SHARD_UNAVAILABLE,
            ErrorCode.STOPPING,
            ErrorCode.NOT_LEADER,
            ErrorCode.DISK_FULL);

    private static final int REFUSALS_BEFORE_WARNING = 20;

    private final SessionCore session;
    private final ConnectionCore connection;
    private final ConsumerRequest request;
    private final boolean tracked;
    private final ConsumerPartitions partitions;
    /** Held while partitions are attached or detached, so that a close leaves none behind. */
    private final ReentrantLock lock = new ReentrantLock();

    private int refusals;

    private ConsumerAttachments(SessionCore session, ConsumerRequest request, boolean tracked) {
        this.session = session;
        this.request = request;
        this.tracked = tracked;
        connection = session.connection();
        partitions = new ConsumerPartitions(session.inboxes());
    }

    /** Creates the consumer on at least one shard. */
    static ConsumerAttachments open(SessionCore session, ConsumerRequest request) throws JMSException {
        ConnectionCore connection = session.connection();
        int timeoutMillis = connection.options().requestTimeoutMillis();
        boolean tracked =
                session.isForBranches() || !(request.isAlone() && session.mode() instanceof AckMode.Automatic);
        return connection.shards().retryingStale(timeoutMillis, () -> {
            try {
                return attempt(session, request, tracked);
            } catch (JMSException e) {
                if (!request.isDurable() || !JmsErrors.is(ErrorCode.SUBSCRIPTION_UNKNOWN, e)) throw e;
            }
            // Subscription names span topics, and so shards. Main creates or replaces the subscription on all of them.
            connection
                    .shards()
                    .connected(Routes.MAIN)
                    .link()
                    .callOrThrow(
                            timeoutMillis, (id, out) -> request.frame(id, 0, 0).encodeAsDefinition(out));
            return attempt(session, request, tracked);
        });
    }

    private static ConsumerAttachments attempt(SessionCore session, ConsumerRequest request, boolean tracked)
            throws JMSException {
        var made = new ConsumerAttachments(session, request, tracked);
        try {
            made.attachToReachable();
            if (request.kind() == ConsumerRequest.Kind.SHARED) made.checkSharedName();
            if (tracked || made.partitions.all().stream().noneMatch(ConsumerInbox::isTrackingAdvised)) {
                made.grantCredit();
                return made;
            }
        } catch (JMSException | RuntimeException e) {
            new Ending().step(made::close).quietly(e::addSuppressed);
            throw e;
        }
        made.close();
        return attempt(session, request, true);
    }

    ConsumerPartitions partitions() {
        return partitions;
    }

    private List<String> readers(Routes routes) {
        return routes.readers(request.from().kind(), request.from().name());
    }

    private void attachToReachable() throws JMSException {
        Routes routes;
        do {
            routes = connection.shards().routes();
            for (ShardConnection shard : connection.shards().reachable(readers(routes))) attach(shard);
            if (!partitions.all().isEmpty()) connection.follower().add(this);
            // The follower may have confirmed newer routes before it knew this consumer.
        } while (partitions.all().isEmpty()
                || !routes.equals(connection.shards().routes()));
        if (partitions.all().size() != readers(routes).size())
            connection.follower().wake();
    }

    /** The name may be in use for a topic on shards that this consumer does not read. */
    private void checkSharedName() throws JMSException {
        if (partitions.all().size() >= connection.shards().routes().shardNames().size()) return;
        session.shards()
                .of(partitions.all().get(0))
                .shard()
                .link()
                .callOrThrow(
                        connection.options().requestTimeoutMillis(),
                        (id, out) -> request.frame(id, 0, 0).encodeAsDefinition(out));
    }

    /** Returns false if the shard is down. */
    private boolean attach(ShardConnection shard) throws JMSException {
        lock.lock();
        try {
            if (isAttachedTo(shard)) return true;
            if (shard.link().isDown()) return false;
            SessionParts parts = session.shards().on(shard);
            ConsumerInbox made =
                    parts.consumers().open(request, tracked, session.consumers().lends());
            if (made == null) return false;
            if (!partitions.add(made) && parts.inbox().close(made))
                parts.consumers().close(made, connection.closeTime());
            return true;
        } finally {
            lock.unlock();
        }
    }

    private boolean isAttachedTo(ShardConnection shard) {
        return partitions.all().stream()
                .anyMatch(each ->
                        !each.isRetired() && session.shards().of(each).shard().equals(shard));
    }

    /** Grants credit to the partitions that have none, if the connection is started. */
    void grantCredit() throws JMSException {
        for (ConsumerInbox each : partitions.all())
            session.shards().of(each).credits().grantIfRunning(each);
    }

    /** Attaches and detaches as the newest routes say. Returns the shards that are still missing. */
    List<ShardConnection> follow() throws JMSException {
        lock.lock();
        try {
            List<String> readers = readers(connection.shards().routes());
            List<ShardConnection> missing = new ArrayList<>();
            for (String name : readers) {
                ShardConnection shard = connection.shards().dial(name);
                if (!partitions.hasEnded() && !isAttachedTo(shard) && !attachLate(shard)) missing.add(shard);
            }
            detachFromOthers(partitions.hasFailed() ? List.of() : readers);
            return partitions.hasEnded() ? List.of() : missing;
        } finally {
            lock.unlock();
        }
    }

    private boolean attachLate(ShardConnection shard) {
        try {
            if (!attach(shard)) return false;
            SessionParts parts = session.shards().on(shard);
            shard.betweenRestores(() -> parts.credits()
                    .grantIfRunning(partitions.all().get(partitions.all().size() - 1)));
            refusals = 0;
            return true;
        } catch (JMSException e) {
            if (!(e.getCause() instanceof BrokerRefusal)) return false; // the shard or the session is gone
            String context = "a consumer of " + request.from() + " cannot attach to shard '" + shard.name() + "'";
            boolean isTransient =
                    !request.from().kind().isTemporary() && TRANSIENT.stream().anyMatch(code -> JmsErrors.is(code, e));
            if (!isTransient) connection.failConsumer(partitions, JmsErrors.prefixed(context, e));
            else if (++refusals == REFUSALS_BEFORE_WARNING)
                LOG.warn("LMQ651 Retrying, because {}: {}", context, e.getMessage());
            return false;
        }
    }

    private void detachFromOthers(List<String> readers) {
        Ending ending = new Ending();
        for (ConsumerInbox each : partitions.all()) {
            SessionParts parts = session.shards().of(each);
            if (each.isRetired()
                    || each.isClosed()
                    || readers.contains(parts.shard().name())) continue;
            ending.step(() -> parts.consumers().retire(each, connection.closeTime()));
        }
        ending.quietly(e -> LOG.debug("A partition was not detached cleanly", e));
    }

    /** Whether messages would be dropped for this consumer if a prepared change went on before it has attached to the shard. */
    boolean wouldMissMessages(ShardConnection missing, Routes routes) {
        LarchDestination from = request.from();
        if (!from.kind().isTopic() || request.isDurable()) return false;
        return routes.sources(from.kind(), from.name()).stream()
                .anyMatch(route -> route.rule().phase() == PlacementRule.Phase.PREPARING
                        && route.takers().contains(missing.name()));
    }

    /** Stops following the routes, because the session is closing and will end the partitions. */
    void markClosed() {
        connection.follower().remove(this);
        partitions.close();
    }

    /** Ends the consumer on all shards, after its listener has returned. */
    void close() throws JMSException {
        connection.follower().remove(this);
        List<ConsumerInbox> closed;
        lock.lock();
        try {
            closed = partitions.close();
        } finally {
            lock.unlock();
        }
        CloseTime time = connection.closeTime();
        Ending ending = new Ending();
        for (ConsumerInbox each : closed) {
            if (each.listener() != null) ending.step(() -> session.awaitListener(each, time.forApplicationMillis()));
            ending.step(() -> session.shards().of(each).consumers().close(each, time));
        }
        ending.end();
    }
}
