package org.larchmq.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSProducer;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.server.process.TestBrokers.Broker;

/** Brokers of a cluster, each a real process with its own disk and sockets. */
@Tag("slow")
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

            sender.throttled = true; // leaves the CPU to the broker that starts
            brokers.startAgain(killed, brokers.leader());
            brokers.awaitStatus(killed, "3 of 3 replicas in sync");
            sender.throttled = false;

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
        private volatile boolean throttled;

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
                    if (throttled) LockSupport.parkNanos(20_000_000);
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
}
