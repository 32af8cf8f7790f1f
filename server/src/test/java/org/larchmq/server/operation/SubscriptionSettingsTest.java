package org.larchmq.server.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.larchmq.server.AdministeredBroker;
import org.larchmq.server.AdministeredBroker.Ran;
import org.larchmq.server.process.AdminClient;

class SubscriptionSettingsTest {
    private static AdministeredBroker broker;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        Files.writeString(directory.resolve("larchmq.yaml"), """
                destinations.rules:
                  "topic://orders.>":
                    consumers.rate: 5/s
                    subscriptions:
                      com.shop.Audit:
                        paused: true
                        redelivery:
                          delays: [1s, 1min]
                      "till:a/b":
                        consumers.rate: 1/2s
                    subscriptions.warehouse.redelivery.maxDeliveries: 3
                """);
        broker = new AdministeredBroker(directory).start();
        run("subscription create orders.eu com.shop.Audit");
        run("subscription create orders.eu a/b --client till");
        run("subscription create orders.eu warehouse");
        run("subscription create prices mail");
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    private static String run(String line) {
        Ran ran = broker.larchmq(line.split(" "));
        assertThat(ran.exitCode()).as("%s", ran).isZero();
        return ran.out();
    }

    private static Map<Object, Object> settings(String name, String client) throws IOException {
        return broker.items("subscription settings", "topic", "orders.eu", "name", name, "client", client).stream()
                .collect(Collectors.toMap(row -> row.get("name"), row -> row.get("value")));
    }

    private static Object isPaused(String name) throws IOException {
        return broker.items("subscription list", "search", name).get(0).get("paused");
    }

    @Test
    void aSettingOfTheTopicNamesTheSubscriptionsThatOverrideIt() {
        for (String topics : List.of("orders.eu", "orders.*", "*.eu", "#"))
            assertThat(run("destination set topic://" + topics + " redelivery.maxDeliveries 2 --dry-run"))
                    .containsOnlyOnce("subscription 'warehouse' of topic://orders.>");
        for (String other : List.of(
                "topic://orders redelivery.maxDeliveries 2",
                "queue://orders.eu redelivery.maxDeliveries 2",
                "topic://orders.eu subscriptions.warehouse.redelivery.maxDeliveries 2",
                "topic://orders.eu paused true"))
            assertThat(run("destination set " + other + " --dry-run")).doesNotContain("Warning");

        run("subscription set prices mail consumers.timeout 1h");
        assertThat(run("destination set topic://prices consumers.timeout 2h --dry-run"))
                .contains("subscription 'mail' of topic://prices");
        run("subscription unset prices mail consumers.timeout");
        assertThat(run("destination set topic://prices consumers.timeout 2h --dry-run"))
                .doesNotContain("Warning");
    }

    @Test
    void theConfigurationFileSetsThemAndRunTimeValuesOverrideIt() throws IOException {
        assertThat(settings("com.shop.Audit", ""))
                .containsEntry("redelivery.delays", "1s, 1min")
                .containsEntry("consumers.rate", "5/s");
        assertThat(settings("a/b", "till")).containsEntry("consumers.rate", "1/2s");

        run("subscription set orders.eu warehouse redelivery.maxDeliveries 9 --dry-run");
        assertThat(settings("warehouse", "")).containsEntry("redelivery.maxDeliveries", "3");
        assertThat(run("subscription set orders.eu warehouse redelivery.maxDeliveries 7"))
                .contains("Set redelivery.maxDeliveries of subscription 'warehouse' of topic://orders.eu to 7");
        assertThat(settings("warehouse", "")).containsEntry("redelivery.maxDeliveries", "7");
        run("subscription unset orders.eu warehouse redelivery.maxDeliveries");
        assertThat(settings("warehouse", "")).containsEntry("redelivery.maxDeliveries", "3");
    }

    @Test
    void resumeAndPauseOverrideTheFile() throws IOException {
        assertThat(isPaused("Audit")).isEqualTo(true);
        run("subscription resume orders.eu com.shop.Audit");
        assertThat(isPaused("Audit")).isEqualTo(false);
        assertThat(run("subscription settings orders.eu com.shop.Audit")).containsPattern("paused +false +run time");

        run("subscription pause orders.eu com.shop.Audit");

        assertThat(isPaused("Audit")).isEqualTo(true);
        assertThat(run("subscription settings orders.eu com.shop.Audit")).containsPattern("paused +true +run time");
        run("subscription unset orders.eu com.shop.Audit paused");
        assertThat(isPaused("Audit")).isEqualTo(true);
        assertThat(run("destination settings")).doesNotContain("Audit");
    }

    @Test
    void aSubscriptionsOwnPauseOutlastsThatOfAPattern() throws IOException {
        run("subscription create stock.eu ledger");
        run("destination set topic://stock.> subscriptions.ledger.paused true");
        run("subscription pause stock.eu ledger");

        run("destination unset topic://stock.>");

        assertThat(isPaused("ledger")).isEqualTo(true);
        run("subscription resume stock.eu ledger");
        assertThat(isPaused("ledger")).isEqualTo(false);
        assertThat(run("destination settings")).doesNotContain("ledger");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            topic://depot.> paused                     | destination resume topic://depot.eu  | depot.eu | picker
            topic://yard.> subscriptions.crane.paused  | subscription resume yard.eu crane    | yard.eu  | crane
            """)
    void resumeUnderAPausedPatternNamesTheCommandThatEndsTheExemption(
            String rule, String resume, String topic, String name) throws IOException {
        run("subscription create " + topic + " " + name);
        assertThat(run(resume)).doesNotContain("unset");
        run("destination set " + rule + " true");

        String remedy = run(resume).replaceFirst("(?s).*run: larchmq ", "");

        assertThat(isPaused(name)).isEqualTo(false);
        run(remedy.replace("'", "").strip());
        assertThat(isPaused(name)).isEqualTo(true);
    }

    @Test
    void aGroupWhoseNameLacksItsTopicGetsAWarning() {
        assertThat(run("subscription create jobs workers --kind group --dry-run"))
                .contains("'workers@jobs'");
        assertThat(run("subscription create jobs workers@jobs --kind group --dry-run"))
                .doesNotContain("RocketMQ");
    }

    @Test
    void deletingASubscriptionNamesTheSettingsThatStay() {
        run("subscription create prices sms");
        run("subscription pause prices sms");

        assertThat(run("subscription delete sms --yes")).contains("its settings (paused)");

        run("subscription unset prices sms paused");
    }

    @Test
    void resumeNamesThePauseOfTheTopic() throws IOException {
        run("destination pause topic://prices");
        assertThat(run("subscription resume prices mail")).contains("larchmq destination resume 'topic://prices'");

        run("destination resume topic://prices");

        assertThat(isPaused("mail")).isEqualTo(false);
    }

    @Test
    void pausingNeedsThePermissionToManageTheTopicAndSettingNeedsARole() throws IOException {
        run("role add clerk");
        run("permission grant clerk manage topic://orders.#");
        AdminClient clerk = broker.addUser("clerk", "clerk");
        Map<String, Object> warehouse = Map.of("topic", "orders.eu", "name", "warehouse");

        clerk.call("subscription pause", warehouse);
        clerk.call("subscription resume", warehouse);

        assertThatThrownBy(() -> clerk.call("subscription pause", Map.of("topic", "prices", "name", "mail")))
                .hasMessageContaining("may not");
        assertThatThrownBy(() -> clerk.call("subscription set", warehouse)).hasMessageContaining("may not");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            subscription set orders.eu warehuose consumers.rate 5/s               | has no subscription
            subscription set prices warehouse consumers.rate 5/s                  | has no subscription
            subscription pause orders.eu a/b                                      | client IDs
            subscription set orders.eu warehouse consumers.rate 0/s               | such as 50/s
            subscription set orders.eu warehouse consumers.rate                   | value
            subscription set orders.eu warehouse rate 5/s                         | did you mean
            subscription set orders.eu warehouse limit.messages 5                 | applies to the whole topic
            subscription set orders.eu warehouse paused true --selector a=1       | one change
            subscription unset orders.eu warehouse consumers.timeout              | at run time
            subscription pause queue://orders warehouse                           | only topics have subscriptions
            """)
    void aMistakeIsRefusedWithItsReason(String line, String reason) {
        Ran ran = broker.larchmq(line.split(" "));

        assertThat(ran.exitCode()).isNotZero();
        assertThat(ran.err()).contains(reason);
    }
}
