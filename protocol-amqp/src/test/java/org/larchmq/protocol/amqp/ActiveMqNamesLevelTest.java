package org.larchmq.protocol.amqp;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.Destination;
import jakarta.jms.JMSContext;
import java.nio.file.Path;
import java.util.List;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.broker.ShardedCluster;
import org.larchmq.broker.journal.FeatureLevel;
import org.larchmq.broker.shard.FeatureLevels;
import org.larchmq.message.NameSyntax;

@Tag("slow")
class ActiveMqNamesLevelTest {
    @Test
    void translatedSourcesNeedFeatureLevel3(@TempDir Path directory) {
        try (var cluster = new ShardedCluster(
                                directory, settings -> settings.with(NameSyntax.ACTIVEMQ), () -> AmqpBroker.PORTS)
                        .withLongLeases()
                        .addShards("main");
                JMSContext context = new JmsConnectionFactory(
                                "amqp://127.0.0.1:" + cluster.leader("main").protocolPort("amqp.port"))
                        .createContext()) {
            List<Destination> sources =
                    List.of(context.createQueue("Consumer.A.VirtualTopic.x"), context.createTopic("a::b"));
            FeatureLevels.set(cluster, FeatureLevel.V2);
            for (Destination source : sources)
                assertThatThrownBy(() -> context.createConsumer(source))
                        .hasMessageContainingAll("needs feature level 3", "larchmq cluster upgrade");

            FeatureLevels.set(cluster, FeatureLevel.V3);
            for (Destination source : sources) context.createConsumer(source).close();
        }
    }
}
