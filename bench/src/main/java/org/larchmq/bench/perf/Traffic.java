package org.larchmq.bench.perf;

import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The producers and consumers of the load generator, for a rig that decides by itself when to measure. They send persistent
 * messages of 1 KiB through one queue. Messages are counted and their time stamps added up, which costs far less than a history.
 * One thread.
 */
public final class Traffic implements AutoCloseable {
    public static final String QUEUE = "traffic";

    private static final int SIZE_BYTES = 1024;
    private static final long JOIN_MILLIS = 90_000;
    private static final Duration QUIET = Duration.ofSeconds(15);

    /**
     * @param window          asynchronous sends in flight per producer; 0: blocking sends
     * @param ratePerSecond   of all producers together; 0: flat out
     * @param transactionSize messages per transaction on both sides; 0: no transactions
     */
    public record Shape(int producers, int consumers, int window, int ratePerSecond, int transactionSize) {
        public Shape(int producers, int consumers, int window, int ratePerSecond) {
            this(producers, consumers, window, ratePerSecond, 0);
        }
    }

    /** What happened between two readings. With a rate, latencies count from the time when a send was due. */
    public record Interval(long sent, double seconds, long sendP99Micros, long endToEndP99Micros) {
        public double sentPerSecond() {
            return sent / seconds;
        }
    }

    private final Meters meters = new Meters();
    private final List<Consuming> consumers = new ArrayList<>();
    private final List<Producing> producers = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private long sentAtReading;
    private long readingNanos = System.nanoTime();

    /** Connects, and begins to send. */
    public Traffic(ConnectionFactory factory, Shape shape) throws JMSException {
        PerfSettings settings = settings(shape);
        var budget = new AtomicLong(Long.MAX_VALUE);
        for (int i = 0; i < shape.consumers(); i++)
            consumers.add(new Consuming(settings, meters, factory.createConnection()));
        for (int i = 0; i < shape.producers(); i++)
            producers.add(new Producing(settings, meters, budget, factory.createConnection()));
        for (Producing producer : producers) {
            var thread = new Thread(producer, "traffic-" + threads.size());
            thread.setDaemon(true);
            threads.add(thread);
            thread.start();
        }
    }

    private static PerfSettings settings(Shape shape) {
        return new PerfSettings(
                null,
                null,
                QUEUE,
                false,
                1,
                shape.producers(),
                shape.consumers(),
                SIZE_BYTES,
                0,
                Duration.ZERO,
                Duration.ZERO,
                shape.ratePerSecond(),
                shape.window(),
                true,
                shape.transactionSize(),
                Session.AUTO_ACKNOWLEDGE,
                null,
                null,
                Message.DEFAULT_PRIORITY,
                Duration.ZERO);
    }

    /** Returns what happened since the last call. */
    public Interval take() {
        long sent = meters.sent.sum();
        long nowNanos = System.nanoTime();
        var interval = new Interval(
                sent - sentAtReading,
                (nowNanos - readingNanos) / 1e9,
                meters.takeSend().getValueAtPercentile(99) / 1_000,
                meters.takeEndToEnd().getValueAtPercentile(99) / 1_000);
        sentAtReading = sent;
        readingNanos = nowNanos;
        return interval;
    }

    /** Stops sending, and lets the consumers catch up. Returns what is wrong; empty when each message came once. */
    public String finish() throws InterruptedException {
        producers.forEach(Producing::stop);
        for (Thread thread : threads) {
            thread.join(JOIN_MILLIS);
            if (thread.isAlive()) return "a producer hangs";
        }
        if (meters.errors.sum() > 0) return meters.errors.sum() + " errors, the first: " + meters.firstError.get();
        if (consumers.isEmpty()) return "";
        awaitDeliveries();
        long sent = meters.sent.sum();
        long received = meters.received.sum();
        if (sent != received) return sent + " messages were sent, and " + received + " received";
        return meters.stampsUnderWay.sum() == 0 ? "" : "some messages are missing, and as many came twice";
    }

    private void awaitDeliveries() throws InterruptedException {
        long stoppedNanos = System.nanoTime();
        while (meters.received.sum() < meters.sent.sum()) {
            long lastNanos = Math.max(stoppedNanos, meters.lastReceivedNanos.get());
            if (System.nanoTime() - lastNanos > QUIET.toNanos()) return;
            Thread.sleep(20);
        }
    }

    @Override
    public void close() throws JMSException {
        producers.forEach(Producing::stop);
        for (Producing producer : producers) producer.close();
        for (Consuming consumer : consumers) consumer.close();
    }
}
