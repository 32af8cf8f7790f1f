package org.larchmq.server.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.server.ClassDataArchive;
import org.larchmq.server.json.Json;
import org.larchmq.server.monitor.AdminException;

@Tag("slow")
@ExtendWith(ClassDataArchive.class)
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
            eventually(() -> follower.logIn("ann", password).call("settings", Map.of())); // compares the users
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
            assertThat(TestBrokers.run(
                            "send", "other", "x", "--data", brokers.get(2).data.toString()))
                    .contains("exit code 0", "Sent 1 message");

            eventually(() -> assertThat(destinationMetrics(follower))
                    .contains("larchmq_destinations_shown 0.0")
                    .doesNotContain("queue://orders"));

            String healthWithLeader = health(follower);

            brokers.get(0).process.kill();
            eventually(() -> assertThat(Json.object(
                            follower.call("destination show", orders).get("figures")))
                    .containsEntry("paused", true));

            eventually(() -> assertThat(follower.call("overview", Map.of()).get("summary"))
                    .asString()
                    .contains("2 of 3 brokers, but 1 check needs attention"));

            for (String operation : List.of("job show", "job cancel")) {
                eventually(() -> assertThatThrownBy(() -> follower.call(operation, Map.of("id", 1)))
                        .hasMessageContainingAll("a change of the leader interrupts", "start it again"));
            }

            brokers.get(1).process.kill();
            eventually(() -> assertThat(follower.call("overview", Map.of()).get("summary"))
                    .asString()
                    .startsWith("The cluster has no leader"));
            assertThatThrownBy(() -> follower.call("destination resume", orders))
                    .hasMessageContaining("needs the cluster leader");
            assertThatThrownBy(() -> follower.call("job cancel", Map.of("id", 1)))
                    .hasMessageContaining("needs the cluster leader");
            assertThatThrownBy(() -> follower.call("audit", Map.of("leader", true)))
                    .hasMessageContaining("needs the cluster leader");

            SoftAssertions softly = new SoftAssertions();
            softly.assertThat(healthWithLeader).contains("\"lag\"", "\"leader\":\"ok\"");
            softly.assertThat(follower.call("check", Map.of()).toString()).contains("name=leader, status=critical");
            eventually(() -> assertThat(health(follower)).contains("\"ready\":\"critical\""));
            softly.assertThat(health(follower)).contains("\"leader\":\"critical\"");
            follower.logIn("ann", password).call("settings", Map.of()); // the leader was lost a moment ago
            assertOnlyTheOwnerIsServedAfterARestart(brokers, password, softly);
            softly.assertAll();
        }
    }

    private static void assertOnlyTheOwnerIsServedAfterARestart(
            TestBrokers brokers, String password, SoftAssertions softly) throws Exception {
        brokers.get(2).process.kill();
        brokers.startAgain(brokers.get(2), brokers.get(1));
        AdminClient owner =
                AdminClient.of(RunningBroker.read(brokers.get(2).data).orElseThrow());
        eventually(() -> owner.call("settings", Map.of()));
        eventually(() -> owner.logIn("ann", password));
        softly.assertThatThrownBy(() -> owner.logIn("ann", password).call("settings", Map.of()))
                .hasMessageContaining("may be out of date");
    }

    private static String health(AdminClient broker) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(broker.url() + "/health/checks"))
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body()
                .replaceAll("\\s", "");
    }

    private static String destinationMetrics(AdminClient broker) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(broker.url() + "/metrics?destination=*"))
                .header("Authorization", "Bearer " + broker.token())
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }
}
