package org.larchmq.protocol.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.broker.Broker;
import org.larchmq.cluster.member.ClusterSettings;

@Timeout(120)
@Tag("slow")
class RelayTest {
    private Broker leader;
    private Broker follower;

    @BeforeEach
    void startCluster(@TempDir Path directory) throws Exception {
        leader = start(directory.resolve("a"), List.of());
        follower = start(directory.resolve("b"), List.of(leader.clusterAddress()));
    }

    /** With one voter the roles cannot change. */
    private static Broker start(Path directory, List<String> seeds) throws Exception {
        return Broker.start(
                AmqpBroker.settings(directory),
                Optional.of(new ClusterSettings("relay", seeds.isEmpty(), seeds, 0, 1, 8)),
                AmqpBroker.PORTS,
                port -> {});
    }

    @AfterEach
    void stopCluster() {
        follower.close();
        leader.close();
    }

    @Test
    void aRelayedProducerWaitsForCredit() throws Exception {
        leader.inspection()
                .administrator()
                .orElseThrow()
                .submit(admin -> admin.changes().set("queue://full", "limit.messages", "2"))
                .get();
        var factory =
                new JmsConnectionFactory("failover:(amqp://127.0.0.1:" + follower.protocolPort("amqp.port") + ")");
        try (JMSContext sender = factory.createContext();
                JMSContext receiver = sender.createContext(JMSContext.AUTO_ACKNOWLEDGE)) {
            JMSConsumer consumer = receiver.createConsumer(receiver.createQueue("full"));
            var sending = CompletableFuture.runAsync(() -> {
                for (int i = 0; i < 30; i++) sender.createProducer().send(sender.createQueue("full"), "m" + i);
            });
            for (int i = 0; i < 30; i++)
                assertThat(consumer.receiveBody(String.class, AmqpBroker.SOON)).isEqualTo("m" + i);
            sending.get();
        }
    }

    @Test
    void aFollowerRelaysUntilItsLeaderIsGone() throws Exception {
        int port = follower.protocolPort("amqp.port");
        try (JMSContext context =
                new JmsConnectionFactory("failover:(amqp://127.0.0.1:" + port + ")").createContext()) {
            byte[] body = AmqpBroker.randomBytes(5 << 20);
            context.createProducer()
                    .send(context.createQueue("orders"), body)
                    .send(context.createQueue("orders"), "small");
            JMSConsumer consumer = context.createConsumer(context.createQueue("orders"));
            assertThat(consumer.receiveBody(byte[].class, AmqpBroker.SOON)).isEqualTo(body);
            assertThat(consumer.receiveBody(String.class, AmqpBroker.SOON)).isEqualTo("small");
        }

        List<RawClient> clients = new ArrayList<>();
        for (int i = 0; i < 100; i++) clients.add(new RawClient(port).open()); // more than a broker accepts links
        assertThat(leader.inspection().vitals().connectionsByProtocol().get("amqp"))
                .isGreaterThanOrEqualTo(100);

        leader.close();
        for (RawClient client : clients) {
            client.awaitEnd();
            client.close();
        }
        assertThat(follower.failure()).isNotDone();
    }
}
