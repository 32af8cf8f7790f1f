package org.larchmq.server.monitor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.server.AdministeredBroker;
import org.larchmq.server.Shop;

@Tag("slow")
class FollowerMetricsTest {
    @TempDir
    private Path data;

    private static void awaitMetric(AdministeredBroker broker, String pattern) {
        await().atMost(Duration.ofMinutes(3))
                .untilAsserted(() -> assertThat(broker.get("/metrics").body()).containsPattern("\n" + pattern));
    }

    @Test
    void aFollowerHasEverySeriesThatAnAlertUses() throws Exception {
        try (var leader = AdministeredBroker.leader(data.resolve("a"));
                var follower = leader.follower(data.resolve("b"), "store.reserved=2MiB")) {
            String metrics = follower.get("/metrics").body();

            Pattern.compile("\\blarchmq_(?!bridge_)\\w+")
                    .matcher(Files.readString(Path.of("../deploy/alerts.yaml")))
                    .results()
                    .forEach(name -> assertThat(metrics).containsPattern("\n" + name.group() + "[ {]"));
            assertThat(metrics)
                    .containsPattern("\nlarchmq_disk_free_bytes [1-9]")
                    .contains("\nlarchmq_disk_reserved_bytes 2097152.0", "larchmq_check_status{check=\"disk\"} 0.0");
        }
    }

    @Test
    void aCheckThatListsOnlyProblemsPassesOnAHealthyFollower() throws Exception {
        try (var leader = AdministeredBroker.leader(data.resolve("a"));
                var follower = leader.follower(data.resolve("b"))) {
            await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
                var check = follower.larchmq("check", "circuits");
                assertThat(check.exitCode()).isZero();
                assertThat(check.err()).contains("has no result");
            });
        }
    }

    @Test
    void aFollowerReportsItsOwnFullDisk() throws Exception {
        long moreThanFree = Files.getFileStore(data).getTotalSpace() >> 20;
        try (var leader = AdministeredBroker.leader(data.resolve("a"))) {
            leader.follower(data.resolve("b")).close();
            try (var follower = leader.follower(data.resolve("b"), "store.reserved=" + moreThanFree + "MiB")) {
                awaitMetric(follower, "larchmq_check_status\\{check=\"disk\"} 2");

                var check = follower.larchmq("check", "disk");
                assertThat(check.out()).contains("this follower");
                assertThat(check.exitCode()).isEqualTo(2);
            }
        }
    }

    @Test
    @Tag("soak")
    void aFollowerReportsTheDamageThatItsScrubFinds() throws Exception {
        try (var leader = AdministeredBroker.leader(data.resolve("a"));
                var follower = leader.follower(data.resolve("b"));
                Shop shop = new Shop(leader.port())) {
            shop.send("damaged-here", 3);

            await().atMost(Duration.ofMinutes(3))
                    .pollInterval(Duration.ofSeconds(1))
                    .untilAsserted(() -> {
                        // in each round, because damage to an entry that is not yet applied may be repaired without the
                        // scrub
                        overwrite(follower.data, "damaged-here");
                        assertThat(follower.get("/metrics").body())
                                .containsPattern("\nlarchmq_scrub_damaged_places [1-9]");
                    });
        }
    }

    @Test
    @Tag("soak")
    void aStandaloneBrokerFindsCorruptionThatAppearsAfterItsStart() throws Exception {
        try (var broker = new AdministeredBroker(data.resolve("a")).start()) {
            broker.call("destination create", "destination", "orders");
            broker.call("message send", "destination", "orders", "text", "damaged-here");
            assertThat(broker.get("/metrics").body()).contains("\nlarchmq_scrub_damaged_places 0");
            overwrite(broker.data, "damaged-here");

            await().atMost(Duration.ofSeconds(50))
                    .pollInterval(Duration.ofSeconds(1))
                    .untilAsserted(() ->
                            assertThat(broker.get("/metrics").body()).contains("\nlarchmq_scrub_damaged_places 1"));
            assertThat(broker.larchmq("check", "disk").out()).contains("1 corrupt range");
        }
    }

    private static void overwrite(Path directory, String text) throws Exception {
        Path segment = directory.resolve("commitlog/00000000000000000000.log");
        int position = Files.readString(segment, StandardCharsets.ISO_8859_1).indexOf(text);
        if (position < 0) return;
        try (var file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.allocate(1), position);
        }
    }
}
