package org.larchmq.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.Destination;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import jakarta.jms.Topic;
import jakarta.jms.XAJMSContext;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.jms.LarchXAConnectionFactory;
import org.larchmq.jms.extension.LarchExtensions;
import org.larchmq.jms.extension.LarchMessages;

/** A message group belongs to a transaction, whichever consumers the transaction uses. */
@Timeout(120)
class GroupsInTransactionsTest {
    private static final int TIMEOUT_MILLIS = 20_000;

    private final EmbeddedLarchMQ broker = EmbeddedLarchMQ.builder()
            .settings(settings -> settings.with(DestinationSettings.ORDERING_EXHAUSTED, "park")
                    .with(DestinationSettings.MAX_DELIVERIES, "3"))
            .start();
    private final JMSContext producer = broker.connectionFactory().createContext();
    private final Queue orders = producer.createQueue("orders");

    private record TestXid(int getFormatId) implements Xid {
        @Override
        public byte[] getGlobalTransactionId() {
            return new byte[] {1};
        }

        @Override
        public byte[] getBranchQualifier() {
            return new byte[] {1};
        }
    }

    @AfterEach
    void close() {
        producer.close();
        broker.close();
    }

    private void send(Destination to, String group, int count) {
        for (int step = 1; step <= count; step++) {
            producer.createProducer()
                    .setProperty("JMSXGroupID", group)
                    .setProperty("step", step)
                    .send(to, group + step);
        }
    }

    private static String next(JMSConsumer consumer) {
        return consumer.receiveBody(String.class, TIMEOUT_MILLIS);
    }

    private String receiveOnce(JMSContext context, String selector) {
        try (JMSConsumer consumer = context.createConsumer(orders, selector)) {
            return next(consumer);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {JMSContext.SESSION_TRANSACTED, JMSContext.CLIENT_ACKNOWLEDGE})
    void newConsumersOfTheSessionContinueItsGroupAndOtherSessionsWait(int mode) {
        send(orders, "a", 3);
        try (JMSContext context = producer.createContext(mode);
                JMSContext other = producer.createContext(mode)) {
            assertThat(receiveOnce(context, null)).isEqualTo("a1");
            JMSConsumer rival = other.createConsumer(orders);
            assertThat(rival.receiveNoWait()).isNull();
            assertThat(receiveOnce(context, "step = 2")).isEqualTo("a2");
            assertThat(rival.receiveNoWait()).isNull();
            assertThat(context.createConsumer(orders).receiveBodyNoWait(String.class))
                    .isEqualTo("a3");
        }
    }

    @Test
    void openConsumersOfOneSessionAlternateInGroupOrder() {
        send(orders, "a", 6);
        try (JMSContext context = producer.createContext(JMSContext.SESSION_TRANSACTED)) {
            JMSConsumer odd = context.createConsumer(orders);
            assertThat(next(odd)).isEqualTo("a1");
            JMSConsumer even = context.createConsumer(orders);
            for (int step = 2; step <= 6; step++)
                assertThat(next(step % 2 == 0 ? even : odd)).isEqualTo("a" + step);
        }
    }

    @Test
    void rollbackReturnsPrefetchedMessagesOfAClaimedGroup() {
        send(orders, "a", 1);
        try (JMSContext context = producer.createContext(JMSContext.SESSION_TRANSACTED)) {
            assertThat(receiveOnce(context, null)).isEqualTo("a1");
            JMSConsumer consumer = context.createConsumer(orders);
            assertThat(consumer.receiveNoWait()).isNull();
            producer.createProducer().setProperty("JMSXGroupID", "a").send(orders, "a2");
            context.rollback();
            assertThat(List.of(next(consumer), next(consumer))).containsExactly("a1", "a2");
        }
    }

    @Test
    void branchContinuesItsGroupAfterResumeAndJoin() throws XAException {
        send(orders, "a", 4);
        var factory = new LarchXAConnectionFactory(broker.uri());
        Xid xid = new TestXid(1);
        try (XAJMSContext first = factory.createXAContext();
                XAJMSContext second = factory.createXAContext()) {
            first.getXAResource().start(xid, XAResource.TMNOFLAGS);
            JMSConsumer consumer = first.createConsumer(orders);
            assertThat(next(consumer)).isEqualTo("a1");
            first.getXAResource().end(xid, XAResource.TMSUSPEND);
            first.getXAResource().start(xid, XAResource.TMRESUME);
            assertThat(next(consumer)).isEqualTo("a2");
            first.getXAResource().end(xid, XAResource.TMSUCCESS);
            second.getXAResource().start(xid, XAResource.TMJOIN);
            assertThat(receiveOnce(second, null)).isEqualTo("a3");
            second.getXAResource().end(xid, XAResource.TMSUCCESS);
            assertThat(consumer.receiveNoWait()).isNull();
            first.getXAResource().rollback(xid);
            for (int step = 1; step <= 4; step++) assertThat(next(consumer)).isEqualTo("a" + step);
        }
    }

    @Test
    void autoAcknowledgingSubscriberParksItsGroup() throws InterruptedException {
        Topic events = producer.createTopic("events");
        var attempts = new LinkedBlockingQueue<String>();
        try (JMSContext context = broker.connectionFactory().createContext()) {
            context.createConsumer(events).setMessageListener(message -> {
                attempts.add(text(message));
                if (text(message).equals("a1")) throw new IllegalStateException("poison");
            });
            send(events, "a", 2);
            for (int i = 0; i < 3; i++) assertThat(attempts.take()).isEqualTo("a1");
            send(events, "b", 1);
            assertThat(attempts.take()).isEqualTo("b1");
        }
    }

    @Test
    void forwardedMessageDoesNotReturnToTheTimeItWasRescheduledFrom() throws JMSException {
        Message sent = LarchMessages.deliverAt(
                producer.createTextMessage("early"), Instant.now().plusSeconds(3_600));
        producer.createProducer().send(orders, sent);
        LarchExtensions.of(producer).schedule().move(sent.getJMSMessageID(), Instant.now());
        JMSConsumer consumer = producer.createConsumer(orders);
        producer.createProducer().send(orders, consumer.receive(TIMEOUT_MILLIS));
        assertThat(next(consumer)).isEqualTo("early");
    }

    private static String text(Message message) {
        try {
            return message.getBody(String.class);
        } catch (JMSException e) {
            throw new AssertionError(e);
        }
    }
}
