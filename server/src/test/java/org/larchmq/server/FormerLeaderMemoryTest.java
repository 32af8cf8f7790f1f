package org.larchmq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.broker.Broker;
import org.larchmq.broker.shard.ShardRuntime;
import org.larchmq.cluster.member.ClusterSettings;
import org.larchmq.server.Entrances.Entrance;
import org.larchmq.server.Exits.Exit;

/** A former leader loads its state again, and its heap need not have room for two copies. */
@Tag("soak")
@Timeout(180)
class FormerLeaderMemoryTest {
    private static final String[] PORTS = {
        "amqp.port=0", "stomp.port=0", "mqtt.port=0", "rocketmq.port=0", "rocketmq.grpcPort=0"
    };

    private final CompletableFuture<Void> collected = new CompletableFuture<>();
    private volatile WeakReference<Object> oldState;

    @Test
    void theOldStateIsGarbageBeforeTheNewOneIsLoaded(@TempDir Path directory) throws Exception {
        AdministeredBroker.Launcher observed = (settings, cluster, ports, starting) -> {
            settings.limits().heap().beforeReload(() -> {
                if (oldState != null) collected.join();
            });
            return Broker.start(settings, cluster, ports, starting);
        };
        try (var first = voter(directory.resolve("a"), List.of(), observed);
                var shard = first.shard("other", directory.resolve("other"), PORTS);
                var entrances = new Entrances(first)) {
            List<Exits.Receiver> receivers = new ArrayList<>();
            for (Exit exit : Exit.values()) {
                for (var broker : List.of(first, shard))
                    receivers.add(Exits.open(broker, exit, "idle" + receivers.size(), ""));
            }
            for (Entrance entrance : Entrance.values()) entrances.send(entrance, "orders", "body", Map.of());
            first.call("destination create", "destination", "moved");
            assertThat(first.larchmq("message", "move", "orders", "moved", "--selector", "TRUE", "--yes")
                            .exitCode())
                    .isZero();
            first.call("overview");
            first.get("/metrics");
            oldState = stateOf(first.broker());

            try (var second = voter(directory.resolve("b"), List.of(first.clusterAddress()), Broker::start);
                    var third = voter(directory.resolve("c"), List.of(second.clusterAddress()), Broker::start)) {
                moveLeadership(first, third);
            }
        }
    }

    private void moveLeadership(AdministeredBroker from, AdministeredBroker to) {
        try {
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> from.larchmq("cluster", "move", "--to", to.clusterAddress())
                                    .exitCode()
                            == 0);
            await("the old state is collected")
                    .atMost(Duration.ofSeconds(20))
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> {
                        System.gc();
                        return oldState.refersTo(null);
                    });
        } finally {
            collected.complete(null);
        }
    }

    private static AdministeredBroker voter(Path data, List<String> seeds, AdministeredBroker.Launcher launcher)
            throws Exception {
        var cluster = new ClusterSettings("test", seeds.isEmpty(), seeds, 0, 3, 8);
        return AdministeredBroker.prepareMember(data, cluster, launcher, PORTS).start();
    }

    private static WeakReference<Object> stateOf(Broker leader) throws ReflectiveOperationException {
        var runtime = Broker.class.getDeclaredMethod("runtime");
        runtime.setAccessible(true);
        return new WeakReference<>(
                ((ShardRuntime) runtime.invoke(leader)).shard().state());
    }
}
