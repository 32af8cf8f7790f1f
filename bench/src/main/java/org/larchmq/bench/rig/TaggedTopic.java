package org.larchmq.bench.rig;

import jakarta.jms.BytesMessage;
import jakarta.jms.CompletionListener;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/** A topic with a sender that does not wait, ten tags, and one subscriber that wants one of them. Called by one thread. */
final class TaggedTopic implements AutoCloseable {
    private static final int WINDOW = 1_000;
    private static final int LIMIT_SECONDS = 60;
    private static final String[] TAGS = {"T0", "T1", "T2", "T3", "T4", "T5", "T6", "T7", "T8", "T9"};

    private final Connection sending;
    private final Connection receiving;
    private final Session session;
    private final MessageProducer producer;
    private final String property;
    private final byte[] body;
    private final Semaphore window = new Semaphore(WINDOW);
    private final Semaphore received = new Semaphore(0);
    private final AtomicReference<Exception> failure = new AtomicReference<>();

    private final CompletionListener completion = new CompletionListener() {
        @Override
        public void onCompletion(Message message) {
            window.release();
        }

        @Override
        public void onException(Message message, Exception e) {
            failure.compareAndSet(null, e);
            window.release();
        }
    };

    /** Connects and subscribes. @param property has the tag */
    TaggedTopic(ConnectionFactory factory, boolean isDurable, String property, int sizeBytes) throws JMSException {
        this.property = property;
        this.body = new byte[sizeBytes];
        sending = factory.createConnection();
        receiving = factory.createConnection();
        session = sending.createSession();
        Topic topic = session.createTopic(isDurable ? "tags-durable" : "tags");
        producer = session.createProducer(topic);
        String selector = property + " = '" + TAGS[0] + "'";
        if (isDurable) receiving.setClientID("tags");
        Session listening = receiving.createSession();
        MessageConsumer consumer = isDurable
                ? listening.createDurableConsumer(topic, "one-tag", selector, false)
                : listening.createConsumer(topic, selector);
        consumer.setMessageListener(message -> received.release());
        receiving.start();
    }

    /** Sends for a while. Returns the messages per second until all are confirmed and the wanted ones received. */
    double perSecond(Duration turn) throws JMSException, InterruptedException {
        long start = System.nanoTime();
        int wanted = 0;
        for (; System.nanoTime() - start < turn.toNanos(); wanted++) {
            for (String tag : TAGS) send(tag);
        }
        take(window, WINDOW, "confirmation");
        window.release(WINDOW);
        if (failure.get() != null) throw new RigException("a send has failed: " + failure.get(), failure.get());
        take(received, wanted, "wanted message");
        double seconds = (System.nanoTime() - start) / 1e9;
        if (received.availablePermits() > 0) throw new RigException("the subscriber has got more than its tag");
        return wanted * TAGS.length / seconds;
    }

    private void send(String tag) throws JMSException, InterruptedException {
        take(window, 1, "confirmation");
        BytesMessage message = session.createBytesMessage();
        message.writeBytes(body);
        message.setStringProperty(property, tag);
        producer.send(message, completion);
    }

    private static void take(Semaphore from, int count, String what) throws InterruptedException {
        if (from.tryAcquire(count, LIMIT_SECONDS, TimeUnit.SECONDS)) return;
        throw new RigException("a " + what + " did not come within " + LIMIT_SECONDS + " s");
    }

    @Override
    public void close() throws JMSException {
        try (receiving) {
            sending.close();
        }
    }
}
