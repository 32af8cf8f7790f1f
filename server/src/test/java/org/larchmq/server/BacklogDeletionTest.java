package org.larchmq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.larchmq.protocol.mqtt.MqttTestClient.v5;
import static org.larchmq.protocol.mqtt.MqttTestProperty.SESSION_EXPIRY;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.jms.LarchConnectionFactory;
import org.larchmq.protocol.mqtt.MqttTestClient;
import org.larchmq.protocol.stomp.StompTestClient;
import org.slf4j.LoggerFactory;

/** The log says how many messages were deleted with a subscription and why, whichever protocol has caused it. */
class BacklogDeletionTest {
    private static final String[] PORTS = {"amqp.port=0", "stomp.port=0", "mqtt.port=0"};
    private static final String SELECTOR = "region = 'north east' AND JMSPriority > 1";
    private static final String RESPACED = " region='north east'  and\tJMSPriority>1";
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @Nested
    class Standalone extends Cases {
        @BeforeAll
        void start(@TempDir Path directory) throws Exception {
            broker = new AdministeredBroker(directory, PORTS).start();
        }
    }

    @Nested
    @Tag("slow")
    class OnAnotherShard extends Cases {
        private AdministeredBroker other;

        @BeforeAll
        void start(@TempDir Path directory) throws Exception {
            broker = AdministeredBroker.leader(directory.resolve("main"), PORTS);
            other = broker.shard("b", directory.resolve("b"), PORTS);
            await().atMost(TIMEOUT)
                    .until(() -> broker.larchmq("placement", "set", "news.>", "--shards=b")
                                    .exitCode()
                            == 0);
        }

        @AfterAll
        void stopOther() {
            other.close();
        }
    }

    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    abstract static class Cases {
        private final Logger logger = (Logger) LoggerFactory.getLogger("org.larchmq.broker.topology");
        private final ListAppender<ILoggingEvent> log = new ListAppender<>();
        private int topics;
        private String topic;
        AdministeredBroker broker;

        @BeforeAll
        void captureLog() {
            log.list = new CopyOnWriteArrayList<>();
            log.start();
            logger.setLevel(Level.INFO);
            logger.addAppender(log);
        }

        @AfterAll
        void stop() {
            logger.detachAppender(log);
            logger.setLevel(null);
            broker.close();
        }

        @BeforeEach
        void chooseTopic() {
            topic = "news.n" + ++topics;
            log.list.clear();
        }

        @ParameterizedTest
        @ValueSource(strings = {"native", "amqp"})
        void respacedSelectorKeepsTheBacklog(String protocol) {
            try (JMSContext context = withBacklog(protocol);
                    JMSConsumer consumer = subscribe(context, topic, RESPACED, false)) {
                assertThat(consumer.receiveBody(String.class, TIMEOUT.toMillis()))
                        .isEqualTo("first");
            }
            assertThat(deletions()).isEmpty();
        }

        @Test
        void stompResumesWithARespacedSelector() {
            try (var client = StompTestClient.connect(broker.protocolPort("stomp.port"), "client-id:" + topic)) {
                client.subscribe("1", "/topic/" + topic, "durable-subscription-name:audit", "selector:" + SELECTOR);
                client.request("UNSUBSCRIBE", "id:1");
                publish();
                client.subscribe("2", "/topic/" + topic, "durable-subscription-name:audit", "selector:" + RESPACED);

                assertThat(client.receive().text()).isEqualTo("first");
            }
        }

        @ParameterizedTest
        @CsvSource({"native, selector", "native, topic", "native, noLocal", "amqp, selector", "amqp, topic"})
        void replacementNamesWhatHasChanged(String protocol, String changed) {
            try (JMSContext context = withBacklog(protocol)) {
                subscribe(
                        context,
                        changed.equals("topic") ? "news.other" : topic,
                        changed.equals("selector") ? SELECTOR.replace("north east", "northeast") : SELECTOR,
                        changed.equals("noLocal"));
            }
            assertDeleted("'audit'", "topic '" + topic + "'", "changed its " + changed);
        }

        @ParameterizedTest
        @ValueSource(strings = {"native", "amqp"})
        void unsubscribingNamesTheClient(String protocol) {
            try (JMSContext context = withBacklog(protocol)) {
                context.unsubscribe("audit");
            }
            assertDeleted("unsubscribed by", "127.0.0.1");
        }

        @Test
        void drainedSubscriptionThatMissesScheduledMessagesIsLogged() {
            try (JMSContext context = connect("native")) {
                context.setClientID(topic);
                subscribe(context, topic, null, false).close();
                for (String text : List.of("first", "second"))
                    context.createProducer().setDeliveryDelay(3_600_000).send(context.createTopic(topic), text);
                context.unsubscribe("audit");
            }
            assertDeleted("misses what is scheduled", "unsubscribed by");
        }

        @Test
        void emptySubscriptionIsReplacedWithoutAWarning() {
            try (JMSContext context = connect("native")) {
                context.setClientID(topic);
                subscribe(context, topic, SELECTOR, false).close();
                subscribe(context, topic, null, false).close();
            }
            assertThat(deletions()).isEmpty();
        }

        @Test
        void dryRunOfAnOperatorIsNotLogged() throws IOException {
            withBacklog("native").close();
            for (boolean dryRun : List.of(true, false))
                broker.call("subscription delete", "name", "audit", "client", topic, "dryRun", dryRun);

            assertDeleted("an operator");
        }

        @Test
        void cleanStartOfMqtt() {
            mqttWithBacklog().disconnect();
            MqttClients.connect(broker, v5(topic)).disconnect();

            assertDeleted("clean start");
        }

        @Test
        void expiryOfAnMqttSession() {
            mqttWithBacklog().disconnect(0, SESSION_EXPIRY.of(0));

            assertDeleted("expiry");
        }

        @Test
        void endOfATemporaryQueuesConnection() {
            try (JMSContext context = connect("native")) {
                var replies = context.createTemporaryQueue();
                context.createProducer().send(replies, "first").send(replies, "second");
            }
            assertDeleted("temporary", "has disconnected");
        }

        private MqttTestClient mqttWithBacklog() {
            MqttTestClient client = MqttClients.connect(broker, v5(topic).persistent());
            client.subscribe(topic.replace('.', '/'), 1);
            publish();
            return client;
        }

        private JMSContext withBacklog(String protocol) {
            JMSContext context = connect(protocol);
            context.setClientID(topic);
            subscribe(context, topic, SELECTOR, false).close();
            publish();
            return context;
        }

        private static JMSConsumer subscribe(JMSContext context, String name, String selector, boolean noLocal) {
            return context.createDurableConsumer(context.createTopic(name), "audit", selector, noLocal);
        }

        private void publish() {
            try (JMSContext context = connect("native")) {
                for (String text : List.of("first", "second"))
                    context.createProducer().setProperty("region", "north east").send(context.createTopic(topic), text);
            }
        }

        private JMSContext connect(String protocol) {
            return protocol.equals("amqp")
                    ? new JmsConnectionFactory("amqp://127.0.0.1:" + broker.protocolPort("amqp.port")).createContext()
                    : new LarchConnectionFactory("tcp://127.0.0.1:" + broker.port()).createContext();
        }

        private List<String> deletions() {
            return log.list.stream()
                    .map(ILoggingEvent::getFormattedMessage)
                    .filter(line -> line.startsWith("LMQ282"))
                    .toList();
        }

        private void assertDeleted(String... details) {
            await().atMost(TIMEOUT)
                    .pollDelay(Duration.ZERO)
                    .until(() -> !deletions().isEmpty());
            assertThat(deletions())
                    .singleElement()
                    .asString()
                    .contains("2 messages")
                    .contains(details);
        }
    }
}
