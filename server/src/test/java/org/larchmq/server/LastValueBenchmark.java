package org.larchmq.server;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.CompletionListener;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSProducer;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.larchmq.jms.LarchConnectionFactory;

/**
 * Compares the send rates of a plain queue and a last-value queue, with persistent messages of 1 KiB, 100,000 keys in random order and no
 * consumer. Its argument is an empty data directory.
 */
final class LastValueBenchmark implements CompletionListener {

    private static final int KEYS = 100_000;
    private static final int MESSAGES = 500_000;
    private static final int WINDOW = 1_000;

    private final Semaphore window = new Semaphore(WINDOW);

    public static void main(String[] arguments) throws Exception {
        try (AdministeredBroker broker =
                new AdministeredBroker(Path.of(arguments[0]), "store.segmentSize=auto").start()) {
            broker.call("destination set", "destination", "last", "setting", "lastValue.key", "value", "isin");
            double[] ratios = new double[5];
            for (int round = 0; round < ratios.length; round++) {
                double plain = new LastValueBenchmark().rate(broker, "plain", MESSAGES);
                double last = new LastValueBenchmark().rate(broker, "last", KEYS);
                System.out.printf("plain %,.0f/s, last-value %,.0f/s%n", plain, last);
                ratios[round] = last / plain;
            }
            Arrays.sort(ratios);
            System.out.printf("median ratio %.2f; the target is 0.70%n", ratios[ratios.length / 2]);
        }
    }

    private double rate(AdministeredBroker broker, String name, long expectedBacklog) throws Exception {
        try (JMSContext context = new LarchConnectionFactory("tcp://127.0.0.1:" + broker.port()).createContext()) {
            JMSProducer producer = context.createProducer().setAsync(this);
            Queue queue = context.createQueue(name);
            SplittableRandom random = new SplittableRandom(1);
            byte[] body = new byte[1024];
            long start = System.nanoTime();
            for (int i = 0; i < MESSAGES; i++) {
                acquire(1);
                producer.setProperty("isin", "DE" + (i < KEYS ? i : random.nextInt(KEYS)))
                        .send(queue, body);
            }
            acquire(WINDOW);
            double seconds = (System.nanoTime() - start) / 1e9;
            assertThat(broker.unsettled(name)).isEqualTo(expectedBacklog);
            broker.call("destination delete", "destination", name);
            return MESSAGES / seconds;
        }
    }

    private void acquire(int sends) throws InterruptedException {
        if (!window.tryAcquire(sends, 1, TimeUnit.MINUTES)) throw new IllegalStateException("sends were not confirmed");
    }

    @Override
    public void onCompletion(Message message) {
        window.release();
    }

    @Override
    public void onException(Message message, Exception failure) {
        failure.printStackTrace();
    }
}
