package org.larchmq.bench.rig;

import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Queue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.HdrHistogram.Histogram;
import org.larchmq.bench.hostile.Pings;
import org.larchmq.bench.space.Churn;
import org.larchmq.jms.extension.Decision;
import org.larchmq.jms.extension.HalfMessage;
import org.larchmq.jms.extension.LarchExtensions;
import org.larchmq.jms.extension.LocalTransactionListener;
import org.larchmq.jms.extension.Outgoing;
import org.larchmq.jms.extension.TransactionalProducer;

/** Half messages whose senders are gone: nobody can be asked about them, and nothing may suffer from them. */
final class UndecidedHalves {
    private static final int SENDERS = 64;
    private static final int CHURN_BODY_BYTES = 16 << 10;
    private static final long CHURN_BYTES_PER_SECOND = 100 << 20;
    private static final int LIMIT_SECONDS = 120;

    private final ConnectionFactory factory;
    private final int halves;

    /** @param factory whose connections come back by themselves @param halves how many are prepared */
    UndecidedHalves(ConnectionFactory factory, int halves) {
        this.factory = factory;
        this.halves = halves;
    }

    /** Prepares them and leaves. Returns how many were prepared per second. */
    double prepare() throws InterruptedException {
        AtomicInteger left = new AtomicInteger(halves);
        AtomicReference<RuntimeException> failure = new AtomicReference<>();
        List<Thread> senders = new ArrayList<>();
        long start = System.nanoTime();
        for (int i = 0; i < SENDERS; i++) {
            Thread sender = new Thread(
                    () -> {
                        try {
                            prepare(left);
                        } catch (RuntimeException e) {
                            failure.compareAndSet(null, e);
                        }
                    },
                    "undecided-" + i);
            sender.start();
            senders.add(sender);
        }
        for (Thread sender : senders) sender.join();
        if (failure.get() != null) throw failure.get();
        return halves / ((System.nanoTime() - start) / 1e9);
    }

    private void prepare(AtomicInteger left) {
        try (JMSContext context = factory.createContext()) {
            TransactionalProducer producer = LarchExtensions.of(context).transactional("away", new NeverAsked());
            Queue queue = context.createQueue("undecided");
            while (left.getAndDecrement() > 0) {
                producer.prepare(List.of(new Outgoing(queue, context.createTextMessage("x"))));
            }
        }
    }

    /** What the broker's loop kept others waiting for, in µs, in some seconds. */
    static Histogram waits(int port, int seconds) throws IOException, InterruptedException {
        try (Pings pings = new Pings(port)) {
            TimeUnit.SECONDS.sleep(seconds);
            if (!pings.trouble().isEmpty()) throw new RigException(pings.trouble());
            return pings.takeRoundTrips();
        }
    }

    /** Sizes of the log. */
    record LogBytes(long peak, long afterwards) {}

    /** Has others send and consume four times a limit, and then waits a while for the log to be within that limit. */
    LogBytes logBytesWithTraffic(Path data, long limitBytes) throws IOException, InterruptedException {
        Path log = data.resolve("commitlog");
        Churn churn = new Churn(factory, CHURN_BODY_BYTES, CHURN_BYTES_PER_SECOND);
        churn.start();
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(LIMIT_SECONDS);
        long peak = 0;
        while (churn.sentBytes() < 4 * limitBytes && System.nanoTime() < until) {
            Thread.sleep(100);
            peak = Math.max(peak, Space.bytesOf(log));
        }
        churn.stop();
        if (churn.sentBytes() < limitBytes)
            throw new RigException("too little was sent to tell whether the log follows");
        until = System.nanoTime() + TimeUnit.SECONDS.toNanos(LIMIT_SECONDS);
        long bytes;
        while ((bytes = Space.bytesOf(log)) > limitBytes && System.nanoTime() < until) Thread.sleep(500);
        return new LogBytes(peak, bytes);
    }

    private static final class NeverAsked implements LocalTransactionListener {
        @Override
        public Decision execute(HalfMessage half, Object argument) {
            return Decision.UNKNOWN;
        }

        @Override
        public Decision check(HalfMessage half) throws JMSException {
            return Decision.UNKNOWN;
        }
    }
}
