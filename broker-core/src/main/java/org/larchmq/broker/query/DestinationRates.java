package org.larchmq.broker.query;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.commit.Foundation;
import org.larchmq.broker.commit.Slices;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.Traffic;

/** Derives message rates from the counters of all destinations, off the message path. Confined to the shard's event loop. */
@NullMarked
final class DestinationRates {
    private final Foundation shard;
    private final Slices slices;
    private long sampledNanos;

    /** @param startedNanos when the counters started, which can be long before this object is created */
    DestinationRates(Foundation shard, Slices slices, long startedNanos) {
        this.shard = shard;
        this.slices = slices;
        this.sampledNanos = startedNanos;
    }

    /** Ends a sampling interval, and ranks the destinations that had traffic in it. */
    CompletableFuture<Ranking<Destination>> sample(int limit) {
        long nowNanos = shard.clock().nanoTime();
        long elapsedNanos = Math.max(1, nowNanos - sampledNanos);
        sampledNanos = nowNanos;
        Ranking<Destination> busiest = new Ranking<>("", limit);
        return slices.each(shard.state().inventory().iterator(), destination -> {
                    Traffic traffic = destination.traffic();
                    long messages = traffic == null ? 0 : traffic.sample(elapsedNanos);
                    if (messages > 0) busiest.offer(messages, destination.name(), destination.id(), destination);
                })
                .thenCompose(done -> slices.eachSubscription(
                        each -> each.isTopic() && each.traffic() != null, each -> each.sampleRate(elapsedNanos)))
                .thenApply(done -> busiest);
    }

    static double inPerSecond(Destination destination) {
        return destination.traffic() == null ? 0 : destination.traffic().inPerSecond();
    }

    static double acknowledgedPerSecond(Destination destination) {
        return destination.traffic() == null ? 0 : destination.traffic().acknowledgedPerSecond();
    }

    static double outPerSecond(Destination destination) {
        return destination.traffic() == null ? 0 : destination.traffic().outPerSecond();
    }
}
