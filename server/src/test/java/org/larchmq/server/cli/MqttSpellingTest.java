package org.larchmq.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;
import static org.larchmq.protocol.mqtt.MqttTestClient.v5;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.protocol.mqtt.MqttTestClient;
import org.larchmq.protocol.stomp.StompTestClient;
import org.larchmq.routing.RulePatterns;
import org.larchmq.server.AdministeredBroker;
import org.larchmq.server.security.RulesYaml;
import org.slf4j.LoggerFactory;

/** MQTT's spelling of a name or pattern earns a hint, and following the hint has the effect that was meant. */
@Timeout(120)
class MqttSpellingTest {
    private static AdministeredBroker broker;
    private static AdministeredBroker shard;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        broker = AdministeredBroker.leader(data.resolve("main"), "mqtt.port=0", "stomp.port=0");
        shard = broker.shard("b", data.resolve("b"));
        await().atMost(Duration.ofMinutes(1))
                .until(() -> broker.larchmq("placement", "set", "far.>", "--shards=b")
                                .exitCode()
                        == 0);
        broker.call("permission revoke", "role", "loopback", "permissions", "all", "pattern", "#");
        broker.call("permission grant", "role", "everybody", "permissions", "all", "pattern", "open.#");
    }

    @AfterAll
    static void stop() {
        shard.close();
        broker.close();
    }

    private static String hintIn(Object output) {
        Matcher hint = Pattern.compile("(?:[Ww]rite|as in) '([^']+)'").matcher(output.toString());
        assertThat(hint.find()).as("a hint in %s", output).isTrue();
        return hint.group(1);
    }

    private static void run(String... words) {
        var ran = broker.larchmq(words);
        assertThat(ran.exitCode()).as(ran.err()).isZero();
    }

    private static MqttTestClient connect() {
        return MqttTestClient.connect(broker.protocolPort("mqtt.port"), v5(""));
    }

    @ParameterizedTest
    @CsvSource({
        "topic://a/#, a/eu",
        "topic://b/.#, b/eu",
        "c/#, c",
        "topic://d/+/state, d/7/state",
        "e/+, e/7",
        "topic://f/eu, f/eu",
        "g/eu, g/eu",
        "topic://h/1.2/#, h/1.2/x",
        "topic:///i/#, /i/x",
        "topic://j/*, j/x",
        "topic://k/>, k/x/y",
        "topic://l.+.state, l/7/state",
        "+/m, x/m",
        "$share/workers/n/#, n/x",
        "topic://o/eu.#, o/eu/x",
        "topic://p/c%2B%2B/#, p/c%2B%2B/x"
    })
    void theHintsForAGrantASettingAndARuleCoverTheTopic(String typed, String topic, @TempDir Path directory)
            throws Exception {
        try (var device = connect()) {
            String granted = hintIn(broker.larchmq("permission", "grant", "everybody", "send,create", typed));
            assertThatThrownBy(() -> device.publish(topic, "x", 1)).hasMessageContaining("lacks the permission");
            run("permission", "grant", "everybody", "send,create", granted);
            String set = hintIn(broker.larchmq("destination", "set", typed, "readOnly", "true"));
            device.publish(topic, "x", 1);
            run("destination", "set", set, "readOnly", "true");
            assertThatThrownBy(() -> device.publish(topic, "x", 1)).hasMessageContaining("read-only");

            Path file = Files.writeString(
                    directory.resolve("larchmq.yaml"),
                    "destinations.rules:\n  \"" + typed + "\":\n    readOnly: true\n");
            assertThat(hintIn(AdministeredBroker.run("config", "--config", file.toString())
                            .err()))
                    .isEqualTo(set);
        }
    }

    @Test
    void aUsersFileGetsTheHintWithItsPlaceholder() {
        assertThatThrownBy(() -> RulesYaml.parse("roles: {device: {'devices/${user}/#': send}}"))
                .hasMessageContaining("write 'topic://devices.${user}.#'");
    }

    @Test
    void theHintsOfCommandsAndMetricsFindTheTopic() {
        try (var device = connect()) {
            device.subscribe("open/door.7", 1);
            for (String typed : List.of("open/door.7", "topic://open/door.7")) {
                run("destination", "show", hintIn(broker.larchmq("destination", "show", typed)));
                run("permission", "test", "", "send", hintIn(broker.larchmq("permission", "test", "", "send", typed)));
                run("export", hintIn(broker.larchmq("export", typed)));
            }
            assertThat(broker.larchmq("destination", "list", "--search", "open/door")
                            .out())
                    .contains("open.door/7");
            assertThat(metrics(hintIn(metrics("open/+")))).contains("open.door/7");
            run("send", hintIn(broker.larchmq("send", "topic://open/door.7", "lost")), "found");
            assertThat(device.take().text()).isEqualTo("found");
        }
    }

    private static String metrics(String pattern) {
        return broker.http(
                        "GET",
                        "/metrics?destination=" + URLEncoder.encode(pattern, UTF_8),
                        "Bearer " + broker.owner,
                        "")
                .body();
    }

    @ParameterizedTest
    @ValueSource(strings = {"plant/#", "topic://plant/+/state", "plant/7/state"})
    void theHintOfAPlacementCoversTheTopic(String typed) {
        String pattern = hintIn(broker.larchmq("placement", "set", typed, "--shards=b", "--dry-run"));
        run("placement", "set", pattern, "--shards=b", "--dry-run");
        assertThat(RulePatterns.covers(pattern, "plant.7.state")).isTrue();
    }

    @Test
    void theHintOfAStompSubscriptionReceivesTheTopic() {
        try (var refused = StompTestClient.connect(broker.protocolPort("stomp.port"));
                var stomp = StompTestClient.connect(broker.protocolPort("stomp.port"));
                var device = connect()) {
            stomp.subscribe(
                    "1", "/topic/" + hintIn(catchThrowable(() -> refused.subscribe("1", "/topic/open/+/v1.2"))));
            device.publish("open/7/v1.2", "found", 1);
            assertThat(stomp.receive().text()).isEqualTo("found");
        }
    }

    @ParameterizedTest
    @CsvSource({"topic://q/%u/#, q/ann/x", "topic://r.%c.#, r/ann/x", "s/%u/%c, s/ann/ann", "t.dev-%u, t/dev-ann"})
    void theHintForAPlaceholderOfMosquittoCoversTheUsersTopic(String typed, String topic) throws Exception {
        broker.call("user set", "user", "ann");
        broker.setPassword("ann", broker.password);
        run(
                "permission",
                "grant",
                "everybody",
                "send,create",
                hintIn(broker.larchmq("permission", "grant", "everybody", "send,create", typed)));
        try (var device = MqttTestClient.connect(
                broker.protocolPort("mqtt.port"), v5("ann").user("ann", broker.password))) {
            device.publish(topic, "x", 1);
            assertThatThrownBy(() -> device.publish(topic.replace("ann", "bob"), "x", 1))
                    .hasMessageContaining("lacks the permission");
        }
    }

    @Test
    void theRemedyForABareNameIsTheTopicThatMqttUses() {
        run(
                "destination",
                "set",
                hintIn(broker.larchmq("destination", "set", "open/bare", "mqtt.maxQueued", "4321")),
                "mqtt.maxQueued",
                "4321");
        run("destination", "create", hintIn(broker.larchmq("destination", "create", "open/bare", "--mqtt")), "--mqtt");
        assertThat(broker.larchmq("destination", "show", "topic://open.bare").out())
                .contains("4321");
    }

    @ParameterizedTest
    @ValueSource(strings = {"topic://devices.pump7/plant/example.#", "topic://devices.pump7/plant/example.state"})
    void aDottedLevelInTheBrokersSpellingGetsNoHint(String typed) {
        assertThat(broker.larchmq("destination", "set", typed, "readOnly", "true")
                        .out())
                .startsWith("Set")
                .doesNotContain("Warning");
    }

    @Test
    void theHintsOfASubscriptionAndOfListingsFindItsMessages() {
        String typed = "topic://open/w/#";
        var refused = broker.larchmq("subscription", "create", typed, "watcher");
        run("subscription", "create", hintIn(refused.err()), "watcher");
        String listed = hintIn(broker.larchmq("subscription", "list", "--destination", typed));
        assertThat(broker.larchmq("subscription", "list", "--destination", listed)
                        .out())
                .contains("watcher");
        assertThat(hintIn(broker.larchmq("destination", "settings", "--destination", typed)))
                .isEqualTo(listed);
        run("subscription", "create", "open/literal/#", "literal", "--literal");
    }

    @Test
    void anAdministratorRetainsAValueOnANewTopicAndFindsIt() {
        String[] send = {"message", "send", "topic://open.kept", "on", "--properties", "JMS_LARCH_RETAIN=true"};
        assertThat(broker.larchmq(send).err()).contains("larchmq destination create");
        run("destination", "create", "topic://open.kept");
        run(send);
        try (var device = connect()) {
            device.subscribe("open/kept", 1);
            assertThat(device.take().text()).isEqualTo("on");
        }
        for (String typed : List.of("open.kept", "open.*", "open.#", "open.>", "topic://open.kept")) {
            String filter = hintIn(broker.larchmq("mqtt", "retained", "list", "--filter", typed));
            assertThat(broker.larchmq("mqtt", "retained", "list", "--filter", filter)
                            .out())
                    .contains("open/kept");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "yes"})
    void aRetainHeaderThatWouldRetainNothingIsRefused(String value) {
        try (var stomp = StompTestClient.connect(broker.protocolPort("stomp.port"))) {
            stomp.send("/topic/open.flag", "x", "ActiveMQ.Retain:0");
            assertThatThrownBy(() -> stomp.send("/topic/open.flag", "x", "ActiveMQ.Retain:" + value))
                    .hasMessageContaining("true or false");
        }
    }

    @Test
    void theLoggedHintOfARetainedSendReachesTheTopic() {
        var log = new ListAppender<ILoggingEvent>();
        var logger = (Logger) LoggerFactory.getLogger("org.larchmq.protocol.mqtt.ProducerRetainer");
        log.start();
        logger.addAppender(log);
        run("permission", "grant", "everybody", "send,create", "topic://open/lamp");
        try (var stomp = StompTestClient.connect(broker.protocolPort("stomp.port"));
                var device = connect()) {
            for (int i = 0; i < 2; i++) stomp.send("/topic/open/lamp", "lost", "ActiveMQ.Retain:true");
            assertThat(log.list).hasSize(1);
            stomp.send(hintIn(log.list), "found", "ActiveMQ.Retain:true");
            device.subscribe("open/lamp", 1);
            assertThat(device.take().text()).isEqualTo("found");
        } finally {
            logger.detachAppender(log);
        }
    }
}
