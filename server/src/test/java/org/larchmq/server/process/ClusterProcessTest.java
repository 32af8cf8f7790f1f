package org.larchmq.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSProducer;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.server.LarchProcess;
import org.larchmq.server.process.TestBrokers.Broker;

/** Brokers of a cluster, each a real process with its own disk and sockets. */
class ClusterProcessTest {
    @TempDir
    private Path directory;

    @Test
    void everyConfirmedMessageIsThereWhenTheLeaderIsKilled() throws Exception {
        try (TestBrokers brokers = new TestBrokers(directory)) {
            brokers.startThree();
            Sender sender = new Sender(brokers.factory());
            CompletableFuture<Void> sending = CompletableFuture.runAsync(sender);
            sender.await(50);
            Broker killed = brokers.leader();
            killed.process.kill();
            sender.await(100);

            brokers.startAgain(killed, brokers.leader());
            brokers.awaitStatus(killed, "3 of 3 replicas in sync");

            Broker leader = brokers.leader();
            leader.process.terminate(); // hands over
            assertThat(leader.process.awaitExit()).as(leader.process.errors()).isZero();
            sender.await(100);
            sender.stopped = true;
            sending.join();
            assertThat(received(brokers.factory(), sender.count.get())).containsAll(sender.confirmed);
        }
    }

    /** Sends numbers, one after the other, and remembers which were confirmed. */
    private static final class Sender implements Runnable {
        private final ConnectionFactory factory;
        private final List<Integer> confirmed = new ArrayList<>();
        private final AtomicInteger count = new AtomicInteger();
        private volatile boolean stopped;

        private Sender(ConnectionFactory factory) {
            this.factory = factory;
        }

        @Override
        public void run() {
            try (JMSContext context = factory.createContext()) {
                Queue queue = context.createQueue("orders");
                JMSProducer producer = context.createProducer();
                for (int number = 0; !stopped; number++) {
                    producer.send(queue, "" + number);
                    confirmed.add(number);
                    count.incrementAndGet();
                }
            }
        }

        /** Waits until so many more are confirmed. */
        private void await(int more) throws InterruptedException {
            int wanted = count.get() + more;
            long deadline = System.nanoTime() + 60_000_000_000L;
            while (count.get() < wanted) {
                assertThat(System.nanoTime()).as("messages are confirmed").isLessThan(deadline);
                Thread.onSpinWait();
                synchronized (this) {
                    wait(10);
                }
            }
        }
    }

    private static TreeSet<Integer> received(ConnectionFactory factory, int expected) throws JMSException {
        TreeSet<Integer> received = new TreeSet<>();
        try (JMSContext context = factory.createContext()) {
            JMSConsumer consumer = context.createConsumer(context.createQueue("orders"));
            while (received.size() < expected) {
                Message message = consumer.receive(20_000);
                if (message == null) break;
                received.add(Integer.valueOf(message.getBody(String.class)));
            }
        }
        return received;
    }

    // ---- what cannot be

    @Test
    void aStartThatCannotBeSaysWhyAndWhatToDo() throws Exception {
        String data = directory.resolve("data").toString();
        refused("Remedy: start the first broker of a cluster with --bootstrap", "--cluster", "a", "--data", data);
        refused("Remedy: add --cluster NAME", "--bootstrap", "--data", data);

        refused("must be HOST:PORT", "--cluster", "a", "--seed", "nowhere", "--data", data);
        refused("cluster.replicas must be 1, 3 or 5", "--cluster", "a", "--set", "cluster.replicas=2", "--data", data);
        refused(
                "set store.flushInterval to 1s or less",
                "--cluster=a",
                "--bootstrap",
                "--set=store.flush=async",
                "--set=store.flushInterval=2s",
                "--data",
                data);
        refused("which needs TLS", "--cluster=a", "--bootstrap", "--set=network.host=0.0.0.0", "--data", data);

        TestBrokers brokers = new TestBrokers(directory);
        Broker first = brokers.add("first");
        brokers.start(first, "--port", "0", "--bootstrap");
        try (LarchProcess broker = first.process) {
            String clients = "127.0.0.1:" + first.port;
            refused(
                    "is not the port that a LarchMQ broker has",
                    "--cluster",
                    "test",
                    "--seed",
                    clients,
                    "--data",
                    data);
            refused("the same --cluster", "--cluster", "other", "--seed", first.seed, "--data", data);
            broker.terminate();
            assertThat(broker.awaitExit()).as(broker.errors()).isZero();
        }
        refused("Remedy: start it with --cluster", "--data", first.data.toString());
    }

    private void refused(String why, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("start", "--port", "0"));
        command.addAll(List.of(arguments));
        try (LarchProcess start = LarchProcess.main(directory, command.toArray(new String[0]))) {
            assertThat(start.awaitExit()).as(start.errors()).isIn(1, 2);
            assertThat(start.errors().lines().filter(line -> line.startsWith("larchmq: ")))
                    .singleElement()
                    .asString()
                    .contains(why);
        }
    }
}
