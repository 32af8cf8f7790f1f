package org.larchmq.bench.rig;

import jakarta.jms.ConnectionFactory;
import jakarta.jms.Destination;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.TransactionRolledBackRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Numbered message groups that pass from producers through a queue and a transacted relay to a shared durable
 * subscription. Each transaction has several groups, so it spans shards once {@link #PATTERN} is partitioned. A lost or
 * half-committed transaction leaves a gap or a duplicate in a group. The only exception that clients may see is a rollback.
 */
@NullMarked
final class KeyedPipeline {
    static final String PATTERN = "orders.>";
    static final String QUEUE = "orders.new";
    private static final String TOPIC = "orders.done";
    private static final String GROUP = "JMSXGroupID";
    private static final String NUMBER = "number";
    private static final String BODY = "x".repeat(512);
    private static final int GROUPS_PER_PRODUCER = 16;
    private static final int SENDS_PER_TRANSACTION = 4;
    private static final int RECEIVES_PER_TRANSACTION = 20;
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final ConnectionFactory factory;
    private final List<Thread> producers = new ArrayList<>();
    private final List<Thread> consumers = new ArrayList<>();
    private final AtomicLong sent = new AtomicLong();
    private final AtomicLong relayed = new AtomicLong();
    private final AtomicLong received = new AtomicLong();
    private final AtomicLong rollbacks = new AtomicLong();
    private final AtomicReference<@Nullable Exception> failure = new AtomicReference<>();
    private volatile boolean producing = true;
    private volatile boolean consuming = true;

    private interface Task {
        void run(JMSContext context) throws JMSException, InterruptedException;
    }

    KeyedPipeline(ConnectionFactory factory) {
        this.factory = factory;
    }

    /** @param rate messages per second of each of the three producers */
    void start(int rate) {
        try (JMSContext context = factory.createContext()) {
            subscribe(context);
        }
        int transacted = JMSContext.SESSION_TRANSACTED;
        consumers.add(spawn("subscriber", transacted, context -> consume(context, subscribe(context), null, received)));
        consumers.add(spawn(
                "relay",
                transacted,
                context -> consume(
                        context,
                        context.createConsumer(context.createQueue(QUEUE)),
                        context.createTopic(TOPIC),
                        relayed)));
        for (int mode : List.of(transacted, transacted, JMSContext.AUTO_ACKNOWLEDGE)) {
            String name = "producer" + producers.size();
            producers.add(spawn(name, mode, context -> produce(context, name, rate)));
        }
    }

    private static JMSConsumer subscribe(JMSContext context) {
        return context.createSharedDurableConsumer(context.createTopic(TOPIC), "audit");
    }

    private Thread spawn(String name, int mode, Task task) {
        JMSContext context = factory.createContext(mode);
        Thread thread = new Thread(
                () -> {
                    try (context) {
                        task.run(context);
                    } catch (JMSException | InterruptedException | RuntimeException e) {
                        failure.compareAndSet(null, e);
                    }
                },
                name);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    private void produce(JMSContext context, String name, int rate) throws InterruptedException {
        long next = 0;
        while (producing) {
            for (long i = next; i < next + SENDS_PER_TRANSACTION; i++) {
                send(
                        context,
                        context.createQueue(QUEUE),
                        name + "-" + i % GROUPS_PER_PRODUCER,
                        i / GROUPS_PER_PRODUCER + 1);
            }
            if (!context.getTransacted() || commit(context)) {
                next += SENDS_PER_TRANSACTION;
                sent.addAndGet(SENDS_PER_TRANSACTION);
            }
            Thread.sleep(1000L * SENDS_PER_TRANSACTION / rate);
        }
    }

    private static void send(JMSContext context, Destination to, String group, long number) {
        context.createProducer()
                .setProperty(GROUP, group)
                .setProperty(NUMBER, number)
                .send(to, BODY);
    }

    private void consume(JMSContext context, JMSConsumer consumer, @Nullable Destination forwardTo, AtomicLong count)
            throws JMSException {
        GroupSequences sequences = new GroupSequences();
        while (consuming) {
            List<Message> batch = new ArrayList<>();
            while (batch.size() < RECEIVES_PER_TRANSACTION) {
                Message message = consumer.receive(50);
                if (message == null) break;
                batch.add(message);
                if (forwardTo != null)
                    send(context, forwardTo, message.getStringProperty(GROUP), message.getLongProperty(NUMBER));
            }
            if (batch.isEmpty() || !commit(context)) continue;
            for (Message message : batch) {
                sequences.accept(
                        message.getJMSDestination().toString(),
                        message.getStringProperty(GROUP),
                        message.getLongProperty(NUMBER));
            }
            count.addAndGet(batch.size());
        }
    }

    private boolean commit(JMSContext context) {
        try {
            context.commit();
            return true;
        } catch (TransactionRolledBackRuntimeException e) {
            rollbacks.incrementAndGet();
            return false;
        }
    }

    /** Waits until the subscriber has more messages than have been sent so far. */
    void awaitTraffic() throws InterruptedException {
        long target = sent.get() + 2L * GROUPS_PER_PRODUCER * producers.size();
        await("new messages", () -> received.get() >= target);
    }

    /** Waits for as many confirmations as there are groups. */
    void awaitSends() throws InterruptedException {
        long target = sent.get() + (long) GROUPS_PER_PRODUCER * producers.size();
        await("confirmations", () -> sent.get() >= target);
    }

    /** Stops the producers, and checks that exactly the confirmed messages arrive. */
    void finish(Duration quiet) throws InterruptedException {
        producing = false;
        await("the producers to stop", () -> producers.stream().noneMatch(Thread::isAlive));
        await("all confirmed messages", () -> received.get() >= sent.get());
        Thread.sleep(quiet.toMillis());
        consuming = false;
        await("the consumers to stop", () -> consumers.stream().noneMatch(Thread::isAlive));
        if (received.get() != sent.get() || relayed.get() != sent.get())
            throw new RigException("the totals differ: " + this);
    }

    private void await(String what, BooleanSupplier condition) throws InterruptedException {
        long deadline = System.nanoTime() + LIMIT.toNanos();
        while (failure.get() == null && !condition.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0)
                throw new RigException("waited " + LIMIT + " for " + what + ": " + this + stacks());
            Thread.sleep(20);
        }
        if (failure.get() != null) throw new IllegalStateException("a client failed: " + this, failure.get());
    }

    private String stacks() {
        StringBuilder text = new StringBuilder();
        Stream.concat(producers.stream(), consumers.stream()).forEach(thread -> {
            text.append('\n').append(thread.getName());
            for (StackTraceElement frame : thread.getStackTrace())
                text.append("\n    at ").append(frame);
        });
        return text.toString();
    }

    @Override
    public String toString() {
        return "%,d confirmed, %,d relayed, %,d received in order, %,d rollbacks"
                .formatted(sent.get(), relayed.get(), received.get(), rollbacks.get());
    }
}
