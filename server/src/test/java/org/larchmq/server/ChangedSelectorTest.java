package org.larchmq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.jms.LarchConnectionFactory;
import org.larchmq.jms.extension.LarchMessages;
import org.larchmq.jms.extension.Tags;
import org.larchmq.protocol.stomp.StompTestClient;

/** Clients and the operator talk to shard main, and the topics whose names start with "b." are on another one. */
@Tag("slow")
@Timeout(180)
class ChangedSelectorTest {
    private static final String PAID = Tags.anyOf("paid"), BOTH = Tags.anyOf("paid", "refunded");
    private static final long PATIENCE_MILLIS = 60_000;

    private static AdministeredBroker main;
    private static AdministeredBroker other;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        main = AdministeredBroker.leader(directory.resolve("main"), "amqp.port=0", "stomp.port=0");
        other = main.shard("b", directory.resolve("b"), "stomp.port=0");
        await().atMost(Duration.ofMinutes(1))
                .ignoreExceptions()
                .untilAsserted(() -> main.call("placement set", "pattern", "b.>", "shards", "b"));
    }

    @AfterAll
    static void stop() {
        other.close();
        main.close();
    }

    private static JMSContext connect(String protocol) {
        return protocol.equals("amqp")
                ? new JmsConnectionFactory(
                                "amqp://127.0.0.1:" + main.protocolPort("amqp.port") + "?jms.validateSelector=false")
                        .createContext()
                : new LarchConnectionFactory("tcp://127.0.0.1:" + main.port()).createContext();
    }

    private static JMSConsumer subscribe(JMSContext context, String topic, String selector) {
        return context.createSharedDurableConsumer(context.createTopic(topic), topic, selector);
    }

    private static void publish(String topic, String... tags) {
        try (JMSContext context = connect("native")) {
            for (String tag : tags)
                context.createProducer()
                        .send(context.createTopic(topic), LarchMessages.tagged(context.createTextMessage(tag), tag));
        }
    }

    private static String next(JMSConsumer consumer) {
        return consumer.receiveBody(String.class, PATIENCE_MILLIS);
    }

    private static String run(AdministeredBroker broker, String... words) {
        AdministeredBroker.Ran ran = broker.larchmq(words);
        assertThat(ran.exitCode()).as("%s", ran).isZero();
        return ran.out();
    }

    @ParameterizedTest
    @CsvSource({"native, a.native", "native, b.native", "amqp, a.amqp", "amqp, b.amqp"})
    void aNewInstanceWidensTheSubscriptionUnderAnOldOne(String protocol, String topic) {
        try (JMSContext old = connect(protocol);
                JMSContext added = connect(protocol)) {
            JMSConsumer paid = subscribe(old, topic, PAID);
            JMSConsumer refunded = subscribe(added, topic, Tags.widening(Tags.anyOf("refunded")));
            publish(topic, "refunded", "paid");
            assertThat(List.of(next(paid), next(refunded))).containsExactly("paid", "refunded");

            paid.close();
            publish(topic, "paid");
            assertThat(next(subscribe(old, topic, PAID))).isEqualTo("paid");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"a.stomp", "b.stomp"})
    void aStompClientWidensAndAttachesWithAnEarlierSelector(String topic) {
        String client = "client-" + topic;
        run(main, "subscription", "create", topic, "s", "--client", client, "--selector", PAID);
        publish(topic, "paid");
        for (String selector : List.of(Tags.widening(BOTH), PAID)) {
            // the second one asks main through a proxy
            AdministeredBroker entrance = selector.equals(PAID) ? other : main;
            try (var stomp = StompTestClient.connect(entrance.protocolPort("stomp.port"), "client-id:" + client)) {
                stomp.subscribe(
                        "1", "/topic/" + topic, "durable-subscription-name:s", "ack:client", "selector:" + selector);
                assertThat(new String(stomp.receive().body(), StandardCharsets.UTF_8))
                        .isEqualTo("paid");
                stomp.disconnect();
            }
        }
        assertThat(run(main, "subscription", "list", "--destination", "topic://" + topic, "-o", "json"))
                .contains("refunded");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a.narrow", "b.narrow"})
    void theCheckPrintsTheCommandThatDropsWhatNoConsumerSelects(String topic) {
        AdministeredBroker home = topic.startsWith("b.") ? other : main;
        run(main, "subscription", "create", topic, topic, "--selector", BOTH);
        publish(topic, "refunded", "refunded", "paid");
        try (JMSContext context = connect("native")) {
            assertThat(next(subscribe(context, topic, Tags.widening(PAID)))).isEqualTo("paid");
            assertThat(home.larchmq("check", "unselected").out().replaceAll("\\s+", " "))
                    .contains(
                            "'refunded'",
                            "subscription set '" + topic + "' '" + topic + "' --selector \"" + PAID + "\" --drop");

            assertThat(run(main, "subscription", "set", topic, topic, "--selector", PAID, "--dry-run"))
                    .contains("Would change", "2 waiting messages (2 tagged 'refunded')");
            assertThat(main.larchmq("subscription", "set", topic, topic, "--selector", PAID)
                            .err())
                    .contains("nothing was changed", "--drop");
            assertThat(run(main, "subscription", "set", topic, topic, "--selector", PAID, "--drop"))
                    .contains("Changed", "dropping 2");

            assertThat(home.larchmq("check").out()).doesNotContain("unselected");
        }
    }

    @Test
    void mistakesChangeNothing() {
        run(main, "subscription", "create", "a.mistakes", "m", "--selector", PAID);
        assertThat(main.larchmq("subscription", "set", "a.other", "m", "--selector", BOTH)
                        .err())
                .contains("has no durable subscription 'm'");
        assertThat(main.larchmq("subscription", "set", "a.mistakes", "m", "--selector", "a = ")
                        .err())
                .contains("position");
        assertThat(main.larchmq("subscription", "set", "a.mistakes", "m", "--selector", Tags.widening(BOTH))
                        .err())
                .contains("only consumers");
        assertThat(run(main, "subscription", "set", "a.mistakes", "m", "--selector", PAID))
                .contains("has this selector already");
    }

    @Test
    void anExportKeepsTheEarlierSelectors(@TempDir Path directory) throws Exception {
        String file = directory.resolve("export.jsonl").toString();
        run(main, "subscription", "create", "b.export", "b.export", "--selector", PAID);
        run(main, "subscription", "set", "b.export", "b.export", "--selector", BOTH);
        publish("b.export", "refunded", "paid");
        run(main, "export", "topic://b.export", "--complete", "--file", file);

        try (var target = new AdministeredBroker(directory.resolve("target")).start();
                JMSContext context = new LarchConnectionFactory("tcp://127.0.0.1:" + target.port()).createContext()) {
            run(target, "import", file);
            assertThat(next(subscribe(context, "b.export", PAID))).isEqualTo("paid");
            assertThat(next(subscribe(context, "b.export", BOTH))).isEqualTo("refunded");
        }
    }

    @Test
    void theSettingProtectsABacklogFromPlainClients() {
        run(main, "destination", "set", "topic://a.protected", "replaceSubscriptions", "if-empty");
        run(main, "subscription", "create", "a.protected", "a.protected", "--selector", PAID);
        publish("a.protected", "paid");
        for (String protocol : List.of("native", "amqp")) {
            try (JMSContext context = connect(protocol)) {
                assertThatThrownBy(() -> subscribe(context, "a.protected", BOTH))
                        .hasMessageContaining("larchmq subscription set");
            }
        }
        try (JMSContext context = connect("native")) {
            assertThat(next(subscribe(context, "a.protected", PAID))).isEqualTo("paid");
        }
    }

    @Test
    void aPatternIsNotSaidToHaveNoScheduledMessages() {
        run(main, "subscription", "create", "a.later.>", "a.later");

        var listed = main.larchmq("schedule", "list", "--destination", "topic://a.later.>");

        assertThat(listed.exitCode()).isNotZero();
        assertThat(listed.err()).contains("name one of its topics");
    }

    @Test
    void aTopicThatIsSentToInATransactionWhileItsQueueIsReadIsReported() {
        try (JMSContext context = connect("native");
                JMSContext sender = context.createContext(JMSContext.SESSION_TRANSACTED)) {
            context.createConsumer(context.createQueue("a.events"));
            sender.createProducer().send(sender.createTopic("a.events"), "lost");
            sender.commit();

            assertThat(main.larchmq("check", "discarded").out()).contains("topic://a.events", "queue://a.events");
        }
    }
}
