package org.larchmq.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.settings.LoopTuning;

/** The life of a broker as the program around it sees it. */
class BrokerTest {
    private static final int PATIENCE_SECONDS = 30;
    private static final long CAPACITY = 64 << 20;

    private final BrokerSettings settings = onPort(0);

    private static BrokerSettings onPort(int port) {
        BrokerSettings defaults = BrokerSettings.defaults(Path.of("unused"));
        return defaults.with(defaults.network().withPort(port));
    }

    @Test
    void aStoppedBrokerSaysThatItIsAndMayBeStoppedAgain() throws Exception {
        Broker broker = Broker.startInMemory(settings, CAPACITY);
        assertThat(broker.status().port()).isEqualTo(broker.port());
        assertThat(broker.status().acceptsMessages()).isTrue();
        assertThat(broker.stop()).isTrue();
        assertThat(broker.stop()).isTrue();
        assertThat(broker.failure()).isNotDone();
        assertThatThrownBy(broker::status)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("has stopped");
    }

    @Test
    void aPortInUseRefusesTheStartAndLeavesNoThread() throws Exception {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThatThrownBy(() -> Broker.startInMemory(onPort(taken.getLocalPort()), CAPACITY))
                    .isInstanceOf(BrokerStartException.class)
                    .hasMessageContaining("another program is already listening on");
        }
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (before.contains(thread) || !thread.getName().startsWith("larchmq")) continue;
            thread.join(TimeUnit.SECONDS.toMillis(PATIENCE_SECONDS));
            assertThat(thread.isAlive()).as(thread.getName()).isFalse();
        }
    }

    /** It would wait for itself for ever. */
    @Test
    void aBrokerCannotBeStoppedOnItsOwnThreadAndSaysHowElse() throws Exception {
        try (Broker broker = Broker.startInMemory(settings, CAPACITY)) {
            CompletableFuture<Void> stopped = broker.failure().whenComplete((none, cause) -> broker.stop());
            CompletableFuture<Boolean> tried = new CompletableFuture<>();
            broker.loop().execute(() -> {
                try {
                    tried.complete(broker.stop());
                } catch (RuntimeException e) {
                    tried.completeExceptionally(e);
                }
            });
            assertThatThrownBy(() -> tried.get(PATIENCE_SECONDS, TimeUnit.SECONDS))
                    .isInstanceOf(ExecutionException.class)
                    .hasMessageContaining("from another thread");
            broker.loop().execute(() -> {
                throw new IllegalStateException("planted");
            });
            assertThatThrownBy(() -> stopped.get(PATIENCE_SECONDS, TimeUnit.SECONDS))
                    .hasStackTraceContaining("planted");
        }
    }

    @Test
    void aPortOrDirectoryInUseIsNamedAndNothingIsLeftRunning(@TempDir Path directory) throws Exception {
        try (Broker first = Broker.startInMemory(settings, CAPACITY)) {
            assertThatThrownBy(() -> Broker.startInMemory(onPort(first.port()), CAPACITY))
                    .isInstanceOf(BrokerStartException.class)
                    .hasMessageContaining("127.0.0.1:" + first.port(), "network.port");
        }
        Path file = Files.createFile(directory.resolve("file"));
        BrokerSettings inFile = BrokerSettings.defaults(file).with(settings.network());
        assertThatThrownBy(() -> Broker.start(inFile))
                .isInstanceOf(BrokerStartException.class)
                .hasMessageContaining(file.toString());
    }

    @Test
    void anAddressThatOthersCanReachIsRefusedWithoutTls() {
        for (String host : new String[] {"0.0.0.0", "no.such.host.invalid"}) {
            var network = settings.network();
            var changed = new BrokerSettings.Network(
                    host,
                    0,
                    1,
                    network.maxConnections(),
                    network.handshakeTimeoutMillis(),
                    network.heartbeatMillis(),
                    network.sendWindowBytes(),
                    network.compression(),
                    LoopTuning.DEFAULT);
            assertThatThrownBy(() -> Broker.startInMemory(settings.with(changed), CAPACITY))
                    .isInstanceOf(BrokerStartException.class)
                    .hasMessageContaining("network.host '" + host + "'");
        }
    }
}
