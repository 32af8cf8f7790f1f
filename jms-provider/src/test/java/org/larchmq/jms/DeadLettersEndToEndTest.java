package org.larchmq.jms;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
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
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.jms.extension.DeadLetter;
import org.larchmq.jms.extension.LarchMessages;

/** What an application and its listeners say about messages that come back is in the dead letters. */
@Timeout(120)
class DeadLettersEndToEndTest {
    private static final String CAUSE = "JMS_LARCH_DEAD_LETTER_CAUSE";
    private static final String REASON = "JMS_LARCH_DEAD_LETTER_REASON";
    private static final String ATTEMPTS = "JMS_LARCH_DEAD_LETTER_ATTEMPTS";
    private static final long SOON = 20_000;

    @TempDir
    Path data;

    private Broker broker;
    private Connection connection;
    private Session session;
    private Queue orders;

    @BeforeEach
    void start() throws Exception {
        BrokerSettings settings = TestSettings.small(data)
                .with(DestinationSettings.MAX_DELIVERIES, "3")
                .with(DestinationSettings.REDELIVERY_DELAYS, "0");
        broker = Broker.start(settings);
        connection = new LarchConnectionFactory("tcp://localhost:" + broker.port()).createConnection();
        connection.setClientID("shop");
        connection.start();
        session = connection.createSession();
        orders = session.createQueue("orders");
    }

    @AfterEach
    void stop() throws Exception {
        connection.close();
        broker.close();
    }

    private void send(String text) throws JMSException {
        session.createProducer(orders).send(session.createTextMessage(text));
    }

    private Message deadLetter() throws JMSException {
        try (MessageConsumer consumer = session.createConsumer(session.createQueue("DLQ"))) {
            return consumer.receive(SOON);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {Session.AUTO_ACKNOWLEDGE, Session.DUPS_OK_ACKNOWLEDGE})
    void aListenersExceptionIsTheCauseWithoutAnyCall(int mode) throws JMSException {
        Session listening = connection.createSession(mode);
        listening.createConsumer(orders).setMessageListener(message -> {
            throw new IllegalStateException("no stock");
        });
        send("one");
        Message dead = deadLetter();
        assertThat(dead.getStringProperty(CAUSE)).isEqualTo("java.lang.IllegalStateException: no stock");
        assertThat(dead.getIntProperty(ATTEMPTS)).isEqualTo(3);
        assertThat(dead.getStringProperty("JMS_LARCH_DEAD_LETTER_CONSUMER")).startsWith("shop (");
        assertThat(dead.getBody(String.class)).isEqualTo("one");
    }

    @Test
    void whatARollbackSaysOfAMessageHappensToThatOne() throws JMSException {
        Session transacted = connection.createSession(Session.SESSION_TRANSACTED);
        MessageConsumer consumer = transacted.createConsumer(orders);
        send("bad");
        send("good");
        Message bad = consumer.receive(SOON);
        LarchMessages.onReturn(bad).deadLetter("malformed order").cause(new IllegalArgumentException("line 7"));
        assertThat(consumer.receive(SOON).getBody(String.class)).isEqualTo("good");
        transacted.rollback();
        assertThat(consumer.receive(SOON).getBody(String.class)).isEqualTo("good");
        transacted.commit();
        assertThat(broker.status().deadLetters()).isEqualTo(1);
        Message dead = deadLetter();
        assertThat(dead.getBody(String.class)).isEqualTo("bad");
        assertThat(dead.getStringProperty(REASON)).isEqualTo("malformed order");
        assertThat(dead.getStringProperty(CAUSE)).isEqualTo("java.lang.IllegalArgumentException: line 7");
        assertThat(dead.getIntProperty(ATTEMPTS)).isEqualTo(1);
    }

    @Test
    void aDeadLetterSaysWhereItComesFromAndWhyInOneCall() throws JMSException {
        Instant before = Instant.now().minusSeconds(1);
        Session transacted = connection.createSession(Session.SESSION_TRANSACTED);
        MessageConsumer consumer = transacted.createDurableConsumer(session.createTopic("prices"), "billing");
        session.createProducer(session.createTopic("prices")).send(session.createTextMessage("bad"));
        Message bad = consumer.receive(SOON);
        assertThat(LarchMessages.deadLetter(bad)).isEmpty();
        LarchMessages.onReturn(bad).deadLetter("malformed price").cause(new IllegalArgumentException("line 7"));
        transacted.rollback();
        DeadLetter dead = LarchMessages.deadLetter(deadLetter()).orElseThrow();
        assertThat(dead.origin()).isEqualTo("topic://prices");
        assertThat(dead.subscription()).contains("billing");
        assertThat(dead.reason()).isEqualTo("malformed price");
        assertThat(dead.cause()).isEqualTo("java.lang.IllegalArgumentException: line 7");
        assertThat(dead.attempts()).isEqualTo(1);
        assertThat(dead.consumer()).startsWith("shop (");
        assertThat(dead.at()).isAfter(before);
        assertThat(dead.redriven()).isZero();
    }

    /** The resource adapter applies a bean's maxDeliveries in this way, before the bean names a cause. */
    @Test
    void aCauseThatIsNamedLaterKeepsWhatWasSaidBefore() throws JMSException {
        Session transacted = connection.createSession(Session.SESSION_TRANSACTED);
        send("bad");
        Message bad = transacted.createConsumer(orders).receive(SOON);
        LarchMessages.onReturn(bad).deadLetter("malformed order");
        LarchMessages.onReturn(bad).cause(new IllegalArgumentException("line 7"));
        transacted.rollback();
        Message dead = deadLetter();
        assertThat(dead).as("the dead letter").isNotNull();
        assertThat(dead.getStringProperty(REASON)).isEqualTo("malformed order");
        assertThat(dead.getStringProperty(CAUSE)).isEqualTo("java.lang.IllegalArgumentException: line 7");
    }

    @Test
    void aLaterRetryTakesBackADeadLetter() throws JMSException {
        Session transacted = connection.createSession(Session.SESSION_TRANSACTED);
        MessageConsumer consumer = transacted.createConsumer(orders);
        send("again");
        Message message = consumer.receive(SOON);
        LarchMessages.onReturn(message).deadLetter("malformed order");
        LarchMessages.onReturn(message).retryAfter(Duration.ZERO);
        transacted.rollback();
        assertThat(consumer.receive(SOON).getBody(String.class)).isEqualTo("again");
    }

    @Test
    void aMessageWaitsAsLongAsItIsTold() throws JMSException {
        Session recovering = connection.createSession(Session.CLIENT_ACKNOWLEDGE);
        MessageConsumer consumer = recovering.createConsumer(orders);
        send("later");
        send("now");
        LarchMessages.onReturn(consumer.receive(SOON)).retryAfter(Duration.ofMillis(500));
        long before = System.nanoTime();
        recovering.recover();
        assertThat(consumer.receive(SOON).getBody(String.class)).isEqualTo("now");
        assertThat(consumer.receive(SOON).getBody(String.class)).isEqualTo("later");
        assertThat(Duration.ofNanos(System.nanoTime() - before)).isGreaterThanOrEqualTo(Duration.ofMillis(500));
    }

    @Test
    @Tag("slow")
    void whatWasSaidOfAnAcknowledgedMessageIsForgotten() throws JMSException {
        Session recovering = connection.createSession(Session.CLIENT_ACKNOWLEDGE);
        MessageConsumer consumer = recovering.createConsumer(orders);
        for (int i = 0; i < 200; i++) {
            send("message " + i);
            Message message = consumer.receive(SOON);
            LarchMessages.onReturn(message).deadLetter("never");
            message.acknowledge();
        }
        send("last");
        assertThat(consumer.receive(SOON)).isNotNull();
        recovering.recover();
        assertThat(consumer.receive(SOON).getBody(String.class)).isEqualTo("last");
    }
}
