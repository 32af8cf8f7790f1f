package org.larchmq.jms;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSProducer;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.Broker;
import org.larchmq.broker.TestSettings;
import org.larchmq.jms.extension.LarchMessages;

/** With the option deliveryDetails, a message says where it stands in its queue and when it was stored. */
@Timeout(120)
class DeliveryDetailsTest {
    private static final String QUEUE_OFFSET = "JMS_LARCH_QUEUE_OFFSET";
    private static final String STORED_AT = "JMS_LARCH_STORED_AT";
    private static final long SOON = 20_000;

    @TempDir
    Path data;

    private Broker broker;
    private JMSContext plain;
    private JMSContext detailed;
    private Queue orders;

    @BeforeEach
    void start() throws Exception {
        broker = Broker.start(TestSettings.small(data));
        String uri = "tcp://localhost:" + broker.port();
        plain = new LarchConnectionFactory(uri).createContext();
        LarchConnectionFactory factory = new LarchConnectionFactory(uri + "?deliveryDetails=true");
        detailed = factory.createContext(JMSContext.SESSION_TRANSACTED);
        orders = plain.createQueue("orders");
    }

    @AfterEach
    void stop() {
        plain.close();
        detailed.close();
        broker.close();
    }

    private void send(String text) {
        plain.createProducer().send(orders, LarchMessages.ordered(plain.createTextMessage(text), "order 1"));
    }

    @Test
    void offsetAndDeliveryCountGrowForAKeyAlsoAfterARestart() throws Exception {
        send("one");
        send("two");
        JMSConsumer consumer = detailed.createConsumer(orders);
        Message first = consumer.receive(SOON);
        detailed.rollback();
        Message again = consumer.receive(SOON);
        detailed.commit();
        assertThat(again.getLongProperty(QUEUE_OFFSET)).isEqualTo(first.getLongProperty(QUEUE_OFFSET));
        assertThat(again.getIntProperty("JMSXDeliveryCount")).isEqualTo(2);

        stop();
        start();
        Message second = detailed.createConsumer(orders).receive(SOON);
        assertThat(second.getLongProperty(QUEUE_OFFSET)).isGreaterThan(first.getLongProperty(QUEUE_OFFSET));
        assertThat(second.getLongProperty(STORED_AT)).isBetween(second.getJMSTimestamp() - 1000, now());
    }

    private static long now() {
        return System.currentTimeMillis();
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 500_000}) // in one frame, and in parts
    void aDeadLetterOfAnySizeHasDetailsBesideItsReason(int size) throws JMSException {
        long before = now();
        send("x".repeat(size));
        LarchMessages.onReturn(detailed.createConsumer(orders).receive(SOON)).deadLetter("malformed");
        detailed.rollback();
        Message dead = detailed.createConsumer(detailed.createQueue("DLQ")).receive(SOON);
        assertThat(dead.getBody(String.class)).hasSize(size);
        assertThat(dead.getStringProperty("JMS_LARCH_DEAD_LETTER_REASON")).isEqualTo("malformed");
        assertThat(dead.getLongProperty(QUEUE_OFFSET)).isNotNegative();
        assertThat(dead.getLongProperty(STORED_AT)).isBetween(before, now());
    }

    @Test
    void aMessageInMemoryHasNoTimeOfStoring() throws JMSException {
        JMSProducer producer = plain.createProducer().setDeliveryMode(DeliveryMode.NON_PERSISTENT);
        producer.send(orders, "one");
        Message message = detailed.createConsumer(orders).receive(SOON);
        assertThat(message.propertyExists(QUEUE_OFFSET)).isTrue();
        assertThat(message.propertyExists(STORED_AT)).isFalse();
    }

    @Test
    void theDetailsAreNoPartOfAMessageThatIsSentOn() throws JMSException {
        send("one");
        Message received = detailed.createConsumer(orders).receive(SOON);
        assertThat(received.propertyExists(QUEUE_OFFSET)).isTrue();
        Queue archive = plain.createQueue("archive");
        detailed.createProducer().send(archive, received);
        detailed.commit();
        Message copy = plain.createConsumer(archive).receive(SOON);
        assertThat(copy.propertyExists(QUEUE_OFFSET)).isFalse();
        assertThat(copy.propertyExists(STORED_AT)).isFalse();
    }
}
