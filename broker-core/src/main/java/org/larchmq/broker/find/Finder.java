package org.larchmq.broker.find;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.commit.Foundation;
import org.larchmq.broker.deadletter.Forwarder;
import org.larchmq.broker.delivery.Feeds;
import org.larchmq.broker.delivery.TurnBudget;
import org.larchmq.broker.ownership.QueueIds;
import org.larchmq.broker.session.FindQuery;
import org.larchmq.broker.session.Found;
import org.larchmq.broker.session.ScheduleRequest;
import org.larchmq.broker.session.TraceEvent;
import org.larchmq.broker.session.Views.Page;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.trace.TracePublisher;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.store.io.Clock;

/** Starts searches. Results complete on the event loop. A page may be empty although others follow. */
@NullMarked
public final class Finder {
    private static final int MAX_RUNNING = 64;

    private final Foundation shard;
    private final Feeds feeds;
    private final Clock clock;
    private final TurnBudget budget;
    private final Forwarder forwarder;
    private final Indexer indexer;
    private final TracePublisher traces;
    private final QueueIds queueIds;
    private int running;

    public Finder(
            Foundation shard,
            Feeds feeds,
            Clock clock,
            TurnBudget budget,
            Forwarder forwarder,
            Indexer indexer,
            TracePublisher traces,
            QueueIds queueIds) {
        this.queueIds = queueIds;
        this.shard = shard;
        this.feeds = feeds;
        this.clock = clock;
        this.budget = budget;
        this.forwarder = forwarder;
        this.indexer = indexer;
        this.traces = traces;
    }

    /**
     * Finds stored messages, and copies the first bytes of their bodies.
     *
     * @throws IllegalArgumentException for an invalid key or continuation
     * @throws ProtocolException LIMIT_REACHED if too many searches are running
     */
    public CompletableFuture<Page<Found>> find(FindQuery query, int bodyBytes) {
        var collector = new MessageCollector(shard, feeds, clock, budget, forwarder, queueIds, query, bodyBytes);
        return search(new SearchKey(query.key()), query.after(), collector)
                .thenApply(next -> new Page<>(collector.found(), next, Optional.empty()));
    }

    /** Finds trace events, including those that are still buffered. Throws like {@link #find}. */
    public CompletableFuture<Page<TraceEvent>> trace(FindQuery query) {
        SearchKey key = new SearchKey(query.key());
        var collector = new TraceCollector(shard.log(), key, query);
        traces.flush();
        return search(key, query.after(), collector)
                .thenApply(next -> new Page<>(collector.events(), next, Optional.empty()));
    }

    /** See {@link TracePublisher#droppedEvents}. */
    public long droppedTraceEvents() {
        return traces.droppedEvents();
    }

    /** Where a destination retains a message. */
    public record Retained(int priority, long queueOffset) {}

    /** Finds the first retained copy of a message in a destination. */
    public CompletableFuture<Optional<Retained>> findRetained(Destination destination, ScheduleRequest.MessageId id) {
        return findRetained(destination, id.toString());
    }

    /** The same for any JMSMessageID. */
    public CompletableFuture<Optional<Retained>> findRetained(Destination destination, String id) {
        SearchKey key = new SearchKey(id);
        List<Retained> copies = new ArrayList<>();
        Search.Collector collector = new Search.Collector() {
            @Override
            public boolean includes(Destination other) {
                return other.id() == destination.id();
            }

            @Override
            public boolean isFull() {
                return false;
            }

            @Override
            public void add(Location location) {
                Candidate entry = location.entry();
                if (entry == null || !key.identifies(entry)) return;
                if (location.kind() == Location.Kind.QUEUED
                        && destination.lane(location.priority()).isRetained(location.queueOffset()))
                    copies.add(new Retained(location.priority(), location.queueOffset()));
            }
        };
        return searchAll(key, "", collector)
                .thenApply(end -> copies.stream().min(Comparator.comparingLong(Retained::queueOffset)));
    }

    /** Converts the failure of a search into the error for its caller. */
    public static ProtocolException refusalFor(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        if (cause instanceof ProtocolException refusal) return refusal;
        return new ProtocolException(
                cause instanceof IllegalArgumentException ? ErrorCode.ILLEGAL_STATE : ErrorCode.INTERNAL,
                String.valueOf(cause.getMessage()));
    }

    private CompletableFuture<String> searchAll(SearchKey key, String after, Search.Collector collector) {
        return search(key, after, collector)
                .thenCompose(next ->
                        next.isEmpty() ? CompletableFuture.completedFuture(next) : searchAll(key, next, collector));
    }

    private CompletableFuture<String> search(SearchKey key, String after, Search.Collector collector) {
        if (running == MAX_RUNNING)
            throw new ProtocolException(
                    ErrorCode.LIMIT_REACHED, MAX_RUNNING + " searches are already running; try again later");
        CompletableFuture<String> page = new Search(shard, indexer, key, collector).start(after);
        running++;
        return page.whenComplete((next, failure) -> {
            running--;
            indexer.buildNow();
        });
    }
}
