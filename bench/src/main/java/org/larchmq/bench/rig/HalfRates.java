package org.larchmq.bench.rig;

import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSProducer;
import jakarta.jms.Queue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.larchmq.jms.extension.Decision;
import org.larchmq.jms.extension.HalfMessage;
import org.larchmq.jms.extension.LarchExtensions;
import org.larchmq.jms.extension.LocalTransactionListener;
import org.larchmq.jms.extension.Outcome;
import org.larchmq.jms.extension.TransactionalProducer;

/**
 * Senders that change between persistent sends and half messages which are committed at once. They keep their connections, so
 * that turns can be short and a disk whose speed drifts is the same for both. Called by one thread.
 */
final class HalfRates implements AutoCloseable {
    /** For the sends of the turn before to end. */
    private static final long CHANGE_MILLIS = 50;

    private static final long JOIN_MILLIS = 60_000;

    private final List<Thread> senders = new ArrayList<>();
    private final LongAdder sent = new LongAdder();
    private final AtomicReference<RuntimeException> failure = new AtomicReference<>();
    private volatile boolean sendsHalves;
    private volatile boolean isClosed;

    /** Begins to send. */
    HalfRates(ConnectionFactory factory, int threads) {
        for (int i = 0; i < threads; i++) {
            Thread sender = new Thread(() -> send(factory), "half-rate-" + i);
            sender.setDaemon(true);
            sender.start();
            senders.add(sender);
        }
    }

    /** Returns the persistent sends per second of one turn. */
    double plain(Duration turn) throws InterruptedException {
        sendsHalves = false;
        return perSecond(turn);
    }

    /** Returns the half messages per second of one turn. */
    double halves(Duration turn) throws InterruptedException {
        sendsHalves = true;
        return perSecond(turn);
    }

    private double perSecond(Duration turn) throws InterruptedException {
        Thread.sleep(CHANGE_MILLIS);
        long before = sent.sum();
        long start = System.nanoTime();
        Thread.sleep(turn.toMillis());
        double perSecond = (sent.sum() - before) / ((System.nanoTime() - start) / 1e9);
        if (failure.get() != null) throw new RigException("a sender has failed: " + failure.get(), failure.get());
        return perSecond;
    }

    private void send(ConnectionFactory factory) {
        try (JMSContext context = factory.createContext()) {
            Queue queue = context.createQueue("rate");
            JMSProducer plain = context.createProducer();
            TransactionalProducer halves = LarchExtensions.of(context).transactional("rate", new Always());
            while (!isClosed) {
                if (sendsHalves) requireCommitted(halves.send(queue, context.createTextMessage("x"), null));
                else plain.send(queue, "x");
                sent.increment();
            }
        } catch (RuntimeException e) { // the top of a thread: the next turn ends the rig with it
            failure.compareAndSet(null, e);
        }
    }

    private static void requireCommitted(Outcome outcome) {
        if (!outcome.isCommitted()) throw new RigException("a commit was answered with " + outcome);
    }

    @Override
    public void close() {
        isClosed = true;
        try {
            for (Thread sender : senders) sender.join(JOIN_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static final class Always implements LocalTransactionListener {
        @Override
        public Decision execute(HalfMessage half, Object argument) {
            return Decision.COMMIT;
        }

        @Override
        public Decision check(HalfMessage half) {
            return Decision.COMMIT;
        }
    }
}
