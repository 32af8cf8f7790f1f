package org.larchmq.server.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSSecurityRuntimeException;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import jakarta.jms.Topic;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.jms.LarchConnectionFactory;
import org.larchmq.jms.extension.LarchExtensions;
import org.larchmq.jms.extension.Seek;
import org.larchmq.server.AdministeredBroker;
import org.larchmq.server.LarchProcess;
import org.larchmq.server.Shop;
import org.larchmq.server.process.AdminClient;

/** Retention, seek and subscription backlogs through the command line, the HTTP API and the Java client. */
@Tag("slow")
class ReplayOperationsTest {
    private AdministeredBroker broker;
    private Shop shop;

    @BeforeEach
    void start(@TempDir Path data) throws Exception {
        broker = new AdministeredBroker(data, "network.ioThreads=2").start();
        shop = new Shop(broker.port());
        run("destination set queue://orders retention.time 7d");
        run("destination set topic://prices retention.size 1MiB");
        run("destination create archive");
    }

    @AfterEach
    void stop() {
        shop.close();
        broker.close();
    }

    private String run(String line) {
        var ran = broker.larchmq(line.split(" "));
        assertThat(ran.exitCode()).as(ran.toString()).isZero();
        return ran.out();
    }

    private String refused(String line) {
        var ran = broker.larchmq(line.split(" "));
        assertThat(ran.exitCode()).as(ran.toString()).isNotZero();
        return ran.err();
    }

    private List<Map<String, Object>> retainedOrders() throws IOException {
        return broker.items("message browse", "queue", "orders", "retained", true);
    }

    @Test
    void pagesByNameHaveARetentionThatGrowsBetweenThem() throws IOException {
        run("destination set queue://archive retention.time 7d");
        run("destination create orders");
        Map<String, Object> first = broker.call("destination retention", "sort", "name", "limit", 1);
        shop.send("orders", 5);

        assertThat(broker.items("destination retention", "sort", "name", "after", first.get("next")))
                .extracting("destination")
                .contains("queue://orders")
                .doesNotContain("queue://archive");
        assertThat(broker.items("destination retention").getFirst()).containsEntry("destination", "queue://orders");
    }

    @Test
    void aShardedSeekRecognizesConsumersWhateverTheQueueIsCalled() throws IOException {
        String queue = ReplayOperations.STOP_CONSUMERS;
        broker.call("destination set", "destination", queue, "setting", "retention.time", "value", "1h");
        shop.send(queue, 1);
        Map<String, Object> arguments = Map.of("destination", queue, "to", "beginning", "dryRun", true);
        var call = new Call(Operations.named("seek"), ShardCall.BROKER, "", arguments, null);
        var partitions = new ShardedSeek(new ShardCall(call, null));

        assertThat(partitions.hasConsumers(broker.ownerClient().call("seek", arguments)))
                .isFalse();
        try (var context = new LarchConnectionFactory("tcp://127.0.0.1:" + broker.port()).createContext()) {
            context.createConsumer(context.createQueue(queue));
            assertThat(partitions.hasConsumers(broker.ownerClient().call("seek", arguments)))
                    .isTrue();
        }
    }

    @Test
    void seekReadsALocalTimeInTheZoneOfTheUser(@TempDir Path scratch) throws Exception {
        shop.send("orders", 1);
        List<String> zone = List.of("-Duser.timezone=GMT+11:17");
        try (var seek = LarchProcess.mainWithOptions(
                scratch, zone, "seek", "orders", "--to=2020-01-31 20:00", "--dry-run", "--data=" + broker.data)) {
            assertThat(seek.awaitExit()).isNotZero();
            assertThat(seek.errors()).contains("2020-01-31T08:43:00");
        }
    }

    @Test
    void purgedMessagesCanBeBrowsedCopiedAndReplayed() throws IOException {
        shop.send("orders", 4);
        run("destination purge orders --yes");
        assertThat(retainedOrders())
                .hasSize(4)
                .allSatisfy(message -> assertThat(message).containsEntry("consumed", true));
        assertThat(run("message show orders 4L1 --retained")).contains("\"order\":1");
        assertThat(run("destination delete orders --dry-run")).contains("4 messages");
        run("message copy orders archive --retained --selector n>0 --yes");
        assertThat(broker.unsettled("archive")).isEqualTo(3);

        assertThat(run("seek orders --to beginning --dry-run")).contains("Would rewind queue://orders by 4 messages");
        assertThat(broker.unsettled("orders")).isZero();
        run("seek orders --yes --to " + retainedOrders().get(3).get("id"));
        assertThat(broker.unsettled("orders")).isEqualTo(1);
        run("message delete orders --retained --selector n=1 --yes");
        run("seek orders --yes --to "
                + broker.items("destination retention").get(0).get("since"));
        assertThat(broker.unsettled("orders")).isEqualTo(3);

        run("destination purge orders --retained --yes");
        assertThat(broker.items("destination retention").get(0))
                .containsEntry("messages", 0L)
                .containsEntry("sizeBytes", 0L);
        assertThat(broker.unsettled("orders")).isEqualTo(3);
    }

    @Test
    void subscriptionIsBrowsedAndChangedWithoutTouchingOthers() throws IOException {
        Topic prices = shop.context.createTopic("prices");
        shop.context.createSharedDurableConsumer(prices, "high", "n >= 2").close();
        shop.context.createSharedDurableConsumer(prices, "all").close();
        for (int n = 0; n < 6; n++)
            shop.context.createProducer().setProperty("n", n).send(prices, "price" + n);
        shop.context.commit();
        String high = " --subscription high --yes";

        assertThat(run("message browse topic://prices --subscription high --selector n<3"))
                .contains("price2")
                .doesNotContain("price1", "price3");
        assertThat(run("message copy topic://prices archive" + high)).contains("4 messages");
        assertThat(run("message move topic://prices archive --selector n=5" + high))
                .contains("1 message");
        assertThat(run("message delete topic://prices --before 2020-01-01T00:00:00Z" + high))
                .contains("0 messages");
        assertThat(run("message delete topic://prices --before 2999-01-01T00:00:00Z --selector n=2" + high))
                .contains("1 message");
        assertThat(run("destination purge topic://prices" + high)).contains("2 messages");
        assertThat(broker.items("message browse", "queue", "topic://prices", "subscription", "all"))
                .hasSize(6);

        LarchExtensions.of(shop.context).seek(prices, "high").toBeginning();
        assertThat(broker.items("message browse", "queue", "topic://prices", "subscription", "high"))
                .hasSize(4);
    }

    @Test
    void disconnectedFailoverConsumersReconnectAndGetTheReplay() throws Exception {
        var factory = new LarchConnectionFactory("failover:(tcp://127.0.0.1:" + broker.port() + ")");
        Queue orders = shop.context.createQueue("orders");
        shop.send("orders", 3);
        Seek seek = LarchExtensions.of(shop.context).seek(orders);
        try (JMSContext context = factory.createContext()) {
            JMSConsumer consumer = context.createConsumer(orders);
            for (int round = 0; round < 3; round++) { // the connections alternate between the event loops
                for (int n = 0; n < 3; n++) {
                    Message message = consumer.receive(60_000);
                    assertThat(message.getIntProperty("n")).isEqualTo(n);
                    assertThat(message.getJMSRedelivered()).isEqualTo(round > 0);
                }
                if (round == 2) break;
                assertThatThrownBy(seek::toBeginning).hasMessageContaining("has consumers");
                assertThatThrownBy(LarchExtensions.of(context).seek(orders).disconnectConsumers()::toBeginning)
                        .hasMessageContaining("this connection");
                assertThat(seek.disconnectConsumers().toBeginning().connections())
                        .isEqualTo(1);
            }
        }
    }

    @Test
    void consumerSeesTheDefaultTimeToLive() throws Exception {
        run("destination set orders expiry.timeToLive 1d");
        shop.send("orders", 1);
        Message message =
                shop.context.createConsumer(shop.context.createQueue("orders")).receive(60_000);
        assertThat(Duration.ofMillis(message.getJMSExpiration() - message.getJMSTimestamp())
                        .toHours())
                .isEqualTo(24);
    }

    @Test
    void mistakesAreExplained() {
        shop.send("orders", 1);
        var factory = new LarchConnectionFactory("tcp://127.0.0.1:" + broker.port());
        for (String client : List.of("a", "b")) {
            try (JMSContext context = factory.createContext()) {
                context.setClientID(client);
                context.createDurableConsumer(context.createTopic("prices"), "eu")
                        .close();
            }
        }
        assertThat(refused("seek orders --yes")).contains("--to");
        assertThat(refused("seek orders --yes --to ID:")).contains("not a position", "beginning");
        assertThat(refused("seek orders --yes --to 2001-01-01T00:00:00Z")).contains("outside the retained range");
        assertThat(refused("seek archive --yes --to beginning")).contains("no retention", "retention.time");
        assertThat(refused("seek topic://prices --yes --to beginning")).contains("name a durable subscription");
        assertThat(refused("seek prices --yes --to beginning --subscription eu"))
                .contains("topic://prices");
        assertThat(refused("seek topic://prices --yes --to beginning --subscription eu"))
                .contains("client id");
        run("seek topic://prices --yes --to beginning --subscription eu --client b");
    }

    @Test
    void consumePermissionNeitherSeeksNorDeletesHistoryOrSubscriptions() throws IOException {
        shop.send("orders", 1);
        shop.subscribe("prices", "eu");
        run("permission revoke loopback manage #");
        run("role add reader");
        run("permission grant reader consume #");
        run("permission grant reader manage rates.*");
        AdminClient ann = broker.addUser("ann", "reader");
        assertThatThrownBy(() -> ann.call("message delete", Map.of("queue", "orders", "retained", true)))
                .hasMessageContaining("'manage'");
        assertThatThrownBy(() -> ann.call("message delete", Map.of("queue", "topic://prices", "subscription", "eu")))
                .hasMessageContaining("'manage'");
        try (JMSContext context =
                new LarchConnectionFactory("tcp://127.0.0.1:" + broker.port()).createContext("ann", broker.password)) {
            assertThatThrownBy(LarchExtensions.of(context)
                            .seek(context.createQueue("orders"))
                            .dryRun()::toBeginning)
                    .isInstanceOf(JMSSecurityRuntimeException.class);
            assertThatThrownBy(LarchExtensions.of(context).seek(context.createTopic("rates.>"), "all")::toBeginning)
                    .as("the grant covers only part of the pattern")
                    .isInstanceOf(JMSSecurityRuntimeException.class);
        }
        assertThat(retainedOrders()).hasSize(1);
    }
}
