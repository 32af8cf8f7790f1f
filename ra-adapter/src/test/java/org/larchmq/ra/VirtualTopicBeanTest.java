package org.larchmq.ra;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.JMSContext;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.embedded.EmbeddedLarchMQ;
import org.larchmq.jms.LarchConnectionFactory;

class VirtualTopicBeanTest {
    private static final String QUEUE = "Consumer.A.VirtualTopic.orders";

    @TempDir
    static Path store;

    @Test
    void beanConsumesAVirtualTopicsQueueInTransactions(@TempDir Path data) throws Exception {
        TestServer.configureTransactions(store);
        TestServer server = new TestServer();
        LarchResourceAdapter adapter = new LarchResourceAdapter();
        BlockingQueue<String> processed = new LinkedBlockingQueue<>();
        try (EmbeddedLarchMQ broker =
                        EmbeddedLarchMQ.builder().directory(data).port(0).start();
                JMSContext context = new LarchConnectionFactory(broker.uri() + "?names=activemq").createContext()) {
            context.createConsumer(context.createQueue(QUEUE)).close();
            for (String item : List.of("milk", "tea"))
                context.createProducer()
                        .setProperty("item", item)
                        .send(context.createTopic("VirtualTopic.orders"), item);
            LarchActivationSpec spec = new LarchActivationSpec();
            spec.setDestinationType("jakarta.jms.Queue");
            spec.setDestination(QUEUE);
            spec.setMessageSelector("item = 'tea'");
            adapter.setUrl(broker.uri() + "?names=activemq");
            adapter.start(server);
            try {
                adapter.endpointActivation(
                        new TestBeans(true, message -> {
                            if (!message.getJMSRedelivered()) throw new Exception("thrown by the test");
                            processed.add(message.getBody(String.class));
                        }),
                        spec);

                assertThat(processed.poll(1, TimeUnit.MINUTES)).isEqualTo("tea");
            } finally {
                adapter.stop();
                server.close();
            }
        }
    }
}
