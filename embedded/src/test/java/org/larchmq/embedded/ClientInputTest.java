package org.larchmq.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.InvalidDestinationRuntimeException;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Properties;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.jms.LarchConnectionFactory;
import org.larchmq.jms.LarchInitialContextFactory;
import org.larchmq.jms.LarchObjectFactory;
import org.larchmq.jms.destination.LarchDestination;
import org.larchmq.message.DestinationKind;

/** URLs, names and properties as applications bring them from other providers. */
class ClientInputTest {
    private static final long WAIT_MILLIS = 30_000;

    @Test
    void artemisUrlAuthenticatesAndReconnectsAfterARestart(@TempDir Path data) {
        String password = UUID.randomUUID().toString();
        var builder = EmbeddedLarchMQ.builder().directory(data).user("ann", password);
        try (var first = builder.start();
                var context = new LarchConnectionFactory(
                                first.uri() + "?reconnectAttempts=-1;user=ann;password=" + password)
                        .createContext()) {
            var queue = context.createQueue("orders");
            context.createProducer().send(queue, "before");
            builder.port(first.port());
            first.close();
            try (var second = builder.start();
                    var consumer = context.createConsumer(queue)) {
                assertThat(consumer.receiveBody(String.class, WAIT_MILLIS))
                        .as(second.uri())
                        .isEqualTo("before");
            }
        }
    }

    @Test
    void artemisScheduledDeliveryDelaysTheMessage() throws Exception {
        try (var broker = EmbeddedLarchMQ.inMemory();
                var context = broker.connectionFactory().createContext()) {
            var queue = context.createQueue("orders");
            long due = System.currentTimeMillis() + 3_600_000;
            var later = context.createTextMessage("later");
            later.setLongProperty("_AMQ_SCHED_DELIVERY", due);
            context.createProducer().send(queue, later).send(queue, "now");
            assertThat(later.getJMSDeliveryTime()).isEqualTo(due);
            assertThat(context.createConsumer(queue).receiveBody(String.class, WAIT_MILLIS))
                    .isEqualTo("now");
            assertThatThrownBy(() -> later.setIntProperty("AMQ_SCHEDULED_REPEAT", 5))
                    .hasMessageContaining("setDeliveryDelay");
        }
    }

    @Test
    void prefixIsRemovedOnceSoThatQueuesNamedWithItStayReachable() throws Exception {
        try (var broker = EmbeddedLarchMQ.inMemory();
                var context = broker.connectionFactory().createContext()) {
            assertThat(context.createQueue("queue://orders")).isEqualTo(context.createQueue("orders"));
            assertThat(context.createTopic("topic://prices").getTopicName()).isEqualTo("prices");
            assertThatThrownBy(() -> context.createQueue("topic://prices"))
                    .isInstanceOf(InvalidDestinationRuntimeException.class);

            var literal = LarchDestination.of(DestinationKind.QUEUE, "queue://orders");
            context.createProducer().setJMSReplyTo(literal).send(literal, "stored");
            var message = context.createConsumer(context.createQueue("queue://queue://orders"))
                    .receive(WAIT_MILLIS);
            assertThat(message.getJMSReplyTo()).isEqualTo(literal);
            assertThat(new LarchObjectFactory().getObjectInstance(literal.getReference(), null, null, null))
                    .isEqualTo(literal);
        }
    }

    @Test
    void jndiPropertiesMayHaveAByteOrderMarkAndPrefixes() throws Exception {
        String file =
                (char) 0xFEFF + "java.naming.provider.url=tcp://127.0.0.1:5690\r\nqueue.orders=queue://shop.orders\r\n";
        Properties properties = new Properties();
        properties.load(new ByteArrayInputStream(file.getBytes(StandardCharsets.UTF_8)));
        var names = new LarchInitialContextFactory().getInitialContext(properties);
        assertThat(((LarchConnectionFactory) names.lookup("ConnectionFactory")).getUri())
                .isEqualTo("tcp://127.0.0.1:5690");
        assertThat(names.lookup("orders")).hasToString("queue://shop.orders");
    }

    @Test
    void nullInASetterMeansNone() {
        var factory = new LarchConnectionFactory("tcp://h:1?user=a&password=b&clientId=c&compression=lz4");
        factory.setUser(null);
        factory.setPassword(null);
        factory.setClientId(null);
        factory.setCompression(null);
        assertThat(factory).hasToString("LarchConnectionFactory[tcp://h:1]");
    }
}
