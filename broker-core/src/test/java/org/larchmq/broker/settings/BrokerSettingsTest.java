package org.larchmq.broker.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.larchmq.broker.settings.BrokerSettings.Flush;
import org.larchmq.broker.settings.BrokerSettings.Limits;
import org.larchmq.broker.settings.BrokerSettings.Network;
import org.larchmq.broker.settings.BrokerSettings.Store;

class BrokerSettingsTest {
    @Test
    void aPersistentMessageIsFlushedUnlessSomebodyAsksForLess() {
        BrokerSettings defaults = BrokerSettings.defaults(Path.of("data"));
        assertThat(defaults.store().flush()).isEqualTo(Flush.SYNC);
        assertThat(defaults.network().host()).isEqualTo("127.0.0.1");
        assertThat(defaults.destinations().createOnFirstUse()).isTrue();
        assertThat(defaults.authenticator().authenticate("", "")).isCompletedWithValue(true);
        assertThat(defaults.authenticator().authenticate("somebody", "")).isCompletedWithValue(false);
    }

    @Test
    void oneSettingChangesAndTheOthersStay() {
        Store async = Store.DEFAULT.with(Flush.ASYNC);
        assertThat(async.with(Flush.SYNC)).isEqualTo(Store.DEFAULT);
        assertThat(Network.DEFAULT.withPort(1).withPort(Network.DEFAULT.port())).isEqualTo(Network.DEFAULT);
        BrokerSettings defaults = BrokerSettings.defaults(Path.of("data"));
        BrokerSettings changed = defaults.with(async).withCreateDestinationsOnFirstUse(false);
        assertThat(changed.with(Store.DEFAULT).withCreateDestinationsOnFirstUse(true))
                .isEqualTo(defaults);
    }

    /** Bounds are inclusive; 0 chooses by the machine where the documentation says so. */
    @ParameterizedTest
    @CsvSource({
        "store.flushInterval, 1, 60000",
        "store.segmentSize, 1048576, 1073741824",
        "store.checkpointInterval, 10, 3600000",
        "network.heartbeat, 100, 3600000",
        "network.port, 0, 65535",
        "network.sendWindow, 65536, 1073741824",
        "limits.maxMessage, 1024, 268435456",
        "limits.memoryBudget, 1048576, 1099511627776"
    })
    void aValueOutsideItsBoundsIsRefusedWithItsNameAndTheBounds(String name, long lowest, long highest) {
        make(name, lowest);
        make(name, highest);
        for (long wrong : new long[] {lowest - 1, highest + 1}) {
            assertThatThrownBy(() -> make(name, wrong))
                    .hasMessage(name + " must be from " + lowest + " to " + highest + ", is " + wrong);
        }
    }

    @Test
    void aSegmentSizeThatTheLogWouldRefuseIsRefusedByName() {
        assertThatThrownBy(() -> make("store.segmentSize", 10_000_001))
                .hasMessage("store.segmentSize must be a multiple of 8, is 10000001");
    }

    private static void make(String name, long value) {
        Network network = Network.DEFAULT;
        Limits limits = Limits.DEFAULT;
        switch (name) {
            case "store.flushInterval" -> store((int) value, 0, 10_000);
            case "store.segmentSize" -> store(100, value, 10_000);
            case "store.checkpointInterval" -> store(100, 0, (int) value);
            case "network.port" -> network.withPort((int) value);
            case "network.heartbeat" ->
                new Network("127.0.0.1", 0, 1, 1, 100, (int) value, 1 << 20, 0, LoopTuning.DEFAULT);
            case "network.sendWindow" ->
                new Network(
                        "127.0.0.1",
                        0,
                        1,
                        network.maxConnections(),
                        network.handshakeTimeoutMillis(),
                        network.heartbeatMillis(),
                        (int) value,
                        network.compression(),
                        LoopTuning.DEFAULT);
            case "limits.maxMessage" ->
                new Limits(
                        (int) value,
                        limits.maxTransactionBytes(),
                        limits.maxTransactionMessages(),
                        limits.memoryBudgetBytes(),
                        limits.maxDestinations(),
                        limits.maxConsumersPerConnection(),
                        limits.maxUnsettledPerConsumer());
            case "limits.memoryBudget" -> limits.withMemoryBudget(value);
            default -> throw new AssertionError(name);
        }
    }

    private static void store(int flushInterval, long segmentSize, int checkpointInterval) {
        new Store(Flush.SYNC, flushInterval, segmentSize, 32 << 20, 0, checkpointInterval, 1 << 20, 0);
    }
}
