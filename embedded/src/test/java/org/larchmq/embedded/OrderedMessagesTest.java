package org.larchmq.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.Connection;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.ServerSession;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import jakarta.jms.Topic;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.larchmq.jms.LarchConnectionFactory;

/** Messages with a JMSXGroupID, by plain Jakarta Messaging. */
@Timeout(60)
class OrderedMessagesTest {
    private static final int PATIENCE_MILLIS = 10_000;

    private final EmbeddedLarchMQ broker = EmbeddedLarchMQ.inMemory();
    private final JMSContext producer = broker.connectionFactory().createContext();
    private final Queue orders = producer.createQueue("orders");

    @AfterEach
    void close() {
        producer.close();
        broker.close();
    }

    private void send(String key, String text) {
        producer.createProducer().setProperty("JMSXGroupID", key).send(orders, text);
    }

    private static String next(MessageConsumer consumer) throws JMSException {
        return ((TextMessage) consumer.receive(PATIENCE_MILLIS)).getText();
    }

    @Test
    void aKeyStaysWithItsConsumerUntilItsTransactionEnds() throws JMSException {
        try (Connection connection = broker.connectionFactory().createConnection()) {
            Session first = connection.createSession(true, Session.SESSION_TRANSACTED);
            Session second = connection.createSession(true, Session.SESSION_TRANSACTED);
            MessageConsumer one = first.createConsumer(orders);
            connection.start();
            send("a", "a1");
            assertThat(next(one)).isEqualTo("a1");
            MessageConsumer two = second.createConsumer(orders);
            send("a", "a2");
            send("b", "b1");
            assertThat(next(two)).isEqualTo("b1");
            assertThat(two.receiveNoWait()).isNull();
            one.close();
            first.commit();
            assertThat(next(two)).isEqualTo("a2");
            second.commit();
        }
    }

    @Test
    void aRollbackKeepsTheOrderOfItsKeys() throws JMSException {
        try (Connection connection = broker.connectionFactory().createConnection()) {
            Session session = connection.createSession(true, Session.SESSION_TRANSACTED);
            MessageConsumer consumer = session.createConsumer(orders);
            connection.start();
            for (int i = 1; i <= 5; i++) send("a", "a" + i);
            assertThat(next(consumer)).isEqualTo("a1");
            assertThat(next(consumer)).isEqualTo("a2");
            session.rollback();
            for (int i = 1; i <= 5; i++) assertThat(next(consumer)).isEqualTo("a" + i);
            session.commit();
        }
    }

    @Test
    void consumersOfASharedSubscriptionKeepTheOrderOfEachKey() throws Exception {
        Topic prices = producer.createTopic("prices");
        Map<String, List<String>> received = new ConcurrentHashMap<>();
        CountDownLatch left = new CountDownLatch(300);
        List<JMSContext> contexts = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            JMSContext context = broker.connectionFactory().createContext(JMSContext.CLIENT_ACKNOWLEDGE);
            contexts.add(context);
            context.createSharedConsumer(prices, "readers").setMessageListener(message -> {
                note(message, received);
                left.countDown();
                context.acknowledge();
            });
        }
        for (int i = 0; i < 300; i++) {
            producer.createProducer().setProperty("JMSXGroupID", "k" + i % 7).send(prices, String.format("%03d", i));
        }
        assertThat(left.await(PATIENCE_MILLIS, TimeUnit.MILLISECONDS)).isTrue();
        contexts.forEach(JMSContext::close);
        assertThat(received).hasSize(7);
        received.values().forEach(texts -> assertThat(texts).isSorted());
    }

    @Test
    void listenersThatRecoverKeepTheOrderOfEachKey() throws Exception {
        for (int i = 0; i < 300; i++) send("k" + i % 7, String.format("%03d", i));
        Map<String, List<String>> received = new ConcurrentHashMap<>();
        AtomicInteger redelivered = new AtomicInteger();
        CountDownLatch left = new CountDownLatch(300);
        List<JMSContext> contexts = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            JMSContext context = broker.connectionFactory().createContext();
            contexts.add(context);
            context.createConsumer(orders).setMessageListener(message -> {
                if (failsOnce(message, redelivered)) {
                    context.recover();
                } else {
                    note(message, received);
                    left.countDown();
                }
            });
        }
        assertThat(left.await(PATIENCE_MILLIS, TimeUnit.MILLISECONDS)).isTrue();
        contexts.forEach(JMSContext::close);
        received.values().forEach(texts -> assertThat(texts).isSorted().doesNotHaveDuplicates());
        assertThat(redelivered).hasValue(30);
    }

    @Test
    void receiveNoWaitAsksTheBrokerWhenOnlyFollowersOfARecoveredMessageWereBuffered() throws Exception {
        for (int i = 1; i <= 4; i++) send("a", "a" + i);
        try (JMSContext context = new LarchConnectionFactory(broker.uri() + "?prefetch=4").createContext()) {
            context.setAutoStart(false);
            JMSConsumer consumer = context.createConsumer(orders);
            CountDownLatch recovered = new CountDownLatch(1);
            consumer.setMessageListener(message -> {
                context.recover();
                consumer.setMessageListener(null);
                recovered.countDown();
            });
            context.start();
            assertThat(recovered.await(PATIENCE_MILLIS, TimeUnit.MILLISECONDS)).isTrue();
            context.stop(); // waits for the listener
            context.start();

            assertThat(consumer.receiveBodyNoWait(String.class)).isEqualTo("a1");
        }
    }

    /** Whether this is the first delivery of every tenth message. Counts the messages that are flagged. */
    private static boolean failsOnce(Message message, AtomicInteger redelivered) {
        try {
            String text = message.getBody(String.class);
            if (!message.getJMSRedelivered()) return text.endsWith("0");
            redelivered.incrementAndGet();
            return false;
        } catch (JMSException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void note(Message message, Map<String, List<String>> received) {
        try {
            String key = message.getStringProperty("JMSXGroupID");
            String text = message.getBody(String.class);
            received.computeIfAbsent(key, k -> Collections.synchronizedList(new ArrayList<>()))
                    .add(text);
        } catch (JMSException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void aConnectionConsumerLendsAKeyToOneSessionAtATime() throws Exception {
        Map<String, AtomicInteger> working = new HashMap<>();
        for (String key : List.of("a", "b", "c")) working.put(key, new AtomicInteger());
        AtomicInteger mostOfAKey = new AtomicInteger();
        Map<String, List<String>> received = new ConcurrentHashMap<>();
        CountDownLatch left = new CountDownLatch(60);
        try (Connection connection = broker.connectionFactory().createConnection()) {
            BlockingQueue<ServerSession> pool = new LinkedBlockingQueue<>();
            for (int i = 0; i < 4; i++) {
                Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
                session.setMessageListener(message -> {
                    AtomicInteger ofKey = working.get(keyOf(message));
                    mostOfAKey.accumulateAndGet(ofKey.incrementAndGet(), Math::max);
                    note(message, received);
                    Thread.yield();
                    ofKey.decrementAndGet();
                    left.countDown();
                });
                pool.add(new PooledSession(session, pool));
            }
            connection.createConnectionConsumer(orders, null, () -> take(pool), 3);
            connection.start();
            for (int i = 0; i < 60; i++) send("abc".substring(i % 3, i % 3 + 1), String.format("%03d", i));
            assertThat(left.await(PATIENCE_MILLIS, TimeUnit.MILLISECONDS)).isTrue();
        }
        assertThat(mostOfAKey).hasValue(1);
        received.values().forEach(texts -> assertThat(texts).isSorted());
    }

    private static String keyOf(Message message) {
        try {
            return message.getStringProperty("JMSXGroupID");
        } catch (JMSException e) {
            throw new IllegalStateException(e);
        }
    }

    private static ServerSession take(BlockingQueue<ServerSession> pool) throws JMSException {
        try {
            return pool.take();
        } catch (InterruptedException e) {
            throw new JMSException("interrupted");
        }
    }

    /** Runs on a thread of its own, and goes back to its pool. */
    private record PooledSession(Session session, BlockingQueue<ServerSession> pool) implements ServerSession {
        @Override
        public Session getSession() {
            return session;
        }

        @Override
        public void start() {
            new Thread(() -> {
                        session.run();
                        pool.add(this);
                    })
                    .start();
        }
    }
}
