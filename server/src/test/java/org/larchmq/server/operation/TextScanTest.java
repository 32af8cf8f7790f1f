package org.larchmq.server.operation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.jms.LarchConnectionFactory;
import org.larchmq.server.AdministeredBroker;
import org.larchmq.server.Shop;
import org.larchmq.server.json.Json;
import org.larchmq.server.process.AdminClient;

/** {@code message scan} over HTTP and on the command line. Each test has its own destinations and text. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class TextScanTest {
    private AdministeredBroker broker;
    private Shop shop;
    private JMSContext context;

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        broker = new AdministeredBroker(data).start();
        shop = new Shop(broker.port());
        context = shop.context;
    }

    @AfterAll
    void stop() {
        shop.close();
        broker.close();
    }

    private List<Map<String, Object>> scan(String text, int limit) throws IOException {
        List<Map<String, Object>> matches = new ArrayList<>();
        Object after = "";
        do {
            Map<String, Object> step = broker.call("message scan", "text", text, "limit", limit, "after", after);
            assertThat(Json.objects(step.get("items"))).hasSizeLessThanOrEqualTo(limit);
            matches.addAll(Json.objects(step.get("items")));
            after = step.get("next");
        } while (!"".equals(after));
        return matches;
    }

    @Test
    void findsATextInEveryPartOfAMessage() throws Exception {
        Queue queue = context.createQueue("parts");
        context.createProducer().setProperty("JMS_LARCH_KEYS", "a order-4711").send(queue, "");
        context.createProducer().setProperty("order", 14711L).send(queue, "");
        context.createProducer().setJMSCorrelationID("r4711").send(queue, "");
        context.createProducer().setJMSType("t4711").send(queue, "");
        context.createProducer().send(queue, "😀".repeat(50) + "-4711-" + "😀".repeat(50));
        context.createProducer().send(queue, "bytes 4711".getBytes(UTF_8));
        context.createProducer().send(queue, Map.<String, Object>of("order", 4711));
        context.createProducer().send(queue, "471 1");
        context.commit();

        assertThat(broker.items("message scan", "text", "4711", "destination", "parts"))
                .extracting(match -> match.get("field") + ": " + match.get("excerpt"))
                .containsExactly(
                        "keys: a order-4711",
                        "property order: 14711",
                        "correlation id: r4711",
                        "type: t4711",
                        "body: …" + "😀".repeat(20) + "-4711-" + "😀".repeat(20) + "…",
                        "body: bytes 4711",
                        "body: order=4711");
    }

    @Test
    void findsATextThatIsStoredInAnotherNotation() throws Exception {
        Queue queue = context.createQueue("notations");
        context.createProducer()
                .send(queue, "{\"name\":\"M\\u00FCller \\ud83d\\ude00\",\"path\":\"eu\\/\\\"north\\\"\"}");
        context.createProducer().send(queue, "Mu\u0308ller");
        context.createProducer().send(queue, "M\\\\u00fcller C:\\new \\u12");
        context.createProducer().setProperty("amount", 12345678.5).send(queue, "");
        context.createProducer().send(queue, Map.<String, Object>of("rate", 0.00025, "limit", Double.NaN));
        context.commit();

        for (String name : List.of("müller", "mu\u0308ller"))
            assertThat(excerpts(name)).containsExactly("{\"name\":\"Müller 😀\",\"path\":\"eu/\"north\"\"}", "Müller");
        for (String text :
                List.of("😀", "eu/\"north\"", "eu\\/", "C:\\new", "\\u12", "12345678.5", "rate=0.00025", "NaN"))
            assertThat(excerpts(text)).as(text).singleElement().asString().contains(text);
    }

    private List<Object> excerpts(String text) throws IOException {
        return broker.items("message scan", "text", text, "destination", "notations").stream()
                .map(match -> match.get("excerpt"))
                .toList();
    }

    @Test
    void findsEachCopyOnceAtAnyPageSize() throws Exception {
        for (String destination : List.of("states", "topic://states"))
            broker.call("destination set", "destination", destination, "setting", "retention.time", "value", "1d");
        Queue queue = context.createQueue("states");
        shop.subscribe("states", "audit");
        shop.subscribe("wild.>", "everything");
        for (int i = 0; i < 2; i++) context.createProducer().send(queue, "Ärger.*");
        context.createProducer().setDeliveryDelay(86_400_000).send(queue, "ärger.*");
        context.createProducer().send(context.createTopic("states"), "ärger.*");
        context.createProducer().send(context.createTopic("wild.one"), "ärger.*");
        context.createProducer().send(queue, "ärgerlich");
        context.commit();
        try (JMSConsumer consumer = context.createConsumer(queue)) {
            assertThat(consumer.receive(60_000)).isNotNull();
            context.commit();
        }

        for (int limit : List.of(1, 2, 100)) {
            assertThat(scan("ÄRGER.*", limit))
                    .extracting(match ->
                            match.get("destination") + " " + match.get("state") + " " + match.get("subscription"))
                    .containsExactlyInAnyOrder(
                            "queue://states delayed ",
                            "queue://states pending ",
                            "queue://states retained ",
                            "topic://states pending audit",
                            "topic://states retained ",
                            "topic://wild.> pending everything");
        }
    }

    @Test
    void searchesLargeAndCompressedBodiesAndCountsThoseOverTheLimit() throws Exception {
        for (String options : List.of("", "?compression=lz4")) {
            try (JMSContext sender =
                    new LarchConnectionFactory("tcp://127.0.0.1:" + broker.port() + options).createContext()) {
                for (int size : List.of(600 << 10, TextMatcher.MAX_BODY_BYTES))
                    sender.createProducer().send(sender.createQueue("large"), "x".repeat(size) + "needle");
            }
        }

        Map<String, Object> step = broker.call("message scan", "text", "needle", "destination", "large");
        assertThat(step).containsEntry("stored", 4L);
        var ran = broker.larchmq("message", "scan", "needle", "--destination", "large");
        assertThat(ran.out().lines().filter(line -> line.endsWith("xneedle"))).hasSize(2);
        assertThat(ran.err()).contains("Scanned 4 messages", "Skipped the body of 2 messages");
    }

    @Test
    void continuesAfterItsDestinationWasDeleted() throws Exception {
        for (String queue : List.of("first", "first", "second"))
            context.createProducer().send(context.createQueue(queue), "ticket");
        context.commit();
        Object next = broker.call("message scan", "text", "ticket", "limit", 1).get("next");
        broker.call("destination delete", "destination", "first");

        assertThat(broker.items("message scan", "text", "ticket", "after", next))
                .extracting("destination")
                .containsExactly("queue://second");
    }

    @Test
    void showsAndCountsOnlyWhatTheUserMayBrowse() throws Exception {
        shop.send("open", 2);
        shop.send("closed", 3);
        broker.call("role add", "role", "support");
        broker.call("permission grant", "role", "support", "permissions", "browse", "pattern", "queue://open");
        AdminClient support = broker.addUser("sam", "support");

        Map<String, Object> step = support.call("message scan", Map.of("text", "board"));
        assertThat(Json.objects(step.get("items"))).extracting("destination").containsOnly("queue://open");
        assertThat(step).containsEntry("scanned", 2L).containsEntry("stored", 2L);
        assertThatThrownBy(() -> support.call("message scan", Map.of("text", "board", "destination", "closed")))
                .hasMessageContaining("'browse' on queue://closed");
    }

    @Test
    void aSentRequestHasItsCorrelationIdReplyToAndDelay() throws Exception {
        broker.call("destination create", "destination", "requests");
        String send = "message send requests ping --correlation-id r-7 --reply-to topic://answers --delay ";
        assertThat(broker.larchmq((send + "5000").split(" ")).err()).contains("'delay'", "with its unit");
        assertThat(broker.larchmq((send + "50ms").split(" ")).out()).contains("due at");

        try (JMSConsumer consumer = context.createConsumer(context.createQueue("requests"))) {
            Message request = consumer.receive(60_000);
            context.commit();
            assertThat(request.getJMSCorrelationID()).isEqualTo("r-7");
            assertThat(request.getJMSReplyTo()).isEqualTo(context.createTopic("answers"));
            assertThat(request.getJMSDeliveryTime()).isGreaterThanOrEqualTo(request.getJMSTimestamp() + 50);
        }
    }

    @Test
    void aTemporaryReplyToThatIsShownCanBeUsedForAnotherRequest() throws Exception {
        Queue requests = context.createQueue("repeated");
        Queue replies = context.createTemporaryQueue();
        context.createProducer().setJMSReplyTo(replies).send(requests, "first");
        context.commit();
        Object place =
                broker.items("message browse", "queue", "repeated").get(0).get("place");
        Map<String, Object> shown = broker.call("message show", "queue", "repeated", "place", place);
        Object replyTo = Json.object(shown.get("headers")).get("JMSReplyTo");
        assertThat(replyTo).isEqualTo("temp-queue://" + replies.getQueueName());
        broker.call("message send", "destination", "repeated", "text", "second", "replyTo", replyTo);

        try (JMSConsumer consumer = context.createConsumer(requests)) {
            for (int i = 0; i < 2; i++)
                assertThat(consumer.receive(60_000).getJMSReplyTo()).isEqualTo(replies);
            context.commit();
        }
    }
}
