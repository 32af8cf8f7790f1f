package org.larchmq.server.trial;

import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.TransactionRolledBackRuntimeException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Sends numbered orders for many customers, and checks that each customer's orders are committed once and in order. */
@NullMarked
final class OrderedLoad {
    static final String QUEUE = "orders";
    static final int CUSTOMERS = 32;
    private static final long PAUSE_MILLIS = 10;
    private static final long QUIET_MILLIS = 500;
    private static final int RECEIVES_PER_TRANSACTION = 10;

    private final AtomicInteger sent = new AtomicInteger();
    private final AtomicInteger received = new AtomicInteger();
    private final int[] receivedByCustomer = new int[CUSTOMERS];
    private final Thread producer;
    private final Thread consumer;
    private volatile boolean sending = true;
    private volatile boolean receiving = true;
    private volatile @Nullable Exception failure;

    OrderedLoad(ConnectionFactory factory) {
        producer = new Thread(() -> send(factory), "producer");
        consumer = new Thread(() -> receive(factory), "consumer");
        for (Thread thread : List.of(producer, consumer)) {
            thread.setDaemon(true);
            thread.start();
        }
    }

    private void send(ConnectionFactory factory) {
        try (JMSContext context = factory.createContext()) {
            while (sending) {
                context.createProducer()
                        .setProperty("JMSXGroupID", "customer-" + sent.get() % CUSTOMERS)
                        .send(context.createQueue(QUEUE), sent.toString());
                sent.incrementAndGet();
                Thread.sleep(PAUSE_MILLIS);
            }
        } catch (InterruptedException | RuntimeException e) {
            failure = e;
        }
    }

    private void receive(ConnectionFactory factory) {
        try (JMSContext context = factory.createContext(JMSContext.SESSION_TRANSACTED)) {
            JMSConsumer orders = context.createConsumer(context.createQueue(QUEUE));
            while (receiving) {
                List<Integer> batch = Stream.generate(() -> orders.receiveBody(String.class, QUIET_MILLIS))
                        .limit(RECEIVES_PER_TRANSACTION)
                        .takeWhile(Objects::nonNull)
                        .map(Integer::valueOf)
                        .toList();
                try {
                    context.commit();
                } catch (TransactionRolledBackRuntimeException e) {
                    continue; // they are redelivered
                }
                batch.forEach(this::check);
            }
        } catch (RuntimeException e) {
            failure = e;
        }
    }

    private void check(int order) {
        int customer = order % CUSTOMERS;
        int expected = customer + CUSTOMERS * receivedByCustomer[customer]++;
        if (order != expected)
            throw new TrialException("customer " + customer + " got order " + order + " instead of " + expected);
        received.incrementAndGet();
    }

    /** Waits until the consumer has caught up, and has had several new orders of each customer. */
    void awaitTraffic() throws InterruptedException {
        int target = sent.get() + 3 * CUSTOMERS;
        await(() -> received.get() >= target);
    }

    /** Returns the number of orders, all of which have arrived. */
    int finish() throws InterruptedException {
        sending = false;
        await(() -> !producer.isAlive() && received.get() == sent.get());
        Thread.sleep(QUIET_MILLIS); // a duplicate would still arrive
        receiving = false;
        await(() -> !consumer.isAlive());
        return sent.get();
    }

    private void await(BooleanSupplier condition) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(2L * Sandbox.PATIENCE_SECONDS);
        while (failure == null && !condition.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0)
                throw new TrialException(
                        "the orders have stalled: " + sent + " were confirmed, and " + received + " received");
            Thread.sleep(PAUSE_MILLIS);
        }
        Exception cause = failure;
        if (cause != null) throw new TrialException("a client failed: " + cause.getMessage(), cause);
    }
}
