package org.larchmq.broker;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.larchmq.broker.shard.FeatureLevels;
import org.larchmq.broker.state.ShardState;

/** Reads the state of those brokers that lead their shards. */
public record Leaders(List<Broker> brokers) {
    public long mqttRecords() {
        return read(state -> Stream.ofNullable(state.recordQueue())
                        .map(queue -> queue.onlySubscription().unsettled()))
                .stream()
                .mapToLong(count -> count)
                .sum();
    }

    /** The topics and patterns that have a subscription on any shard, with the number of their pending messages. */
    public Map<String, Long> subscribedTopics() {
        return read(state -> state.destinations().stream()
                        .filter(destination -> destination.kind().isTopic())
                        .flatMap(topic -> topic.subscriptions().stream())
                        .map(each -> Map.entry(each.destination().name(), each.unsettled())))
                .stream()
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue, Long::sum));
    }

    private <T> List<T> read(Function<ShardState, Stream<T>> query) {
        return brokers.stream()
                .filter(broker -> broker.runtime() != null)
                .map(broker -> CompletableFuture.supplyAsync(
                        () -> query.apply(broker.runtime().shard().state()).toList(), broker.loop()::execute))
                .flatMap(result -> ShardedCluster.get(result).stream())
                .toList();
    }

    /** Blocks a broker's loop, so that its shard commits nothing. */
    public static void stall(Broker broker, CompletableFuture<?> until) {
        var stalled = new CompletableFuture<Void>();
        broker.loop().execute(() -> {
            stalled.complete(null);
            until.join();
        });
        ShardedCluster.get(stalled);
    }

    /** Makes a broker refuse what a cluster at an earlier feature level refuses. */
    public static void limitFeatureLevel(Broker broker, int level) {
        ShardedCluster.get(CompletableFuture.runAsync(
                () -> FeatureLevels.set(broker.runtime().shard(), level), broker.loop()::execute));
    }
}
