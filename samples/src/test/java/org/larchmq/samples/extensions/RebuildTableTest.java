package org.larchmq.samples.extensions;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.embedded.EmbeddedLarchMQ;

class RebuildTableTest {
    @Test
    void replayRestoresTheTable() throws Exception {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (EmbeddedLarchMQ broker = EmbeddedLarchMQ.builder()
                .settings(settings -> settings.with(DestinationSettings.RETENTION_TIME, "7d"))
                .start()) {
            RebuildTable.run(broker.connectionFactory(), new PrintStream(out, true, StandardCharsets.UTF_8));
        }
        assertThat(out.toString(StandardCharsets.UTF_8).lines())
                .containsExactly(
                        "built: [order-4711 shipped, order-4712 cancelled]",
                        "lost: []",
                        "rebuilt from 5 events: [order-4711 shipped, order-4712 cancelled]");
    }
}
