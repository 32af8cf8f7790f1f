package org.larchmq.server.monitor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.cluster.status.SiteStatus;
import org.larchmq.server.AdministeredBroker;
import org.larchmq.server.SiteBrokers;

@Tag("soak")
class TwoActiveSitesTest {
    @TempDir
    private Path data;

    @Test
    void bothFailTheirChecksWithOneRemedyThatWorks() throws Exception {
        try (var brokers = new SiteBrokers(data, "store.segmentSize=1MiB")) {
            leaveTwoStandbys(brokers);
            brokers.stop(promote(brokers, "west"));
            var east = promote(brokers, "east");
            var west = brokers.launch("main", "west", "");

            for (var broker : List.of(east, west)) {
                eventually(() -> {
                    var check = broker.larchmq("check", "sites");
                    assertThat(check.out()).contains("Both sites, 'east' and 'west', are active");
                    assertThat(check.exitCode()).isEqualTo(2);
                    assertThat(broker.get("/metrics").body())
                            .contains("\nlarchmq_separate_cluster 1.0", "larchmq_check_status{check=\"sites\"} 2.0");
                    assertThat(broker.larchmq("cluster", "status").out()).contains("shop: degraded", "both sites");
                    assertThat(broker.larchmq("site", "status").out())
                            .containsPattern("east +active")
                            .containsPattern("west +active");
                });
            }
            eventually(() -> assertThat(warnings(east))
                    .isEqualTo(warnings(west))
                    .singleElement()
                    .asString()
                    .contains("keep 'east'", "aside and keep them"));

            eventually(() ->
                    assertThat(east.larchmq("site", "switch", "west").err()).contains("both sites"));

            String fencedReplica = SiteStatus.of(
                            east.broker().inspection().cluster().get().orElseThrow(), "west")
                    .replicas()
                    .get(0)
                    .address();
            brokers.stop(west);
            Files.move(west.data, data.resolve("kept"));
            brokers.start("main", "west", "");
            // the new replica has another port, so it does not take the place of the old one
            eventually(() -> assertThat(
                            east.larchmq("cluster", "remove", fencedReplica).exitCode())
                    .isZero());
            awaitStandby(east);
            eventually(() -> assertThat(east.get("/metrics").body())
                    .contains("\nlarchmq_separate_cluster 0.0", "larchmq_check_status{check=\"sites\"} 0.0"));
        }
    }

    /** Gives each site a directory that cannot elect a leader, as a link failure in the middle of a switchover does. */
    private void leaveTwoStandbys(SiteBrokers brokers) throws Exception {
        var east = brokers.start("main", "east", "");
        var west = brokers.start("main", "west", "");
        switchTo(west, "west");
        brokers.stop(east);
        copy(east.data, data.resolve("standby"));
        east = brokers.start("main", "east", "");
        switchTo(east, "east");
        brokers.stop(west);
        brokers.stop(east);
        Files.move(east.data, data.resolve("active"));
        Files.move(data.resolve("standby"), east.data);
    }

    private static void switchTo(AdministeredBroker target, String site) {
        eventually(() ->
                assertThat(target.larchmq("site", "switch", site).exitCode()).isZero());
        // the recovery point passes the switchover only when the new standby has all of it
        long switchedMillis = System.currentTimeMillis();
        eventually(() -> assertThat(SiteStatus.standbyOf(
                                target.broker().inspection().cluster().get().orElseThrow())
                        .flatMap(SiteStatus::recoveryPoint))
                .hasValueSatisfying(point -> assertThat(point.atMillis()).isGreaterThan(switchedMillis)));
    }

    private static AdministeredBroker promote(SiteBrokers brokers, String site) throws Exception {
        var broker = brokers.launch("main", site, "");
        eventually(() -> assertThat(
                        broker.larchmq("site", "promote", site, "--accept-loss").out())
                .contains("Site '" + site + "' is active"));
        return broker;
    }

    private static List<String> warnings(AdministeredBroker broker) {
        var ran = broker.larchmq("site", "status");
        assertThat(ran.exitCode()).isOne();
        String status = ran.out();
        assertThat(status).startsWith("Both sites are active.");
        return status.lines().filter(line -> line.startsWith("Warning")).toList();
    }

    private static void awaitStandby(AdministeredBroker broker) {
        eventually(() -> assertThat(broker.larchmq("site", "status").out()).contains("is ready"));
    }

    private static void copy(Path from, Path to) throws IOException {
        try (var files = Files.walk(from)) {
            for (Path file : files.toList()) Files.copy(file, to.resolve(from.relativize(file)));
        }
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(Duration.ofMinutes(3))
                .ignoreExceptionsInstanceOf(AdminException.class)
                .untilAsserted(assertion);
    }
}
