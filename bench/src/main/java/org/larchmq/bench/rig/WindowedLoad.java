package org.larchmq.bench.rig;

import jakarta.jms.CompletionListener;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSProducer;
import jakarta.jms.Message;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Sends keyed, persistent 1 KiB messages asynchronously, as fast as one consumer takes them, and checks their order. */
@NullMarked
final class WindowedLoad implements CompletionListener {
    private static final int GROUPS = 1 << 14;
    private static final byte[] BODY = new byte[1024];
    private static final long LIMIT_SECONDS = 60;

    private final JMSContext sending;
    private final JMSContext receiving;
    private final String queue;
    private final int window;
    private final Semaphore permits;
    private final Thread sender = new Thread(this::send, "sender");
    private final GroupSequences sequences = new GroupSequences();
    private final AtomicLong received = new AtomicLong();
    private final AtomicLong longestSendMillis = new AtomicLong();
    private volatile @Nullable Exception failure;
    private volatile boolean stopping;

    /** @param window the most messages that are sent but not yet received */
    WindowedLoad(ConnectionFactory factory, String queue, int window) {
        this.queue = queue;
        this.window = window;
        permits = new Semaphore(window);
        sending = factory.createContext();
        receiving = factory.createContext();
        receiving.createConsumer(receiving.createQueue(queue)).setMessageListener(this::receive);
        sender.setDaemon(true);
        sender.start();
    }

    private void send() {
        try {
            JMSProducer producer = sending.createProducer().setAsync(this);
            var destination = sending.createQueue(queue);
            for (long i = 0; !stopping; i++) {
                permits.acquireUninterruptibly();
                producer.setProperty("JMSXGroupID", "g" + i % GROUPS)
                        .setProperty("number", i / GROUPS + 1)
                        .setProperty("began", System.nanoTime())
                        .send(destination, BODY);
            }
        } catch (RuntimeException e) {
            failure = e;
        }
    }

    private void receive(Message message) {
        try {
            sequences.accept(queue, message.getStringProperty("JMSXGroupID"), message.getLongProperty("number"));
        } catch (JMSException | RigException e) {
            failure = e;
        }
        received.incrementAndGet();
        permits.release();
    }

    @Override
    public void onCompletion(Message message) {
        try {
            longestSendMillis.accumulateAndGet(
                    TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - message.getLongProperty("began")), Math::max);
        } catch (JMSException e) {
            failure = e;
        }
    }

    @Override
    public void onException(Message message, Exception exception) {
        failure = exception;
        permits.release();
    }

    long received() {
        return received.get();
    }

    /** The longest time from a send to its confirmation since the last call. */
    long takeLongestSendMillis() {
        return longestSendMillis.getAndSet(0);
    }

    /** Stops sending, and waits for the remaining messages. */
    void finish() throws InterruptedException {
        stopping = true;
        sender.join(TimeUnit.SECONDS.toMillis(LIMIT_SECONDS));
        boolean isComplete = failure == null && permits.tryAcquire(window, LIMIT_SECONDS, TimeUnit.SECONDS);
        if (failure != null) throw new IllegalStateException("a client of " + queue + " failed", failure);
        if (!isComplete)
            throw new RigException((window - permits.availablePermits()) + " messages of " + queue + " did not arrive");
        sending.close();
        receiving.close();
    }
}
