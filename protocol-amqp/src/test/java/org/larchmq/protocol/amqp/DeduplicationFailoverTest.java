package org.larchmq.protocol.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.JMSContext;
import java.nio.file.Path;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.broker.ShardedCluster;

@Tag("slow")
@Timeout(180)
class DeduplicationFailoverTest {
    @Test
    void newLeaderKnowsTheIdsOfConsumedMessages(@TempDir Path directory) {
        try (var cluster = new ShardedCluster(directory, settings -> settings, () -> AmqpBroker.PORTS)) {
            cluster.addShard("main", 3);
            assertThat(sendAndReceive(cluster, "a")).isEqualTo("a");

            cluster.stopLeader("main");

            assertThat(sendAndReceive(cluster, "a", "b")).isEqualTo("b");
        }
    }

    private static String sendAndReceive(ShardedCluster cluster, String... ids) {
        try (JMSContext context = new JmsConnectionFactory(
                        "amqp://127.0.0.1:" + cluster.leader("main").protocolPort("amqp.port"))
                .createContext()) {
            for (String id : ids)
                context.createProducer().setProperty("JMS_LARCH_DEDUP_ID", id).send(context.createQueue("orders"), id);
            return context.createConsumer(context.createQueue("orders")).receiveBody(String.class, AmqpBroker.SOON);
        }
    }
}
