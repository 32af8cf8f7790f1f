package org.larchmq.server;

import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSProducer;
import jakarta.jms.XAJMSContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.larchmq.jms.LarchConnectionFactory;
import org.larchmq.jms.LarchXAConnectionFactory;
import org.larchmq.jms.extension.LarchMessages;

/** An application that leaves in a broker what administrators deal with. */
public final class Shop implements AutoCloseable {
    public final JMSContext context;
    private final String url;

    private record Branch(int getFormatId, byte[] getGlobalTransactionId, byte[] getBranchQualifier) implements Xid {}

    public Shop(int port) {
        url = "tcp://127.0.0.1:" + port;
        context = new LarchConnectionFactory(url).createContext(JMSContext.SESSION_TRANSACTED);
    }

    /** Sends orders with the properties n, from 0, and region. */
    public void send(String queue, int messages) {
        send(context.createProducer(), queue, messages);
    }

    public void sendDelayed(String queue, int messages) {
        send(context.createProducer().setDeliveryDelay(TimeUnit.DAYS.toMillis(1)), queue, messages);
    }

    private void send(JMSProducer producer, String queue, int messages) {
        for (int n = 0; n < messages; n++) {
            producer.setProperty("n", n)
                    .setProperty("region", n % 2 == 0 ? "eu" : "us")
                    .send(context.createQueue(queue), "{\"order\":" + n + ",\"item\":\"larch board\"}");
            if (n % 10_000 == 9_999) context.commit();
        }
        context.commit();
    }

    /** Sends orders, and gives them up. */
    public void giveUp(String queue, int messages, String reason) throws Exception {
        fail(queue, messages, reason, n -> null);
    }

    /** Sends orders and dead-letters them, each with its own cause unless that is null. */
    public void fail(String queue, int messages, String reason, IntFunction<Throwable> causes) throws Exception {
        send(queue, messages);
        try (JMSConsumer consumer = context.createConsumer(context.createQueue(queue))) {
            for (int n = 0; n < messages; n++) {
                var onReturn = LarchMessages.onReturn(consumer.receive(60_000)).deadLetter(reason);
                Optional.ofNullable(causes.apply(n)).ifPresent(onReturn::cause);
            }
            context.rollback();
        }
        // one more message there and back, after which the dead letters are committed and visible
        context.createProducer().send(context.createQueue(queue), "next");
        context.commit();
        try (JMSConsumer consumer = context.createConsumer(context.createQueue(queue))) {
            consumer.receive(60_000);
            context.commit();
        }
    }

    /** Lets the first message of a key fail, so that the key rests for an hour. */
    public void failKey(String queue, String key) throws Exception {
        send(context.createProducer().setProperty("JMSXGroupID", key), queue, 1);
        try (JMSConsumer consumer = context.createConsumer(context.createQueue(queue))) {
            LarchMessages.onReturn(consumer.receive(60_000)).retryAfter(Duration.ofHours(1));
            context.rollback();
        }
    }

    /** Leaves a durable subscription with one message. */
    public void subscribe(String topic, String name) {
        context.createSharedDurableConsumer(context.createTopic(topic), name).close();
        context.createProducer().send(context.createTopic(topic), "price");
        context.commit();
    }

    /** Leaves one dead letter of each client's durable subscription with that name. An empty client ID stands for none. */
    public void deadLetterInSubscriptions(String topic, String name, String... clientIds) {
        List<JMSContext> clients = new ArrayList<>();
        try {
            List<JMSConsumer> consumers = new ArrayList<>();
            for (String clientId : clientIds) {
                JMSContext client = new LarchConnectionFactory(url).createContext(JMSContext.SESSION_TRANSACTED);
                clients.add(client);
                if (!clientId.isEmpty()) client.setClientID(clientId);
                consumers.add(client.createSharedDurableConsumer(client.createTopic(topic), name));
            }
            context.createProducer().send(context.createTopic(topic), "price");
            context.commit();
            for (JMSConsumer consumer : consumers)
                LarchMessages.onReturn(consumer.receive(60_000)).deadLetter("no price");
            clients.forEach(JMSContext::rollback);
        } finally {
            clients.forEach(JMSContext::close);
        }
    }

    /** Leaves a prepared branch that sends one message; returns its id. */
    public String prepare(String queue, int number) throws Exception {
        Xid branch = new Branch(1, new byte[] {(byte) number}, new byte[] {1});
        try (XAJMSContext xa = new LarchXAConnectionFactory(url).createXAContext()) {
            xa.getXAResource().start(branch, XAResource.TMNOFLAGS);
            xa.createProducer().send(xa.createQueue(queue), "payment");
            xa.getXAResource().end(branch, XAResource.TMSUCCESS);
            xa.getXAResource().prepare(branch);
        }
        return "1:%02x:01".formatted(number);
    }

    @Override
    public void close() {
        context.close();
    }
}
