package org.larchmq.bench.rig;

import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.larchmq.jms.extension.LarchMessages;

/** Fills queues with numbered messages, and finds out which of them are there. */
final class Numbered implements AutoCloseable {
    private static final int PER_COMMIT = 2_000;

    private final JMSContext context;

    Numbered(ConnectionFactory factory) {
        context = factory.createContext(JMSContext.SESSION_TRANSACTED);
    }

    void fill(IntFunction<String> queueOf, int messages) {
        for (int n = 0; n < messages; n++) {
            context.createProducer().setProperty("n", n).send(context.createQueue(queueOf.apply(n)), new byte[200]);
            if ((n + 1) % PER_COMMIT == 0) context.commit();
        }
        context.commit();
    }

    /** Makes dead letters of the first messages of a queue. */
    void giveUp(String queue, int messages) {
        try (JMSConsumer consumer = context.createConsumer(context.createQueue(queue))) {
            for (int n = 0; n < messages; n++)
                LarchMessages.onReturn(consumer.receive(60_000)).deadLetter("for the rig");
            context.rollback();
        }
    }

    /** Takes messages until a browser finds none; returns their numbers in the order of delivery. */
    List<Integer> drain(String name) throws JMSException {
        List<Integer> numbers = new ArrayList<>();
        var queue = context.createQueue(name);
        long until = System.nanoTime() + TimeUnit.MINUTES.toNanos(10);
        try (JMSConsumer consumer = context.createConsumer(queue);
                var browser = context.createBrowser(queue)) {
            while (browser.getEnumeration().hasMoreElements()) {
                if (System.nanoTime() > until) throw new RigException(name + " has messages that are not delivered");
                for (int i = 0; i < PER_COMMIT; i++) {
                    Message message = consumer.receive(50);
                    if (message == null) break;
                    numbers.add(message.getIntProperty("n"));
                }
                context.commit();
            }
        }
        return numbers;
    }

    @Override
    public void close() {
        context.close();
    }
}
