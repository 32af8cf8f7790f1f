package org.larchmq.jms.extension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.InvalidDestinationRuntimeException;
import jakarta.jms.JMSException;
import jakarta.jms.JMSRuntimeException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageFormatRuntimeException;
import jakarta.jms.Queue;
import jakarta.jms.ResourceAllocationRuntimeException;
import jakarta.jms.Session;
import jakarta.jms.TemporaryQueue;
import jakarta.jms.TextMessage;
import jakarta.jms.Topic;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.Broker;
import org.larchmq.broker.TestSettings;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.jms.LarchConnectionFactory;

/** Batches against a real broker: all messages or none. */
@Timeout(120)
class BatchTest {
    private static final int MOST_MESSAGES = 5_000;

    @TempDir
    Path data;

    private Broker broker;
    private Connection connection;
    private Session session;
    private Queue queue;

    @BeforeEach
    void start() throws Exception {
        BrokerSettings settings = TestSettings.small(data);
        BrokerSettings.Limits limits = settings.limits();
        broker = Broker.start(settings.with(new BrokerSettings.Limits(
                limits.maxMessageBytes(),
                limits.maxTransactionBytes(),
                MOST_MESSAGES,
                limits.memoryBudgetBytes(),
                limits.maxDestinations(),
                limits.maxConsumersPerConnection(),
                limits.maxUnsettledPerConsumer())));
        connection = new LarchConnectionFactory("tcp://localhost:" + broker.port()).createConnection();
        connection.start();
        session = connection.createSession();
        queue = session.createQueue("orders");
    }

    @AfterEach
    void stop() throws Exception {
        connection.close();
        broker.close();
    }

    private List<TextMessage> messages(int count, int size) throws JMSException {
        List<TextMessage> messages = new ArrayList<>();
        for (int i = 0; i < count; i++) messages.add(session.createTextMessage(i + " ".repeat(size)));
        return messages;
    }

    /** The texts of what waits, without spaces. */
    private List<String> drain(Destination from) throws JMSException {
        try (MessageConsumer consumer = session.createConsumer(from)) {
            return drain(consumer);
        }
    }

    private static List<String> drain(MessageConsumer consumer) throws JMSException {
        List<String> texts = new ArrayList<>();
        for (Message next = consumer.receiveNoWait(); next != null; next = consumer.receiveNoWait()) {
            texts.add(((TextMessage) next).getText().trim());
        }
        return texts;
    }

    private static List<String> numbers(int count) {
        return IntStream.range(0, count).mapToObj(Integer::toString).toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 100, 2_000}) // bytes of 1000 messages: one frame, many, and staged before the commit
    void allMessagesArriveInOrder(int size) throws JMSException {
        List<TextMessage> messages = messages(1_000, size);
        LarchExtensions.of(session).send(queue, messages);
        assertThat(messages)
                .extracting(Message::getJMSMessageID)
                .doesNotHaveDuplicates()
                .doesNotContainNull();
        assertThat(drain(queue)).isEqualTo(numbers(1_000));
    }

    @Test
    void aBatchMayHaveSeveralDestinationsAndOptions() throws JMSException {
        Topic topic = session.createTopic("news");
        TemporaryQueue temporary = session.createTemporaryQueue();
        MessageConsumer subscriber = session.createConsumer(topic);
        List<TextMessage> messages = messages(4, 0);
        LarchExtensions.of(session)
                .send(List.of(
                        new Outgoing(queue, messages.get(0)),
                        new Outgoing(topic, messages.get(1)),
                        new Outgoing(queue, messages.get(2), DeliveryMode.NON_PERSISTENT, 9, 60_000),
                        new Outgoing(temporary, messages.get(3))));
        assertThat(drain(queue)).as("the higher priority first").containsExactly("2", "0");
        assertThat(drain(subscriber)).containsExactly("1");
        assertThat(drain(temporary)).containsExactly("3");
        assertThat(messages.get(2).getJMSExpiration())
                .isGreaterThan(messages.get(2).getJMSTimestamp());
    }

    @Test
    void anEmptyBatchDoesNothing() {
        LarchExtensions.of(session).send(List.of());
    }

    @Test
    @Tag("slow")
    void aMessageThatCannotBeSentIsNamedByIndexAndStopsTheBatch() throws JMSException {
        List<TextMessage> messages = messages(3, 0);
        Outgoing first = new Outgoing(queue, messages.get(0));
        LarchExtensions extensions = LarchExtensions.of(session);
        assertThatThrownBy(() -> extensions.send(List.of(first, new Outgoing(queue, null))))
                .isInstanceOf(MessageFormatRuntimeException.class)
                .hasMessageContaining("index 1");
        assertThatThrownBy(() -> extensions.send(List.of(first, first, new Outgoing(null, messages.get(1)))))
                .isInstanceOf(InvalidDestinationRuntimeException.class)
                .hasMessageContaining("index 2");
        assertThatThrownBy(() -> extensions.send(List.of(first, new Outgoing(queue, messages.get(1), 2, 10, 0))))
                .hasMessageContainingAll("index 1", "priority");
        TextMessage tooLarge = session.createTextMessage(" ".repeat(101 << 20));
        assertThatThrownBy(() -> extensions.send(queue, List.of(messages.get(0), tooLarge)))
                .isInstanceOf(ResourceAllocationRuntimeException.class)
                .hasMessageContainingAll("index 1", "limits.maxMessage");
        assertThat(drain(queue)).isEmpty();
    }

    @Test
    void aDestinationThatIsGoneIsNamedByIndex() throws JMSException {
        TemporaryQueue gone = session.createTemporaryQueue();
        List<TextMessage> messages = messages(3, 0);
        gone.delete();
        assertThatThrownBy(() -> LarchExtensions.of(session)
                        .send(List.of(
                                new Outgoing(queue, messages.get(0)),
                                new Outgoing(queue, messages.get(1)),
                                new Outgoing(gone, messages.get(2)))))
                .isInstanceOf(InvalidDestinationRuntimeException.class)
                .hasMessageContaining("index 2");
        assertThat(drain(queue)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 1_000}) // refused with the commit, and while it is staged
    void aBatchAboveTheBrokersLimitIsRefusedWholeAndTheNextOneGoesThrough(int size) throws JMSException {
        List<TextMessage> messages = messages(MOST_MESSAGES + 1, size);
        LarchExtensions extensions = LarchExtensions.of(session);
        assertThatThrownBy(() -> extensions.send(queue, messages))
                .isInstanceOf(ResourceAllocationRuntimeException.class)
                .hasMessageContainingAll("limits.maxTransactionMessages", "smaller");
        assertThat(drain(queue)).isEmpty();
        extensions.send(queue, messages.subList(0, 10));
        assertThat(drain(queue)).isEqualTo(numbers(10));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2_000})
    void onATransactedSessionABatchIsPartOfTheTransaction(int size) throws JMSException {
        Session transacted = connection.createSession(Session.SESSION_TRANSACTED);
        LarchExtensions extensions = LarchExtensions.of(transacted);
        extensions.send(queue, messages(1_000, size));
        assertThat(drain(queue)).isEmpty();
        transacted.rollback();
        assertThat(drain(queue)).isEmpty();
        extensions.send(queue, messages(1_000, size));
        transacted.createProducer(queue).send(session.createTextMessage("last"));
        transacted.commit();
        List<String> arrived = drain(queue);
        assertThat(arrived).hasSize(1_001).endsWith("last");
        assertThat(arrived.subList(0, 1_000)).isEqualTo(numbers(1_000));
    }

    @Test
    void aFaultyBatchLeavesTheTransactionAsItWas() throws JMSException {
        Session transacted = connection.createSession(Session.SESSION_TRANSACTED);
        transacted.createProducer(queue).send(session.createTextMessage("before"));
        List<Outgoing> faulty = List.of(new Outgoing(queue, session.createTextMessage()), new Outgoing(queue, null));
        assertThatThrownBy(() -> LarchExtensions.of(transacted).send(faulty)).isInstanceOf(JMSRuntimeException.class);
        transacted.commit();
        assertThat(drain(queue)).containsExactly("before");
    }

    @Test
    void batchesAndSingleMessagesOfASessionKeepTheirOrder() throws JMSException {
        LarchExtensions extensions = LarchExtensions.of(session);
        var producer = session.createProducer(queue);
        producer.setDeliveryMode(DeliveryMode.NON_PERSISTENT);
        producer.send(session.createTextMessage("a"));
        extensions.send(queue, List.of(session.createTextMessage("b"), session.createTextMessage("c")));
        producer.send(session.createTextMessage("d"));
        extensions.send(queue, List.of(session.createTextMessage("e")));
        assertThat(drain(queue)).containsExactly("a", "b", "c", "d", "e");
    }
}
