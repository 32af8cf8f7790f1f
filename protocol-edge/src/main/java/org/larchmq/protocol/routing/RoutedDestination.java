package org.larchmq.protocol.routing;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.Answer;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.MessageRef;
import org.larchmq.routing.Route;
import org.larchmq.routing.Routes;

/**
 * Takes a session's operations on one queue or topic to their shards, in order.
 *
 * <p>When the route's version changes or a shard answers STALE_ROUTE, the destination is <em>suspended</em>: it waits for all
 * answers, closes its handles, and routes the refused and waiting operations again in their original order.
 */
@NullMarked
final class RoutedDestination {
    /** Something that needs a handle on a shard. */
    interface Operation {
        /** The message that decides about the shard; null if any owner will do. */
        @Nullable
        MessageRef message();

        /** The shard to use instead of an owner; null for none. Such an operation does not wait for an unavailable shard. */
        default @Nullable String shard() {
            return null;
        }

        void submit(ShardLink link, int handle, Consumer<Answer> done);

        /** Whether it can be submitted again after STALE_ROUTE. */
        default boolean isRepeatable() {
            return true;
        }
    }

    /** @param operation null to open the destination, which may have been deleted, and do nothing else */
    private record Pending(
            long serial, long sinceNanos, @Nullable Operation operation, Consumer<Answer> done) {
        @Nullable
        String fixedShard() {
            return operation == null ? null : operation.shard();
        }
    }

    /** The handle on one shard, and the operations that wait for it. */
    private static final class Lane {
        final List<Pending> waiting = new ArrayList<>(0);

        @Nullable
        ShardLink link;

        int handle;
        boolean isOpening;

        @Nullable
        Long failingSinceNanos;

        List<Pending> takeWaiting() {
            List<Pending> taken = List.copyOf(waiting);
            waiting.clear();
            return taken;
        }
    }

    private final ShardLinks links;
    private final SlotChooser slots;
    private final GroupTopics topics;
    private final DestinationKind kind;
    private final String name;
    private final Map<String, Lane> lanes = new HashMap<>(2);

    /** Operations whose slot is sealed, or that wait for the end of a suspension. */
    private final List<Pending> parked = new ArrayList<>(0);

    private Routes routes;
    private Route route;
    private boolean isUnordered;
    private boolean isSuspended;
    private int inFlight;
    private long lastSerial;

    RoutedDestination(ShardLinks links, SlotChooser slots, GroupTopics topics, DestinationKind kind, String name) {
        this.links = links;
        this.slots = slots;
        this.topics = topics;
        this.kind = kind;
        this.name = name;
        this.routes = links.routes();
        this.route = routes.route(name);
    }

    /** @param done may run inside the core */
    void add(@Nullable Operation operation, Consumer<Answer> done) {
        if (routes != links.routes()) reconcile();
        dispatch(new Pending(++lastSerial, links.host().nanoTime(), operation, done));
    }

    /** The reachable owners of a partitioned destination; empty for one that is not partitioned. */
    List<String> partitions() {
        if (routes != links.routes()) reconcile();
        return route.isPartitioned()
                ? route.owners().stream().filter(links::isReachable).toList()
                : List.of();
    }

    /** Follows the routes, and retries whatever waits. */
    void reconcile() {
        if (routes != links.routes()) {
            routes = links.routes();
            Route next = routes.route(name);
            isSuspended |= next.version() != route.version();
            route = next;
        }
        if (isSuspended && inFlight > 0) return;
        List<Pending> again = new ArrayList<>(parked);
        parked.clear();
        for (Lane lane : lanes.values()) again.addAll(lane.takeWaiting());
        if (isSuspended) closeHandles();
        isSuspended = false;
        again.sort(Comparator.comparingLong(Pending::serial));
        again.forEach(this::dispatch);
    }

    void closeHandles() {
        for (Lane lane : lanes.values())
            if (lane.link != null) lane.link.call(broker -> broker.closeDestination(lane.handle));
        lanes.clear();
    }

    private void dispatch(Pending pending) {
        Operation operation = pending.operation;
        String shard = pending.fixedShard();
        if (shard == null && !isSuspended)
            shard = slots.ownerOf(
                    kind.isTopic(), name, route, operation == null ? null : operation.message(), isUnordered);
        if (shard == null || isSuspended) {
            park(pending);
            return;
        }
        Lane lane = lanes.computeIfAbsent(shard, absent -> new Lane());
        if (operation != null && lane.link != null && lane.link.isOpen()) {
            submit(lane, lane.link, operation, pending);
            return;
        }
        lane.waiting.add(pending);
        if (lane.waiting.size() == 1 && !lane.isOpening) open(lane, links.to(shard));
    }

    private void park(Pending pending) {
        if (links.isOverdue(pending.sinceNanos)) {
            pending.done.accept(
                    new Answer.Refused(
                            ErrorCode.SHARD_UNAVAILABLE,
                            "'" + name
                                    + "' is moving between shards, and nothing was stored; send again, and see `larchmq placement show`"));
        } else {
            parked.add(pending);
            links.retryLater();
        }
    }

    private void open(Lane lane, ShardLink link) {
        lane.isOpening = true;
        inFlight++;
        if (kind == DestinationKind.TOPIC) topics.beforeOpening(link, name);
        link.query((broker, id) -> broker.openRouted(id, kind, name, route.version()), answer -> {
            lane.isOpening = false;
            answered();
            if (answer instanceof Answer.Opened opened) opened(lane, link, opened);
            else notOpened(lane, answer);
        });
    }

    private void opened(Lane lane, ShardLink link, Answer.Opened opened) {
        lane.link = link;
        lane.handle = opened.destination();
        lane.failingSinceNanos = null;
        isUnordered = opened.isUnordered();
        for (Pending pending : lane.takeWaiting()) {
            if (pending.operation == null) pending.done.accept(opened);
            else dispatch(pending);
        }
    }

    /** Once a shard has been unavailable for long, its operations fail at once and leave the send window to the others. */
    private void notOpened(Lane lane, Answer refusal) {
        if (!Answers.isTransient(refusal)) lane.failingSinceNanos = null;
        else if (lane.failingSinceNanos == null)
            lane.failingSinceNanos = links.host().nanoTime();
        boolean isRetried = lane.failingSinceNanos != null && !links.isOverdue(lane.failingSinceNanos);
        if (isRetried) links.retryLater();
        for (Pending pending : lane.takeWaiting()) {
            if (isRetried && pending.fixedShard() == null) lane.waiting.add(pending);
            else pending.done.accept(refusal);
        }
    }

    private void submit(Lane lane, ShardLink link, Operation operation, Pending pending) {
        inFlight++;
        operation.submit(link, lane.handle, answer -> {
            if (Answers.has(answer, ErrorCode.INVALID_DESTINATION)) lane.link = null;
            boolean isStale = Answers.has(answer, ErrorCode.STALE_ROUTE);
            answered();
            isSuspended |= isStale;
            if (isStale && operation.isRepeatable()) park(pending);
            else pending.done.accept(answer);
        });
    }

    private void answered() {
        if (--inFlight == 0 && isSuspended) links.host().later(this::reconcile);
    }
}
