package org.larchmq.broker.topology;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.commit.CommitCycle;
import org.larchmq.broker.ownership.Ownership;
import org.larchmq.broker.ownership.Retries;
import org.larchmq.broker.ownership.ShardQueries;
import org.larchmq.broker.ownership.ShardQuery;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;

/**
 * Creates this shard's partition of a destination that exists on another shard, for a client that may not create
 * destinations. First use, and dead-lettering, create a destination only on the shard where they happen.
 */
@NullMarked
public final class MissingPartitions {
    private static final int MAX_LOOKUPS = 1_000;

    /** Long enough for the client's next attempt. */
    private static final long ABSENT_MILLIS = 2_000;

    private final Ownership ownership;
    private final Destinations destinations;
    private final ShardQueries queries;
    private final CommitCycle cycle;
    private final Set<ShardQuery> running = new HashSet<>();
    private final Set<ShardQuery> absent = new HashSet<>();

    public MissingPartitions(Ownership ownership, Destinations destinations, ShardQueries queries, CommitCycle cycle) {
        this.ownership = ownership;
        this.destinations = destinations;
        this.queries = queries;
        this.cycle = cycle;
    }

    /** Returns if no other shard is known to have the destination. Throws STALE_ROUTE, which clients retry, while it asks them. */
    void lookUp(DestinationKind kind, String name) {
        List<String> readers = ownership.routes().readers(kind, name);
        ShardQuery query = new ShardQuery(kind.isTopic() ? ShardQuery.Kind.TOPIC : ShardQuery.Kind.QUEUE, name);
        if (readers.size() == 1 || absent.contains(query)) return;
        if (running.size() + absent.size() < MAX_LOOKUPS && running.add(query)) {
            queries.ask(readers, query, report -> {
                running.remove(query);
                if (!report.items().isEmpty()
                        && Retries.attempt(() -> destinations.declare(kind.isTopic(), name))
                                .isEmpty()) return;
                absent.add(query);
                cycle.runLater(ABSENT_MILLIS, () -> absent.remove(query));
            });
        }
        throw new ProtocolException(
                ErrorCode.STALE_ROUTE,
                "shard '" + ownership.self() + "' is asking the other shards for '" + name + "'; try again");
    }
}
