package org.larchmq.protocol.amqp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.BytesMessage;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.ObjectMessage;
import jakarta.jms.StreamMessage;
import jakarta.jms.TextMessage;
import jakarta.jms.Topic;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.message.DeliveryProperties;

/** Messages between Qpid JMS and the native client. */
class InteroperabilityTest extends AmqpBroker {
    private static final List<Object> PROPERTY_VALUES = Arrays.asList(
            true, (byte) -1, (short) -2, -3, 70_000, -4L, Long.MIN_VALUE, 1.5f, 2.5, "", "größe 🌲", null);

    private JMSContext client(String protocol) {
        return protocol.equals("amqp") ? qpid() : larch("?trustedPackages=java.util,java.lang");
    }

    @ParameterizedTest
    @CsvSource({"amqp,larch", "larch,amqp", "amqp,amqp"})
    void headersAndPropertiesCross(String from, String to) throws Exception {
        JMSContext sender = client(from);
        Message sent = sender.createMessage();
        for (int i = 0; i < PROPERTY_VALUES.size(); i++) sent.setObjectProperty("p" + i, PROPERTY_VALUES.get(i));
        sender.createProducer()
                .setPriority(7)
                .setTimeToLive(600_000)
                .setDeliveryDelay(100)
                .setJMSType("order")
                .setJMSCorrelationID("c-1")
                .setJMSReplyTo(sender.createTopic("replies"))
                .setProperty("JMSXGroupID", "g")
                .setProperty("JMSXGroupSeq", 2)
                .setProperty("JMS_LARCH_TAG", "paid")
                .send(sender.createQueue(name), sent);

        JMSContext receiver = client(to);
        String selector =
                "JMS_LARCH_TAG = 'paid' AND JMSType = 'order' AND JMSMessageID = '" + sent.getJMSMessageID() + "'";
        Message received =
                receiver.createConsumer(receiver.createQueue(name), selector).receive(SOON);

        for (int i = 0; i < PROPERTY_VALUES.size(); i++)
            assertThat(received.getObjectProperty("p" + i)).isEqualTo(PROPERTY_VALUES.get(i));
        assertThat(headers(received)).isEqualTo(headers(sent));
        assertThat(received.getJMSDestination()).isEqualTo(receiver.createQueue(name));
        assertThat(received.getJMSReplyTo()).isEqualTo(receiver.createTopic("replies"));
        assertThat(System.currentTimeMillis()).isGreaterThanOrEqualTo(sent.getJMSDeliveryTime());
        assertThat(received).isNotInstanceOfAny(TextMessage.class, BytesMessage.class);
    }

    private static List<Object> headers(Message m) throws Exception {
        return List.of(
                m.getJMSMessageID(),
                m.getJMSCorrelationID(),
                m.getJMSPriority(),
                m.getJMSDeliveryMode(),
                m.getJMSTimestamp(),
                m.getJMSExpiration(),
                m.getStringProperty("JMSXGroupID"),
                m.getIntProperty("JMSXGroupSeq"));
    }

    @ParameterizedTest
    @CsvSource({
        "amqp,larch,10",
        "larch,amqp,10",
        "amqp,amqp,100000",
        "amqp,larch,1500000",
        "larch,amqp,1500000",
        "amqp,amqp,1500000"
    })
    void bodiesCross(String from, String to, int size) throws Exception {
        JMSContext sender = client(from);
        var queue = sender.createQueue(name);
        byte[] bytes = randomBytes(size);
        List<Object> values = new ArrayList<>(PROPERTY_VALUES);
        values.addAll(List.of('ß', bytes));
        MapMessage map = sender.createMapMessage();
        StreamMessage stream = sender.createStreamMessage();
        for (int i = 0; i < values.size(); i++) {
            map.setObject("v" + i, values.get(i));
            stream.writeObject(values.get(i));
        }
        sender.createProducer()
                .send(queue, "ä".repeat(size))
                .send(queue, bytes)
                .send(queue, sender.createObjectMessage("x".repeat(size)))
                .send(queue, map)
                .send(queue, stream)
                .send(queue, sender.createTextMessage())
                .send(queue, sender.createBytesMessage())
                .send(queue, sender.createObjectMessage())
                .send(queue, sender.createMapMessage());

        JMSContext receiver = client(to);
        JMSConsumer consumer = receiver.createConsumer(receiver.createQueue(name));
        assertThat(((TextMessage) consumer.receive(SOON)).getText()).isEqualTo("ä".repeat(size));
        assertThat(consumer.receiveBody(byte[].class, SOON)).isEqualTo(bytes);
        assertThat(((ObjectMessage) consumer.receive(SOON)).getObject()).isEqualTo("x".repeat(size));
        map = (MapMessage) consumer.receive(SOON);
        stream = (StreamMessage) consumer.receive(SOON);
        for (int i = 0; i < values.size(); i++) {
            assertThat(map.getObject("v" + i)).isEqualTo(values.get(i));
            assertThat(stream.readObject()).isEqualTo(values.get(i));
        }
        assertThat(((TextMessage) consumer.receive(SOON)).getText()).isNull();
        assertThat(((BytesMessage) consumer.receive(SOON)).getBodyLength()).isZero();
        assertThat(((ObjectMessage) consumer.receive(SOON)).getObject()).isNull();
        assertThat(((MapMessage) consumer.receive(SOON)).getMapNames().hasMoreElements())
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"lz4", "zstd"})
    void compressedBodiesAreExpandedInOrder(String algorithm) {
        JMSContext sender = larch("?compression=" + algorithm);
        List<byte[]> bodies =
                List.of(Arrays.copyOf(randomBytes(1 << 20), 3 << 20), new byte[1 << 20], new byte[20_000]);
        for (byte[] body : bodies) sender.createProducer().send(sender.createQueue(name), body);

        JMSContext receiver = qpid("?jms.prefetchPolicy.all=0", JMSContext.AUTO_ACKNOWLEDGE);
        JMSConsumer consumer = receiver.createConsumer(receiver.createQueue(name));
        for (byte[] body : bodies)
            assertThat(consumer.receiveBodyNoWait(byte[].class)).isEqualTo(body);
        assertThat(consumer.receiveNoWait()).isNull();
    }

    @ParameterizedTest
    @CsvSource({"amqp,larch", "larch,amqp"})
    void repliesReachATemporaryQueue(String from, String to) throws Exception {
        JMSContext client = from.equals("amqp")
                ? qpid("?jms.messageIDPolicy.messageIDType=UUID", JMSContext.AUTO_ACKNOWLEDGE)
                : client(from);
        var replies = client.createTemporaryQueue();
        Message sent = client.createMessage();
        client.createProducer().setJMSReplyTo(replies).send(client.createQueue(name), sent);

        JMSContext service = client(to);
        Message request = service.createConsumer(service.createQueue(name)).receive(SOON);
        service.createProducer().setJMSCorrelationID(request.getJMSMessageID()).send(request.getJMSReplyTo(), "done");

        assertThat(client.createConsumer(replies).receive(SOON).getJMSCorrelationID())
                .isEqualTo(sent.getJMSMessageID());
    }

    @Test
    void aWildcardSubscriptionIsSharedBetweenProtocols() throws Exception {
        JMSContext larch = larch("");
        larch.createSharedDurableConsumer(larch.createTopic(name + ".*"), name).close();
        larch.createProducer().send(larch.createTopic(name + ".eu"), "one");

        JMSContext amqp = qpid();
        try (JMSConsumer consumer = amqp.createSharedDurableConsumer(amqp.createTopic(name + ".*"), name)) {
            assertThat(((Topic) consumer.receive(SOON).getJMSDestination()).getTopicName())
                    .isEqualTo(name + ".eu");
        }
        amqp.unsubscribe(name);
        assertThatThrownBy(() -> larch.unsubscribe(name)).hasMessageContaining("no durable subscription");
    }

    @Test
    void rollbacksKeepTheOrderAndEndInADeadLetterThatDoesNotExpire() throws Exception {
        JMSContext context = qpid("", JMSContext.SESSION_TRANSACTED);
        var queue = context.createQueue(name);
        context.createProducer()
                .setTimeToLive(600_000)
                .setProperty("JMSXGroupID", "g")
                .send(queue, "poison")
                .send(queue, "second")
                .send(queue, "third");
        context.commit();
        JMSConsumer consumer = context.createConsumer(queue);
        for (int attempt = 1; attempt <= 3; attempt++) {
            Message message = consumer.receive(SOON);
            assertThat(message.getBody(String.class)).isEqualTo("poison");
            assertThat(message.getIntProperty("JMSXDeliveryCount")).isEqualTo(attempt);
            context.rollback();
        }
        assertThat(consumer.receiveBody(String.class, SOON)).isEqualTo("second");
        assertThat(consumer.receiveBody(String.class, SOON)).isEqualTo("third");
        Message dead = deadLetter(context);
        assertThat(dead.getJMSExpiration()).isZero();
        assertThat(dead.getIntProperty(DeliveryProperties.ATTEMPTS)).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRefusedSendFailsTheCommit(boolean refusedByTheCore) {
        JMSContext context = qpid("", JMSContext.SESSION_TRANSACTED);
        var queue = context.createQueue(name);
        context.createProducer().send(queue, "input");
        context.commit();
        JMSConsumer consumer = context.createConsumer(queue);
        consumer.receive(SOON);
        for (int i = 0; i < (refusedByTheCore ? 1001 : 1); i++)
            context.createProducer().send(queue, "output");
        if (!refusedByTheCore)
            context.createProducer().setProperty("JMS_LARCH_TAG", 1).send(queue, "output");

        assertThatThrownBy(context::commit).hasMessageContainingAll("LARCH-", "rolled back");

        assertThat(consumer.receiveBody(String.class, SOON)).isEqualTo("input");
        assertThat(consumer.receiveNoWait()).isNull();
    }

    @Test
    @Tag("slow")
    void aLongStreamKeepsItsOrderAndCanBeBrowsed() throws Exception {
        JMSContext context = qpid("?jms.forceAsyncSend=true", JMSContext.AUTO_ACKNOWLEDGE);
        var queue = context.createQueue(name);
        JMSConsumer last = context.createConsumer(queue, "n = 4500");
        for (int i = 0; i <= 4500; i++)
            context.createProducer().setProperty("n", i).send(queue, new byte[1000]);
        assertThat(last.receive(SOON)).isNotNull();
        last.close();

        Enumeration<?> browsed = context.createBrowser(queue).getEnumeration();
        assertThat(Collections.list(browsed).size()).isEqualTo(4500);
        JMSConsumer consumer = context.createConsumer(queue);
        for (int i = 0; i < 4500; i++)
            assertThat(consumer.receive(SOON).getIntProperty("n")).isEqualTo(i);
    }

    @ParameterizedTest
    @CsvSource({"amqp,larch", "larch,amqp"})
    void deduplicationIdsCross(String first, String second) {
        JMSContext sender = client(first);
        JMSContext transacted = client(second).createContext(JMSContext.SESSION_TRANSACTED);
        sender.createProducer().setProperty("JMS_LARCH_DEDUP_ID", 1).send(sender.createQueue(name), "original");
        transacted.createProducer().setProperty("_AMQ_DUPL_ID", "2").send(transacted.createQueue(name), "rolled back");
        transacted.rollback();
        transacted.createProducer().setProperty("_AMQ_DUPL_ID", "1").send(transacted.createQueue(name), "duplicate");
        transacted.createProducer().setProperty("_AMQ_DUPL_ID", "2").send(transacted.createQueue(name), "retry");
        transacted.commit();
        transacted.close();

        var consumer = sender.createConsumer(sender.createQueue(name));
        assertThat(consumer.receiveBody(String.class, SOON)).isEqualTo("original");
        assertThat(consumer.receiveBody(String.class, SOON)).isEqualTo("retry");
    }
}
