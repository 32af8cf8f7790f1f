package org.larchmq.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.server.AdministeredBroker;
import org.larchmq.server.AdministeredBroker.Ran;

/** Run-time destination settings in a cluster with two shards. */
@NullMarked
@Tag("slow")
class ShardedSettingsTest {
    @Test
    void aDormantTopicIsPausedAndResumedOnAnyShard(@TempDir Path directory) throws Exception {
        try (var main = AdministeredBroker.leader(directory.resolve("main"));
                var b = main.shard("b", directory.resolve("b"))) {
            eventually(() -> run(main, "placement set idle.far --shards b"));
            eventually(() -> run(main, "destination set topic://idle.> deleteUnusedAfter 1s"));
            run(main, "destination create topic://idle.near --mqtt");
            run(main, "destination create topic://idle.far --mqtt");
            eventually(() -> assertThat(run(main, "destination list")).doesNotContain("idle."));

            for (String topic : new String[] {"topic://idle.near", "topic://idle.far"}) {
                run(b, "destination pause " + topic);
                assertThat(run(main, "destination settings")).contains(topic);
                run(b, "destination resume " + topic);
                assertThat(run(main, "destination settings")).doesNotContain(topic);
                // the topic is still dormant
                run(main, "destination delete --yes " + topic);
                assertThat(b.larchmq("destination", "pause", topic).err()).contains("there is no topic");
                assertThat(b.larchmq("destination", "resume", topic).err()).contains("there is no topic");
            }
        }
    }

    @Test
    void aPatternThatCoversADeadLetterQueueComesWithARemedy(@TempDir Path directory) throws Exception {
        try (var main = AdministeredBroker.leader(directory.resolve("main"));
                var b = main.shard("b", directory.resolve("b"))) {
            eventually(() -> run(b, "check shards"));

            assertThat(run(b, "destination set queue://* consumers.exclusive true --dry-run"))
                    .containsOnlyOnce("larchmq destination set 'queue://DLQ' consumers.exclusive false");
            assertThat(run(main, "destination set queue://# lastValue.key isin --dry-run"))
                    .contains("larchmq destination set 'queue://DLQ' lastValue.key none");
            run(main, "destination set queue://DLQ consumers.exclusive false");
            assertThat(run(b, "destination set queue://* consumers.exclusive true"))
                    .doesNotContain("every shard");
            assertThat(run(b, "destination set queue://orders.eu expiry.queue late"))
                    .containsOnlyOnce("larchmq destination set 'queue://late' consumers.exclusive false");
        }
    }

    private static String run(AdministeredBroker broker, String command) {
        Ran ran = broker.larchmq(command.split(" "));
        assertThat(ran.exitCode()).as("%s: %s", command, ran).isZero();
        return ran.out();
    }

    private static void eventually(Runnable assertion) {
        await().atMost(Duration.ofMinutes(1)).untilAsserted(assertion::run);
    }
}
