package org.larchmq.protocol.amqp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.larchmq.protocol.amqp.AmqpBroker.SOON;

import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.Queue;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.Placements;
import org.larchmq.broker.ShardedCluster;
import org.larchmq.jms.LarchConnectionFactory;
import org.larchmq.routing.SlotTable;

/** The Java client and the edge router, while the only other shard comes and goes. */
@Timeout(240)
@Tag("slow")
class LastShardRemovalTest {
    @ParameterizedTest
    @ValueSource(strings = {"tcp", "amqp"})
    void anOpenConnectionKeepsSendingAndReceiving(String scheme, @TempDir Path directory) throws Exception {
        try (var cluster = new ShardedCluster(directory, UnaryOperator.identity(), () -> AmqpBroker.PORTS)
                        .withLongLeases()
                        .addShards("main");
                JMSContext context = factory(cluster, scheme).createContext(JMSContext.SESSION_TRANSACTED)) {
            Placements placements = new Placements(cluster);
            Queue queue = context.createQueue("q");
            JMSConsumer consumer = context.createConsumer(queue);
            for (int round = 0; round < 2; round++) {
                cluster.addShard("b");
                exchange(context, queue, consumer, "added " + round);

                placements.set("q", SlotTable.By.NAME, "b");
                placements.run(placement -> placement.prune("q", false));
                ShardedCluster.await(
                        "main has deleted its partition",
                        () -> cluster.onShard("main", main -> main.state().find(false, "q") == null));
                exchange(context, queue, consumer, "moved " + round);

                placements.run(placement -> placement.drain("b", false, false));
                placements.awaitStable();
                placements.run(placement -> placement.removeShard("b", false));
                cluster.discard("b");
                exchange(context, queue, consumer, "removed " + round);
            }
        }
    }

    private static ConnectionFactory factory(ShardedCluster cluster, String scheme) {
        return scheme.equals("tcp")
                ? new LarchConnectionFactory("tcp://127.0.0.1:" + cluster.port("main"))
                : new JmsConnectionFactory(
                        "amqp://127.0.0.1:" + cluster.leader("main").protocolPort("amqp.port"));
    }

    private static void exchange(JMSContext context, Queue queue, JMSConsumer consumer, String text) {
        try (JMSContext sender = context.createContext(JMSContext.AUTO_ACKNOWLEDGE)) {
            sender.createProducer().send(queue, text);
        }
        assertThat(consumer.receiveBody(String.class, SOON)).isEqualTo(text);
        context.commit();
    }
}
