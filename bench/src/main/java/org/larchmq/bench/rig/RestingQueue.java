package org.larchmq.bench.rig;

import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.util.BitSet;
import java.util.function.BooleanSupplier;
import org.larchmq.bench.support.Jndi;

/** Numbered messages that wait in a queue while something happens to the brokers: none may be lost. */
final class RestingQueue {

    private static final int RECEIVE_MILLIS = 15_000, SURPLUS_MILLIS = 500;

    private final String jndiFactory;
    private final String url;
    private final int deliveryMode;
    private int sent;
    private int excused;

    RestingQueue(String jndiFactory, String url, int deliveryMode) {
        this.deliveryMode = deliveryMode;
        this.jndiFactory = jndiFactory;
        this.url = url;
    }

    void send(int messages) throws JMSException {
        try (Connection connection = connect(url)) {
            Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            MessageProducer producer = session.createProducer(session.createQueue("resting" + deliveryMode));
            producer.setDeliveryMode(deliveryMode);
            for (int i = 0; i < messages; i++) producer.send(session.createTextMessage("" + sent++));
        }
    }

    /** Takes all from the broker at a URL. Returns what is wrong; empty when each came once. */
    String drain(String from) throws JMSException {
        return drain(from, () -> false);
    }

    /** @param hasLeaderFailed asked at the end; a failure excuses the loss of non-persistent messages, and nothing else */
    String drain(String from, BooleanSupplier hasLeaderFailed) throws JMSException {
        if (sent == 0) return "";
        BitSet came = new BitSet();
        int twice = 0;
        try (Connection connection = connect(from)) {
            Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            Queue queue = session.createQueue("resting" + deliveryMode);
            MessageConsumer consumer = session.createConsumer(queue);
            connection.start();
            for (Message next = consumer.receive(RECEIVE_MILLIS);
                    next != null;
                    next = consumer.receive(came.cardinality() < sent ? RECEIVE_MILLIS : SURPLUS_MILLIS)) {
                int number = Integer.parseInt(next.getBody(String.class));
                if (came.get(number)) twice++;
                came.set(number);
            }
        }
        int lost = sent - came.cardinality();
        boolean mayBeLost = deliveryMode == DeliveryMode.NON_PERSISTENT && hasLeaderFailed.getAsBoolean();
        excused = mayBeLost ? lost : 0;
        return lost - excused + twice == 0
                ? ""
                : lost + " of " + sent + " resting messages are lost, " + twice + " came twice";
    }

    /** Returns how many messages the last drain has missed with good reason. */
    int excused() {
        return excused;
    }

    int sent() {
        return sent;
    }

    private Connection connect(String to) throws JMSException {
        return Jndi.connectionFactory(jndiFactory, to, "ConnectionFactory").createConnection();
    }
}
