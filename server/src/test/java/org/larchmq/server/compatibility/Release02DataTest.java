package org.larchmq.server.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.server.AdministeredBroker;

/** Data directories of release 0.2, in format 6, open in place with all their contents. */
class Release02DataTest {
    @TempDir
    Path data;

    @Test
    void directoryOfAKilledBrokerOpens() throws Exception {
        try (var broker = Fixtures.start(Fixtures.unpack("0.2/killed", data))) {
            assertWhole("0.2/killed", broker);
        }
    }

    @Test
    @Tag("slow")
    void directoryOfAStoppedBrokerOpens() throws Exception {
        try (var broker = Fixtures.start(Fixtures.unpack("0.2/clean", data))) {
            assertWhole("0.2/clean", broker);
        }
    }

    @Test
    @Tag("slow")
    void killedClusterMemberLeadsAgain() throws Exception {
        Fixtures.unpack("0.2/member", data);
        Files.delete(data.resolve("users.yaml")); // a cluster has its users in the log
        try (var broker = AdministeredBroker.leader(data, "store.segmentSize=1MiB", "redelivery.maxDeliveries=3")) {
            assertWhole("0.2/member", broker);
            Fixtures.assertClusterJson("0.2", broker);
        }
    }

    private static void assertWhole(String fixture, AdministeredBroker broker) throws Exception {
        Fixtures.assertContents(fixture, broker);
        assertThat(broker.items("destination settings"))
                .containsExactly(Map.of("name", "limit.messages", "value", "5000", "origin", "queue://orders"));
    }
}
