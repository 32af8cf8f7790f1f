package org.larchmq.server.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import jakarta.jms.ConnectionFactory;
import jakarta.jms.Destination;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSProducer;
import jakarta.jms.TransactionRolledBackRuntimeException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.larchmq.server.TestedBroker;
import org.larchmq.server.monitor.AdminException;

/** Sends and checks numbered messages in message groups, and runs commands, on a cluster of real processes. */
final class ShardWorkload implements AutoCloseable {
    static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final int GROUPS = 30;

    private final ConnectionFactory factory;
    private final List<FutureTask<Void>> loops = new ArrayList<>();
    private volatile boolean isStopped;

    ShardWorkload(ConnectionFactory factory) {
        this.factory = factory;
    }

    /** Repeats a step in its own thread and session until this is closed, which reports its failure. */
    void repeat(int sessionMode, Function<JMSContext, Runnable> stepOf) {
        FutureTask<Void> loop = new FutureTask<>(() -> {
            try (JMSContext context = factory.createContext(sessionMode)) {
                Runnable step = stepOf.apply(context);
                while (!isStopped) step.run();
            }
            return null;
        });
        loops.add(loop);
        new Thread(loop, "shard workload").start();
    }

    @Override
    public void close() throws Exception {
        isStopped = true;
        for (FutureTask<Void> loop : loops) loop.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    static void send(JMSProducer producer, Destination to, int number) {
        producer.setProperty("JMSXGroupID", "g" + number % GROUPS).send(to, Integer.toString(number));
    }

    /** A change of leader rolls transactions back. */
    static boolean commits(JMSContext context) {
        try {
            context.commit();
            return true;
        } catch (TransactionRolledBackRuntimeException e) {
            return false;
        }
    }

    static List<Integer> receive(JMSConsumer consumer, long count) {
        List<Integer> numbers = new ArrayList<>();
        try (consumer) {
            while (numbers.size() < count) {
                String body = consumer.receiveBody(String.class, PATIENCE.toMillis());
                assertThat(body)
                        .as("message %d of %d", numbers.size() + 1, count)
                        .isNotNull();
                numbers.add(Integer.valueOf(body));
            }
        }
        return numbers;
    }

    /** Consumes all that the cluster stores in a queue, so that the result includes any duplicates. */
    static List<Integer> drain(JMSContext context, TestedBroker broker, String queue) throws IOException {
        long stored = broker.unsettled(queue);
        return receive(context.createConsumer(context.createQueue(queue)), stored);
    }

    static void assertEachOnceInGroupOrder(String what, List<Integer> numbers, int count) {
        assertThat(byGroup(numbers.stream()))
                .as(what)
                .isEqualTo(byGroup(IntStream.range(0, count).boxed()));
    }

    private static Map<Integer, List<Integer>> byGroup(Stream<Integer> numbers) {
        return numbers.collect(Collectors.groupingBy(number -> number % GROUPS));
    }

    static void awaitMore(AtomicInteger counter, int more) {
        int wanted = counter.get() + more;
        await().atMost(PATIENCE).until(() -> counter.get() >= wanted);
    }

    static void awaitServing(TestedBroker broker, int shards) {
        eventually(() -> assertThat(broker.items("shard list"))
                .hasSize(shards)
                .allSatisfy(
                        row -> assertThat(row).containsEntry("state", "serving").containsEntry("problem", "")));
    }

    /** A shard without a leader refuses calls, which counts as a condition that is not met yet. */
    static void eventually(ThrowingRunnable assertion) {
        await().atMost(PATIENCE).ignoreException(AdminException.class).untilAsserted(assertion);
    }

    static void assertSucceeds(String... command) {
        assertThat(TestBrokers.run(command)).as(String.join(" ", command)).startsWith("exit code 0\n");
    }
}
