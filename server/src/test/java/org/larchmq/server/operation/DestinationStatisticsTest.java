package org.larchmq.server.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.JMSConsumer;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.server.AdministeredBroker;
import org.larchmq.server.Shop;
import org.larchmq.server.json.Json;
import org.larchmq.server.monitor.Address;
import org.larchmq.server.monitor.History;

/** What the console shows of a destination beyond its backlog. */
class DestinationStatisticsTest {
    private static AdministeredBroker broker;
    private static Shop shop;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        broker = new AdministeredBroker(data).start();
        shop = new Shop(broker.port());
    }

    @AfterAll
    static void stop() {
        shop.close();
        broker.close();
    }

    @Test
    void readyAndUnacknowledgedMessagesAreCountedSeparately() throws Exception {
        shop.send("work", 5);
        try (JMSConsumer consumer = shop.context.createConsumer(shop.context.createQueue("work"), "n < 2")) {
            consumer.receive(60_000);
            consumer.receive(60_000);
            assertThat(broker.items("destination list", "search", "work").get(0))
                    .containsAllEntriesOf(Map.of("unsettled", 5L, "ready", 3L, "unacknowledged", 2L));
            shop.context.commit();
        }
        assertThat(broker.items("destination list", "search", "work").get(0))
                .containsAllEntriesOf(Map.of("ready", 3L, "unacknowledged", 0L));
    }

    @Test
    void aBusyQueueHasHistoryBeforeItIsFirstRequested() {
        var node = broker.administration.node();
        History history = new History();
        for (int i = 0; i < 5; i++) {
            shop.send("busy", 10);
            history.sample(node);
        }
        var now = node.read(shard -> shard.listings().destination(false, "busy"));
        assertThat(history.watch(new Address(false, "busy"), now))
                .hasSizeGreaterThan(1)
                .allMatch(sample -> sample.inPerSecond() > 0);
    }

    @Test
    void aDelayedMessageIsShownOnlyUnderItsOwnDestination() throws Exception {
        shop.sendDelayed("later", 1);
        shop.send("other", 1);
        Object id = broker.items("schedule list").get(0).get("id");
        assertThat(broker.call("schedule show", "queue", "later", "id", id))
                .containsEntry("text", "{\"order\":0,\"item\":\"larch board\"}");
        assertThatThrownBy(() -> broker.call("schedule show", "queue", "other", "id", id))
                .hasMessageContaining("has no delayed message");
    }

    @Test
    void deadLettersGroupByExceptionClassAndEachGroupCanBeSelected() throws Exception {
        shop.giveUp("orders", 2, "rejected");
        shop.fail(
                "orders",
                135,
                "rejected",
                n -> new IllegalStateException("order " + n, new ArithmeticException("row " + n)));
        var groups = Json.objects(broker.call("message dead", "by", "exception").get("groups"));
        assertThat(groups).extracting("messages").containsExactly(135L, 2L);
        assertThat(groups.get(0)).containsEntry("rootCause", "java.lang.ArithmeticException: row 0");
        for (var group : groups) {
            assertThat(broker.call(
                            "message redrive",
                            "queue",
                            "DLQ",
                            "reason",
                            group.get("reason"),
                            "exception",
                            group.get("exception"),
                            "dryRun",
                            true))
                    .containsEntry("count", group.get("messages"));
        }
        assertThat(broker.items("message browse", "queue", "DLQ", "reason", "reject"))
                .isEmpty();
    }
}
