package org.larchmq.broker;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.larchmq.broker.placement.PlacementAdmin;
import org.larchmq.broker.placement.PlacementResult;
import org.larchmq.routing.PlacementRule;
import org.larchmq.routing.Route;
import org.larchmq.routing.Routes;
import org.larchmq.routing.SlotTable;
import org.larchmq.routing.Slots;

/** Runs placement commands on a {@link ShardedCluster}. */
public record Placements(ShardedCluster cluster) {
    public PlacementResult run(Function<PlacementAdmin, CompletableFuture<PlacementResult>> command) {
        return ShardedCluster.get(cluster.leader(Routes.MAIN)
                .inspection()
                .administrator()
                .orElseThrow()
                .submit(admin -> command.apply(admin.placement())));
    }

    /** Sets a rule, and waits until the change is complete. */
    public void set(String pattern, SlotTable.By by, String... shards) {
        run(placement -> placement.set(pattern, List.of(shards), by, false, false));
        awaitStable();
    }

    /** Waits until no rule is changing and all shards know that. */
    public void awaitStable() {
        ShardedCluster.await("the placement is stable", () -> {
            Routes routes = routesOf(Routes.MAIN);
            return routes.rules().stream().noneMatch(PlacementRule::isChanging)
                    && routes.shardNames().stream()
                            .allMatch(shard -> routesOf(shard).hasSameContent(routes));
        });
    }

    public Routes routesOf(String shard) {
        return cluster.onShard(
                shard, leader -> leader.administrator().placement().routes());
    }

    /** Returns a JMSXGroupID that a shard owns. */
    public String keyOn(String destination, String shard) {
        Route route = routesOf(shard).route(destination);
        return IntStream.range(0, 10_000)
                .mapToObj(i -> "key" + i)
                .filter(key -> shard.equals(route.owner(Slots.of(key))))
                .findFirst()
                .orElseThrow();
    }
}
