package org.larchmq.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.larchmq.broker.ShardedCluster.await;
import static org.larchmq.broker.ShardedCluster.get;
import static org.larchmq.broker.ShardedCluster.reachableFrom;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.cluster.member.ClusterSettings;

class ShardsTest {
    @TempDir
    static Path directory;

    private static ShardedCluster cluster;

    @BeforeAll
    static void start() {
        cluster = ShardedCluster.start(directory, "main", "b", "c");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static ClusterSettings seededBy(String seedShard, String shard, boolean bootstrap) {
        return new ClusterSettings(
                        "test", bootstrap, List.of(cluster.leader(seedShard).clusterAddress()), 0, 1, 8)
                .withShard(shard);
    }

    private static byte[] echo(Broker from, String to, byte[] call) {
        cluster.leader(to).inspection().serveMembers(CompletableFuture::completedFuture);
        return get(from.inspection().callShard(to, call));
    }

    @ParameterizedTest
    @CsvSource({"main, b", "b, main"})
    void aRepeatedBootstrapJoinsItsShardThroughASeedOfAnother(String seed, String shard, @TempDir Path data)
            throws Exception {
        try (Broker joined = cluster.startBroker(data, seededBy(seed, shard, true))) {
            await("it knows the shards", () -> reachableFrom(joined).containsAll(List.of("main", "b")));

            assertThat(get(joined.inspection().cluster()).orElseThrow().leader())
                    .isEqualTo(cluster.leader(shard).clusterAddress());
            assertThat(echo(joined, seed, new byte[1 << 20])).hasSize(1 << 20);
            await("it has joined, and its leader takes its calls", () -> echo(joined, shard, new byte[1]).length == 1);
        }
    }

    @Test
    @Tag("slow")
    void aShardRestartsWithoutMainAndStopsWhenRemoved() {
        cluster.stop("main");
        cluster.stop("b");
        assertThatThrownBy(() -> cluster.startBroker(directory.resolve("b-0"), seededBy("c", "main", false)))
                .hasMessageContaining("--shard b");
        cluster.restart("b");
        assertThat(reachableFrom(cluster.leader("b"))).containsExactly("b", "c");
        assertThat(echo(cluster.leader("c"), "b", new byte[1])).hasSize(1);
        assertThat(get(cluster.leader("b").inspection().callShard("main", new byte[1])))
                .isEmpty();

        cluster.restart("main");
        Broker removed = cluster.leader("c");
        cluster.onShard("main", shard -> shard.sharding().registry().remove("c"));

        assertThat(get(removed.removed())).contains("shard 'c' was removed");
        cluster.stop("c");
    }

    @Test
    @Tag("slow")
    @Timeout(180)
    void anEmptyMainStartsWithASeedOfAnotherShardAndAwaitsReplacement(@TempDir Path data) throws Exception {
        try (ShardedCluster own = ShardedCluster.start(data, "main", "b")) {
            own.stop("main");
            var settings =
                    new ClusterSettings("test", true, List.of(own.leader("b").clusterAddress()), 0, 1, 8);
            try (Broker main = own.startBroker(data.resolve("empty"), settings)) {
                await(
                        "main has met shard b",
                        () -> get(main.inspection().shards()).get(0).awaitsReplacement());
                var registry = main.inspection().sharding().orElseThrow().registry();
                get(main.inspection().administrator().orElseThrow().submit(admin -> registry.replace("main", false)));

                await(
                        "b uses the new main",
                        () -> reachableFrom(own.leader("b")).contains("main"));
            }
        }
    }

    @Test
    void aShardThatDoesNotFitIsRefusedWithTheRemedy(@TempDir Path data) throws Exception {
        ClusterSettings fitting = seededBy("b", "d", true);
        assertThatThrownBy(() -> cluster.startBroker(
                        data, new ClusterSettings("other", true, fitting.seeds(), 0, 1, 8).withShard("d")))
                .hasMessageContaining("belongs to cluster 'test'");
        assertThatThrownBy(() ->
                        cluster.startBroker(data, new ClusterSettings("test", true, List.of(), 0, 1, 8).withShard("d")))
                .hasMessageContaining("add --seed");
        BrokerSettings other = TestSettings.small(data).with(DestinationSettings.MAX_DELIVERIES, "2");
        assertThatThrownBy(() -> Broker.startMember(other, fitting, port -> {}))
                .hasMessageContaining("start it with redelivery.maxDeliveries=");

        Broker.start(other).close();
        assertThatThrownBy(() -> cluster.startBroker(data, fitting))
                .hasMessageContaining("holds the log of shard 'main'");
    }
}
