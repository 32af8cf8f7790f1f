package org.larchmq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import jakarta.jms.JMSContext;
import jakarta.jms.JMSRuntimeException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.apache.qpid.jms.JmsSendTimedOutException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.jms.LarchConnectionFactory;
import org.larchmq.server.Exits.Exit;
import org.larchmq.server.Exits.Receiver;
import org.larchmq.server.json.Json;

/** Clients and the operator talk to shard main, and the queues whose names start with "b." are on another one. */
@Tag("slow")
@Timeout(180)
class ApplicationOutageTest {
    private static AdministeredBroker main;
    private static AdministeredBroker other;
    private static JMSContext context;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        main = AdministeredBroker.leader(directory.resolve("main"), "amqp.port=0", "stomp.port=0", "schedule.max=1");
        other = main.shard("b", directory.resolve("b"), "schedule.max=1");
        await().atMost(Duration.ofMinutes(1))
                .ignoreExceptions()
                .untilAsserted(() -> main.call("placement set", "pattern", "b.>", "shards", "b"));
        set("b.>", "redelivery.maxDeliveries", "1");
        set("b.guarded.>", "redelivery.circuitBreaker", "1h");
        context = new LarchConnectionFactory("tcp://127.0.0.1:" + main.port()).createContext();
    }

    @AfterAll
    static void stop() {
        context.close();
        other.close();
        main.close();
    }

    private static void set(String pattern, String setting, String value) throws IOException {
        main.call("destination set", "destination", pattern, "setting", setting, "value", value);
    }

    private static List<String> send(String queue, int count) {
        List<String> texts = IntStream.range(0, count).mapToObj(String::valueOf).toList();
        texts.forEach(text -> context.createProducer().send(context.createQueue(queue), text));
        return texts;
    }

    private static Object circuit(String queue) throws IOException {
        return main.items("destination list", "search", queue).get(0).get("circuit");
    }

    private static long deadLettered(String queue) throws IOException {
        return (Long) Json.object(
                        main.items("destination list", "search", queue).get(0).get("counts"))
                .get("deadLettered");
    }

    private static void until(Callable<Boolean> condition) {
        await().atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(20))
                .until(condition);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_NONE, names = "MQTT.*")
    void onlyThePoisonMessageIsDeadLettered(Exit exit) throws Exception {
        String queue = "b.guarded." + exit + ".in";
        List<String> healthy = new ArrayList<>(send(queue, 60).subList(1, 60));

        try (Receiver receiver = Exits.open(main, exit, queue, "")) {
            for (int i = 0; i < 20; i++) {
                receiver.receive();
                receiver.settle(false);
            }
            until(() -> circuit(queue) != null);

            while (!healthy.isEmpty()) {
                receiver.settle(healthy.remove(receiver.receive().text()));
                if (!healthy.isEmpty() || deadLettered(queue) > 0) continue;
                context.createProducer().send(context.createQueue(queue), "evidence");
                healthy.add("evidence");
            }
        }

        until(() -> main.unsettled(queue) == 0);
        assertThat(deadLettered(queue)).isOne();
    }

    @Test
    void anOperatorSeesAnOpenCircuitAndClosesIt() throws Exception {
        String queue = "b.guarded.watched";
        send(queue, 30);
        try (JMSContext worker = context.createContext(JMSContext.AUTO_ACKNOWLEDGE)) {
            worker.createConsumer(worker.createQueue(queue)).setMessageListener(message -> {
                throw new IllegalStateException("the database is down");
            });
            until(() -> circuit(queue) != null);
        }

        assertThat(main.larchmq("destination", "list").out()).contains("open since", "the database is down");
        assertThat(main.larchmq("overview").out()).contains("The circuit of queue://" + queue);
        until(() -> other.larchmq("check", "circuits").out().contains("queue://" + queue));
        assertThat(other.get("/metrics").body())
                .contains("larchmq_circuits_open{shard=\"b\"} 1.0")
                .containsPattern("larchmq_messages_postponed\\S+ [23]\\d\\.0");

        main.call("destination resume", "destination", queue);
        assertThat(circuit(queue)).isNull();
        assertThat(main.unsettled(queue)).isEqualTo(30);
    }

    @ParameterizedTest
    @ValueSource(strings = {"keys retry", "keys deadletter", "destination purge"})
    void aParkedGroupWarnsUntilAnOperatorActs(String remedy) throws Exception {
        String queue = "b.parking." + remedy.replace(' ', '.');
        set(queue, "ordering.exhausted", "park");
        context.createProducer().setProperty("JMSXGroupID", "order-7").send(context.createQueue(queue), "first");
        try (JMSContext worker = context.createContext(JMSContext.SESSION_TRANSACTED)) {
            var consumer = worker.createConsumer(worker.createQueue(queue));
            String id = consumer.receive(60_000).getJMSMessageID();
            assertThat(main.larchmq("overview").out()).doesNotContain("parked");
            worker.rollback();

            until(() -> consumer.receiveNoWait() == null
                    && other.larchmq("check", "parked").out().contains(queue));
            assertThat(main.larchmq("overview").out())
                    .contains("Message " + id + " in group 'order-7' of queue://" + queue, "its group is parked");

            if (remedy.startsWith("keys")) main.call(remedy, "queue", queue, "key", "order-7");
            else main.call("destination purge", "queue", queue);
            assertThat(main.larchmq("overview").out()).doesNotContain("parked");
        }
        main.call("destination purge", "queue", queue);
    }

    @Test
    void theWarningHasWhatTheRemedyNeedsForASubscription() throws Exception {
        set("topic://b.parking.prices", "redelivery.maxDeliveries", "1");
        set("topic://b.parking.prices", "ordering.exhausted", "park");
        var topic = context.createTopic("b.parking.prices");
        try (JMSContext worker = new LarchConnectionFactory("tcp://127.0.0.1:" + main.port())
                .createContext(JMSContext.SESSION_TRANSACTED)) {
            worker.setClientID("shop");
            var consumer = worker.createDurableConsumer(topic, "audit");
            context.createProducer().setProperty("JMSXGroupID", "tea").send(topic, "first");
            assertThat(consumer.receive(60_000)).isNotNull();
            worker.rollback();

            String warning = "in group 'tea' of subscription 'audit' (client ID 'shop') of topic://b.parking.prices";
            until(() -> consumer.receiveNoWait() == null
                    && main.larchmq("overview").out().contains(warning));
            for (String guess : List.of("audit", "topic://b.parking.prices"))
                assertThat(main.larchmq("keys", "deadletter", guess, "tea").err())
                        .contains("--client");
            assertThat(main.larchmq("keys", "list", "b.parking.mistyped").err()).contains("destination list");
            main.call("keys deadletter", "queue", "audit", "client", "shop", "key", "tea");
            assertThat(main.larchmq("overview").out()).doesNotContain("parked");
        }
    }

    @Test
    void anAmqpTransactionThatTimesOutWithoutCreditUsesUpNoAttempt() throws Exception {
        set("full", "limit.messages", "1");
        send("full", 1);
        send("b.stalled", 1);
        var amqp = new JmsConnectionFactory(
                "amqp://127.0.0.1:" + main.protocolPort("amqp.port") + "?jms.sendTimeout=3000");
        try (var connection = amqp.createConnection()) {
            connection.start();
            var session = connection.createSession(JMSContext.SESSION_TRANSACTED);
            var consumer = session.createConsumer(session.createQueue("b.stalled"));
            var producer = session.createProducer(session.createQueue("full"));
            var received = consumer.receive(60_000);

            assertThatThrownBy(() -> producer.send(received)).isInstanceOf(JmsSendTimedOutException.class);
            session.rollback();

            assertThat(consumer.receive(60_000).getJMSRedelivered()).isTrue();
            session.commit();
        }
    }

    @Test
    void anAmqpTransactionWhoseSendIsRefusedByAnotherShardUsesUpNoAttempt() throws Exception {
        send("b.source", 1);
        var amqp = new JmsConnectionFactory("amqp://127.0.0.1:" + main.protocolPort("amqp.port"));
        try (JMSContext worker = amqp.createContext(JMSContext.SESSION_TRANSACTED)) {
            context.createProducer()
                    .setDeliveryDelay(3_600_000)
                    .send(context.createQueue("later"), "fills the schedule");
            var consumer = worker.createConsumer(worker.createQueue("b.source"));
            assertThat(consumer.receive(60_000)).isNotNull();
            worker.createProducer().setDeliveryDelay(3_600_000).send(worker.createQueue("later"), "refused");

            assertThatThrownBy(worker::commit)
                    .isInstanceOf(JMSRuntimeException.class)
                    .hasMessageContaining("schedule.max");

            assertThat(consumer.receive(60_000).getJMSRedelivered()).isTrue();
            until(() -> other.larchmq("check", "refused-sends").out().contains("queue://b.source"));
            worker.commit();
        }
    }
}
