package org.larchmq.server.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.settings.Authenticator;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.settings.HeapLimit;
import org.larchmq.server.config.Configuration;
import org.larchmq.server.config.Configuration.Given;

class SmallMemoryTest {
    private static Configuration load(Given... given) {
        return Configuration.load(Optional.empty(), Map.of(), List.of(given));
    }

    @Test
    void defaultsFollowASmallHeapAndExplicitValuesStay() {
        BrokerSettings settings = load(Given.parse("schedule.max=10000000"), Given.parse("limits.maxHeapPercent=50"))
                .fitToHeap(160 << 20)
                .brokerSettings(Path.of("data"), Authenticator.anonymousOnly());
        assertThat(settings.limits().maxDestinations()).isEqualTo(16_384);
        assertThat(settings.network().maxConnections()).isEqualTo(2_560);
        assertThat(settings.store().tailMemoryBytes()).isEqualTo(11 << 20);
        assertThat(settings.schedule().max()).isEqualTo(10_000_000);
        assertThat(settings.limits().heap().thresholdBytes(HeapLimit.Level.FULL))
                .isEqualTo(80 << 20);
    }

    @Test
    void aLargeHeapHasTheDocumentedDefaults() {
        assertThat(load().fitToHeap(4L << 30).values()).isEqualTo(load().values());
    }

    @Test
    void tooLittleMemoryIsRefusedUnlessTheUserHasChosenTheHeap() {
        assertThat(new ProcessMemory(256, true, 96, 64).refusal().orElseThrow())
                .contains("256 MiB", "at least 384 MiB");
        var chosen = new ProcessMemory(256, false, 96, 96);
        assertThat(chosen.refusal()).isEmpty();
        assertThat(chosen.warning().orElseThrow()).contains("may kill");
        for (var fitting : List.of(new ProcessMemory(384, true, 96, 64), new ProcessMemory(0, false, 4096, 4096))) {
            assertThat(fitting.refusal().or(fitting::warning)).isEmpty();
        }
    }
}
