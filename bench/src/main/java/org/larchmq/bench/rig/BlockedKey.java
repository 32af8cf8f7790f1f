package org.larchmq.bench.rig;

import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;

/**
 * What others notice of a key whose consumer does not go on: the time from the sending to the receiving of messages with other
 * keys, alone and while very many messages of the blocked key are before them.
 */
final class BlockedKey {
    private static final String QUEUE = "blocked";
    private static final String SENT = "sentNanos";
    private static final int CONSUMERS = 4;
    private static final int OTHER_KEYS = 1_000;
    private static final int PER_SECOND = 500;
    private static final int COMMIT_EVERY = 500;
    private static final long MOST_MICROS = TimeUnit.MINUTES.toMicros(5);

    private final ConnectionFactory factory;
    private final Histogram latencies = new Histogram(MOST_MICROS, 3);
    /** The first thing that a listener has found wrong; the provider would only log an exception. */
    private final AtomicReference<String> trouble = new AtomicReference<>();

    /** In µs. */
    record Result(long p99Alone, long p99Beside) {
        /** At most 1.1 times and 2 ms. */
        boolean isLittle() {
            return p99Beside <= 1.1 * p99Alone + 2_000;
        }
    }

    BlockedKey(ConnectionFactory factory) {
        this.factory = factory;
    }

    /** @param waiting messages of the blocked key @param seconds of each of the two measurements */
    Result measure(int waiting, int seconds) throws JMSException {
        try (Connection connection = factory.createConnection();
                Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
                Connection stuck = factory.createConnection();
                Session unfinished = stuck.createSession(true, Session.SESSION_TRANSACTED)) {
            Queue queue = session.createQueue(QUEUE);
            latenciesOf(session, queue, seconds / 3); // warms up
            long alone = latenciesOf(session, queue, seconds);
            send(queue, waiting);
            stuck.start();
            if (unfinished.createConsumer(queue).receive(TimeUnit.MINUTES.toMillis(1)) == null)
                throw new RigException("the first message of the key that is to be blocked did not come");
            return new Result(alone, latenciesOf(session, queue, seconds));
        }
    }

    private Connection consumer(Queue queue) throws JMSException {
        Connection connection = factory.createConnection();
        Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
        session.createConsumer(queue).setMessageListener(this::received);
        connection.start();
        return connection;
    }

    private void received(Message message) {
        try {
            if (!message.propertyExists(SENT)) {
                trouble.compareAndSet(null, "a second consumer has got a message of the blocked key");
                return;
            }
            long micros = TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - message.getLongProperty(SENT));
            synchronized (latencies) {
                latencies.recordValue(Math.min(MOST_MICROS, micros));
            }
        } catch (JMSException e) {
            trouble.compareAndSet(null, "a received message cannot be read: " + e);
        }
    }

    /** The 99th percentile, in µs, of messages that are sent at an even rate to consumers of their own. */
    private long latenciesOf(Session session, Queue queue, int seconds) throws JMSException {
        List<Connection> consumers = new ArrayList<>();
        try (MessageProducer producer = session.createProducer(queue)) {
            for (int i = 0; i < CONSUMERS; i++) consumers.add(consumer(queue));
            reset();
            send(session, producer, 0, System.nanoTime());
            awaitReceived(1); // they have passed over what waits by then
            reset();
            long due = System.nanoTime();
            for (int i = 0; i < seconds * PER_SECOND; i++) {
                due += TimeUnit.SECONDS.toNanos(1) / PER_SECOND;
                while (System.nanoTime() < due) LockSupport.parkNanos(due - System.nanoTime());
                send(session, producer, i, due);
            }
            awaitReceived(seconds * PER_SECOND); // a message that never comes has no latency
        } finally {
            for (Connection consumer : consumers) consumer.close();
        }
        synchronized (latencies) {
            return latencies.getValueAtPercentile(99);
        }
    }

    private void reset() {
        synchronized (latencies) {
            latencies.reset();
        }
    }

    private void awaitReceived(int messages) {
        long limit = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        while (System.nanoTime() < limit) {
            if (trouble.get() != null) throw new RigException(trouble.get());
            synchronized (latencies) {
                if (latencies.getTotalCount() >= messages) return;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
        throw new RigException("a message with another key did not come");
    }

    private static void send(Session session, MessageProducer producer, int number, long due) throws JMSException {
        Message message = session.createMessage();
        message.setStringProperty("JMSXGroupID", "other" + number % OTHER_KEYS);
        message.setLongProperty(SENT, due);
        producer.send(message);
    }

    private void send(Queue queue, int count) throws JMSException {
        try (Connection connection = factory.createConnection();
                Session session = connection.createSession(true, Session.SESSION_TRANSACTED)) {
            MessageProducer producer = session.createProducer(queue);
            for (int i = 0; i < count; i++) {
                Message message = session.createMessage();
                message.setStringProperty("JMSXGroupID", "blocked");
                producer.send(message);
                if (i % COMMIT_EVERY == COMMIT_EVERY - 1) session.commit();
            }
            session.commit();
        }
    }
}
