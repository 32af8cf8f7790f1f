package org.larchmq.bench.rig;

import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

/** Measures how fast messages with and without keys get to listeners that do nothing, or fail. One thread. */
final class KeyedSpeed {
    private static final int LIMIT_SECONDS = 300;
    private static final int COMMIT_EVERY = 500;

    private final ConnectionFactory factory;
    private final Random random;
    private final int messages;
    private final int sizeBytes;
    private int queues;

    /**
     * What is sent, and who receives it.
     *
     * @param property has the key; any other than JMSXGroupID makes messages of the same size without an order
     * @param keyOf    the key of each message
     */
    record Load(String name, String property, IntFunction<String> keyOf, int consumers, int failingPercent) {}

    /** @param messages of each measurement @param sizeBytes of a body */
    KeyedSpeed(ConnectionFactory factory, Random random, int messages, int sizeBytes) {
        this.factory = factory;
        this.random = random;
        this.messages = messages;
        this.sizeBytes = sizeBytes;
    }

    /** Returns the messages per second at which the consumers empty a queue that was filled before. */
    double drained(Load load) throws JMSException, InterruptedException {
        String queue = nextQueue();
        send(queue, load, 0, messages);
        return received(queue, load, List.of());
    }

    /** Returns the messages per second from the first send to the last receipt, when consumers work beside the producers. */
    double flowing(Load load, int producers) throws JMSException, InterruptedException {
        String queue = nextQueue();
        List<FutureTask<Void>> senders = new ArrayList<>();
        for (long i = 0; i < producers; i++) {
            int from = (int) (i * messages / producers);
            int end = (int) ((i + 1) * messages / producers);
            senders.add(new FutureTask<>(() -> {
                send(queue, load, from, end);
                return null;
            }));
        }
        return received(queue, load, senders);
    }

    private String nextQueue() {
        return "ordered-" + ++queues;
    }

    private double received(String queue, Load load, List<FutureTask<Void>> senders)
            throws JMSException, InterruptedException {
        CountDownLatch left = new CountDownLatch(messages);
        List<Connection> connections = new ArrayList<>();
        try {
            for (int i = 0; i < load.consumers; i++) connections.add(consumer(queue, left, load.failingPercent));
            long start = System.nanoTime();
            for (Connection connection : connections) connection.start();
            runAll(senders);
            if (!left.await(LIMIT_SECONDS, TimeUnit.SECONDS))
                throw new RigException(load.name + ": " + left.getCount() + " messages did not come");
            return messages / ((System.nanoTime() - start) / 1e9);
        } finally {
            for (Connection connection : connections) connection.close();
        }
    }

    private static void runAll(List<FutureTask<Void>> senders) throws InterruptedException {
        for (FutureTask<Void> sender : senders) new Thread(sender, "ordered-producer").start();
        try {
            for (FutureTask<Void> sender : senders) sender.get();
        } catch (ExecutionException e) {
            throw new RigException("a producer has failed: " + e.getCause(), e.getCause());
        }
    }

    private void send(String queue, Load load, int from, int end) throws JMSException {
        try (Connection connection = factory.createConnection();
                Session session = connection.createSession(true, Session.SESSION_TRANSACTED)) {
            MessageProducer producer = session.createProducer(session.createQueue(queue));
            for (int i = from; i < end; i++) {
                BytesMessage message = session.createBytesMessage();
                message.writeBytes(new byte[sizeBytes]);
                message.setStringProperty(load.property, load.keyOf.apply(i));
                producer.send(message);
                if (i % COMMIT_EVERY == COMMIT_EVERY - 1) session.commit();
            }
            session.commit();
        }
    }

    private Connection consumer(String queue, CountDownLatch left, int failingPercent) throws JMSException {
        Connection connection = factory.createConnection();
        Random dice = new Random(random.nextLong());
        Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
        session.createConsumer(session.createQueue(queue)).setMessageListener(message -> {
            if (dice.nextInt(100) >= failingPercent) left.countDown();
            else recover(session);
        });
        return connection;
    }

    private static void recover(Session session) {
        try {
            session.recover();
        } catch (JMSException e) {
            throw new IllegalStateException(e);
        }
    }
}
