package org.larchmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.server.AdministeredBroker;
import org.larchmq.server.Shop;

class RetentionChangeTest {
    private static final String WARNING = "shortens the retention of queue://events.b, with 3 retained messages";

    @Test
    void aChangeThatShortensARetentionSaysSoAndItsDryRunReleasesNothing(@TempDir Path data) throws Exception {
        try (var broker = new AdministeredBroker(data).start();
                Shop shop = new Shop(broker.port())) {
            broker.larchmq("destination", "set", "events.>", "retention.time", "7d");
            broker.larchmq("destination", "set", "events.a", "retention.time", "30d");
            shop.send("events.a", 2);
            shop.send("events.b", 3);

            assertThat(run(broker, "set events.> retention.time 1ms --dry-run")).contains("Would set", WARNING);
            assertThat(run(broker, "set events.b retention.size 1B --dry-run")).contains(WARNING);
            assertThat(run(broker, "unset events.> --dry-run")).contains("Would unset", WARNING);
            assertThat(run(broker, "set events.> retention.time 8d")).doesNotContain("shortens");
            assertThat(broker.items("message browse", "queue", "events.b", "retained", true))
                    .hasSize(3);

            assertThat(run(broker, "unset events.>")).contains("Unset", WARNING);
            assertThat(broker.items("destination retention")).hasSize(1);
        }
    }

    private static String run(AdministeredBroker broker, String words) {
        return broker.larchmq(("destination " + words).split(" ")).out();
    }
}
