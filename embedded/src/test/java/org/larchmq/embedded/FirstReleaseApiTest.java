package org.larchmq.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.io.ByteArrayInputStream;
import java.io.ObjectInputStream;
import java.nio.file.Path;
import java.util.Base64;
import javax.naming.spi.NamingManager;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.jms.LarchConnectionFactory;
import org.larchmq.jms.LarchXAConnectionFactory;
import org.larchmq.jms.error.BrokerRefusal;
import org.larchmq.jms.message.LarchQueue;
import org.larchmq.jms.message.LarchTopic;
import org.larchmq.jms.options.ClientOptions;
import org.larchmq.jms.options.LarchUri;
import org.larchmq.jms.options.Option;
import org.larchmq.wire.Compression;
import org.larchmq.wire.ErrorCode;

/** A program written against release 0.1. It compiles against that release too; keep it so. */
@SuppressWarnings("deprecation")
class FirstReleaseApiTest {
    /** {@code new LarchQueue("orders")}, as that release stored it in a JNDI directory. */
    private static final String SERIALIZED_QUEUE = """
            rO0ABXNyACJvcmcubGFyY2htcS5qbXMubWVzc2FnZS5MYXJjaFF1ZXVlAAAAAAAAAAECAAB4cgAob3JnLmxhcmNobXEuam1zLm1l
            c3NhZ2UuTGFyY2hEZXN0aW5hdGlvbgAAAAAAAAABAgACTAAEa2luZHQAIkxvcmcvbGFyY2htcS93aXJlL0Rlc3RpbmF0aW9uS2lu
            ZDtMAARuYW1ldAASTGphdmEvbGFuZy9TdHJpbmc7eHB+cgAgb3JnLmxhcmNobXEud2lyZS5EZXN0aW5hdGlvbktpbmQAAAAAAAAA
            ABIAAHhyAA5qYXZhLmxhbmcuRW51bQAAAAAAAAAAEgAAeHB0AAVRVUVVRXQABm9yZGVycw==
            """;

    @Test
    void configuresBrokerAndFactoryAndDeadLettersAMessage() throws JMSException {
        var redelivery = new BrokerSettings.Redelivery(2, "failed", 10, 3, 90);
        try (EmbeddedLarchMQ broker = EmbeddedLarchMQ.builder()
                .user("ann", "a&b")
                .settings(settings -> settings.with(redelivery)
                        .with(new BrokerSettings.Network(
                                "127.0.0.1", 0, 1, 10, 60_000, 30_000, 1 << 20, Compression.NONE)))
                .start()) {
            LarchUri uri = LarchUri.parse(broker.uri())
                    .withOptions(ClientOptions.DEFAULTS
                            .with(Option.USER, "ann")
                            .with(Option.PASSWORD, "a&b")
                            .with(Option.PREFETCH, "7"));
            assertThat(new LarchXAConnectionFactory(uri).getPrefetch()).isEqualTo(7);
            try (JMSContext context = new LarchConnectionFactory(uri).createContext(JMSContext.SESSION_TRANSACTED)) {
                LarchQueue orders = new LarchQueue("orders");
                context.createProducer()
                        .setJMSReplyTo(new LarchTopic("replies"))
                        .send(orders, "hello");
                context.commit();
                JMSConsumer consumer = context.createConsumer(orders);
                for (int attempt = 0; attempt < 2; attempt++) {
                    Message message = consumer.receive(60_000);
                    assertThat(message.getJMSDestination()).isEqualTo(orders).hasSameHashCodeAs(orders);
                    assertThat(new LarchTopic("replies")).isEqualTo(message.getJMSReplyTo());
                    context.rollback();
                }
                assertThat(context.createConsumer(new LarchQueue("failed")).receiveBody(String.class, 60_000))
                        .isEqualTo("hello");
            }
        }
        assertThat(BrokerSettings.defaults(Path.of("data")).with(redelivery).redelivery())
                .isEqualTo(redelivery);
    }

    @Test
    void comparesTheCodeOfARefusal() {
        try (EmbeddedLarchMQ broker = EmbeddedLarchMQ.builder()
                        .settings(settings -> settings.withCreateDestinationsOnFirstUse(false))
                        .start();
                JMSContext context = broker.connectionFactory().createContext()) {
            Throwable cause = catchThrowable(() -> context.createProducer().send(new LarchQueue("missing"), "hello"));
            while (!(cause instanceof BrokerRefusal)) cause = cause.getCause();
            ErrorCode code = ((BrokerRefusal) cause).code();
            assertThat(code).isSameAs(ErrorCode.INVALID_DESTINATION);
            assertThat(code.text()).isEqualTo("LARCH-6-INVALID_DESTINATION");
        }
    }

    @Test
    void readsDestinationsFromADirectory() throws Exception {
        try (var in = new ObjectInputStream(
                new ByteArrayInputStream(Base64.getMimeDecoder().decode(SERIALIZED_QUEUE)))) {
            LarchQueue queue = (LarchQueue) in.readObject();
            assertThat(queue).isEqualTo(new LarchQueue("orders")).isNotEqualTo(new LarchTopic("orders"));
            assertThat((LarchQueue) NamingManager.getObjectInstance(queue.getReference(), null, null, null))
                    .isEqualTo(queue);
        }
    }
}
