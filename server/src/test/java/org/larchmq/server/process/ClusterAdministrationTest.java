package org.larchmq.server.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.server.json.Json;
import org.larchmq.server.monitor.AdminException;

class ClusterAdministrationTest {
    private static void eventually(org.awaitility.core.ThrowingRunnable assertion) {
        await().atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofMillis(300))
                .ignoreExceptionsInstanceOf(AdminException.class)
                .untilAsserted(assertion);
    }

    @Test
    void anyBrokerAnswersForTheClusterAlsoAfterItsLeaderHasDied(@TempDir Path directory) throws Exception {
        try (TestBrokers brokers = new TestBrokers(directory)) {
            brokers.startThree();
            AdminClient follower =
                    AdminClient.of(RunningBroker.read(brokers.get(2).data).orElseThrow());
            String password = UUID.randomUUID().toString();
            Map<String, String> orders = Map.of("destination", "orders");
            eventually(() -> follower.call("destination create", orders));
            eventually(() -> follower.call(
                    "user set", Map.of("user", "ann", "password", password, "roles", List.of("operator"))));
            eventually(() -> follower.logIn("ann", password).call("destination pause", orders));
            eventually(() -> assertThat(follower.call("overview", Map.of()).get("summary"))
                    .asString()
                    .contains("3 of 3 brokers"));
            eventually(() -> assertThatThrownBy(() -> follower.call("destination show", Map.of("destination", "none")))
                    .hasMessageContaining("there is no queue 'none'"));

            eventually(() ->
                    assertThat(follower.call("check", Map.of()).toString()).contains("name=lag", "follows the leader"));
            eventually(() -> assertThat(
                            follower.call("audit", Map.of("leader", true)).toString())
                    .contains("destination.pause"));
            assertThat(brokers.run(
                            "send", "orders", "x", "--data", brokers.get(2).data.toString()))
                    .contains("larchmq message send");

            brokers.get(0).process.kill();
            eventually(() -> assertThat(Json.object(
                            follower.call("destination show", orders).get("figures")))
                    .containsEntry("paused", true));

            eventually(() -> assertThat(follower.call("overview", Map.of()).get("summary"))
                    .asString()
                    .contains("2 of 3 brokers, but 1 check needs attention"));

            brokers.get(1).process.kill();
            eventually(() -> assertThat(follower.call("overview", Map.of()).get("summary"))
                    .asString()
                    .startsWith("Nobody leads"));
            assertThatThrownBy(() -> follower.call("destination resume", orders))
                    .hasMessageContaining("needs the leader");
            assertThatThrownBy(() -> follower.call("job cancel", Map.of("id", 1)))
                    .hasMessageContaining("needs the leader");
            assertThatThrownBy(() -> follower.call("audit", Map.of("leader", true)))
                    .hasMessageContaining("needs the leader");
        }
    }
}
