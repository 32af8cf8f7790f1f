package org.larchmq.bench.rig;

import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.larchmq.bench.support.Jndi;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "tagged-queue",
        description = "Verify and measure tag selectors on a deep queue and on durable subscriptions.")
final class TaggedQueue extends Rig {
    private static final int UNIT = 500;
    private static final int LIMIT_SECONDS = 300;
    private static final int CONSUMERS_OF_LIMIT = 10;

    @Option(names = "--messages", defaultValue = "1000000", description = "messages in the queue")
    private int messages;

    @Option(names = "--tags", defaultValue = "10", description = "tags, and consumers")
    private int tags;

    @Option(names = "--size", defaultValue = "1024", description = "bytes of a body")
    private int sizeBytes;

    @Option(
            names = "--property",
            defaultValue = "tag",
            description = "the property; JMS_LARCH_TAG is in the queue's rows")
    private String property;

    @Option(names = "--rounds", defaultValue = "1", description = "fill and drain this often")
    private int rounds;

    @Option(
            names = "--rate-limit",
            defaultValue = "100000",
            description = "messages/s that each of ten consumers must pass over; of more consumers, less in proportion")
    private long leastPerSecond;

    @Option(
            names = "--passes",
            defaultValue = "3",
            description = "how often one consumer passes over all messages; 0: never")
    private int passes;

    @Option(names = "--topic-rounds", defaultValue = "31", description = "of the comparison of subscribers; 0 for none")
    private int topicRounds;

    @Mixin
    private Goals goals;

    private static final int WARM_UP_ROUNDS = 10;
    private static final Duration TURN = Duration.ofMillis(500);
    private static final String LAST = "last";
    private static final String TAGGED = "queue:tagged";

    private String url;

    @Override
    void run() throws Exception {
        BrokerProcess.Spec spec = broker(work.resolve("data"));
        url = spec.url();
        BrokerProcess broker = startBroker(spec);
        if (passes > 0) passOverAll(broker);
        Figures figures = figures(spec);
        long[] medians = new long[rounds];
        for (int round = 0; round < rounds; round++) {
            fill();
            Map<String, Figures.Shown> before = figures.beforeDrain(List.of(TAGGED));
            long[] rates = drain();
            figures.afterDrain(before, Map.of(TAGGED, (long) messages));
            Arrays.sort(rates);
            medians[round] = rates[rates.length / 2];
            say(
                    "round %d: each consumer looked at %,d messages; slowest %,d/s, median %,d/s, fastest %,d/s",
                    round + 1, messages, rates[0], rates[rates.length / 2], rates[rates.length - 1]);
            long least = leastPerSecond * CONSUMERS_OF_LIMIT / Math.max(CONSUMERS_OF_LIMIT, tags);
            goals.judge(this, Goals.Goal.of(rates[0] >= least, "each consumer looks at %,d messages/s or more", least));
        }
        checkAndStop(broker);
        if (topicRounds > 0) compareSubscribers();
    }

    /** Uses a broker that does not wait for its disk: a subscriber that is not durable has no part in that. */
    private void compareSubscribers() throws JMSException, InterruptedException {
        BrokerProcess broker = startBroker(broker(work.resolve("topics"), "store.flush=async"));
        ConnectionFactory factory = Jndi.connectionFactory(jndiFactory, url, "ConnectionFactory");
        List<Double> rates = new ArrayList<>();
        List<Double> ratios = new ArrayList<>();
        try (var plain = new TaggedTopic(factory, false, property, sizeBytes);
                var durable = new TaggedTopic(factory, true, property, sizeBytes)) {
            for (int round = 1 - WARM_UP_ROUNDS; round <= topicRounds; round++) {
                double without = plain.perSecond(TURN);
                double with = durable.perSecond(TURN);
                if (round < 1) continue;
                rates.add(without);
                ratios.add(with / without);
            }
        }
        say("a topic whose subscriber wants one tag of ten: %,.0f sends/s", Goals.median(rates));
        goals.judge(this, Goals.ratio("with a durable subscriber, compared with that", ratios, 0.9));
        checkAndStop(broker);
    }

    private Connection connect() throws JMSException {
        return Jndi.connectionFactory(jndiFactory, url, "ConnectionFactory").createConnection();
    }

    // ---- one consumer

    /** It wants the last message only, which is sent again for each pass. */
    private void passOverAll(BrokerProcess broker) throws JMSException, IOException {
        try (Connection connection = connect()) {
            connection.setClientID("passes");
            connection.start();
            Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            Queue queue = session.createQueue("passed-over");
            fill(queue);
            for (int pass = 1; pass <= passes; pass++) {
                send(session, queue, LAST);
                report("queue", pass, broker, () -> session.createConsumer(queue, wanted()));
            }
            Topic topic = session.createTopic("passed-over");
            for (int pass = 1; pass <= passes; pass++)
                subscriber(session, topic, pass).close();
            fill(topic);
            send(session, topic, LAST);
            for (int pass = 1; pass <= passes; pass++) {
                int each = pass;
                report("subscription", pass, broker, () -> subscriber(session, topic, each));
                session.unsubscribe("s" + pass);
            }
        }
    }

    private MessageConsumer subscriber(Session session, Topic topic, int pass) throws JMSException {
        return session.createDurableConsumer(topic, "s" + pass, wanted(), false);
    }

    private String wanted() {
        return property + " = '" + LAST + "'";
    }

    private interface Opening {
        MessageConsumer open() throws JMSException;
    }

    private void report(String where, int pass, BrokerProcess broker, Opening opening)
            throws JMSException, IOException {
        long readBefore = broker.bytesRead();
        long start = System.nanoTime();
        try (MessageConsumer consumer = opening.open()) {
            if (consumer.receive(LIMIT_SECONDS * 1000L) == null)
                throw new RigException("the last message of the " + where + " did not come");
        }
        double seconds = (System.nanoTime() - start) / 1e9;
        say(
                "%s, pass %d: %,.0f rows/s passed over; the broker read %.1f bytes of files for each, whose message has %d",
                where, pass, messages / seconds, (broker.bytesRead() - readBefore) / (double) messages, sizeBytes);
    }

    private void send(Session session, Destination to, String tag) throws JMSException {
        Message message = session.createMessage();
        message.setStringProperty(property, tag);
        session.createProducer(to).send(message);
    }

    // ---- a consumer per tag

    private void fill() throws JMSException {
        try (Connection connection = connect();
                Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE)) {
            fill(session.createQueue("tagged"));
        }
    }

    private void fill(Destination destination) throws JMSException {
        byte[] body = new byte[sizeBytes];
        long start = System.nanoTime();
        try (Connection connection = connect();
                Session session = connection.createSession(true, Session.SESSION_TRANSACTED)) {
            MessageProducer producer = session.createProducer(destination);
            for (int i = 0; i < messages; i++) {
                random.nextBytes(body);
                BytesMessage message = session.createBytesMessage();
                message.writeBytes(body);
                message.setStringProperty(property, "T" + i % tags);
                message.setIntProperty("number", i);
                producer.send(message);
                if (i % UNIT == UNIT - 1) session.commit();
            }
            session.commit();
        }
        say("%,d messages with %d tags sent in %.1f s", messages, tags, (System.nanoTime() - start) / 1e9);
    }

    /** Messages/s that each consumer has passed over or taken. */
    private long[] drain() throws JMSException, InterruptedException {
        List<Tagged> consumers = new ArrayList<>();
        for (int tag = 0; tag < tags; tag++) consumers.add(new Tagged(tag));
        long start = System.nanoTime();
        for (Tagged consumer : consumers) consumer.connection.start();
        long[] rates = new long[tags];
        for (int tag = 0; tag < tags; tag++) {
            Tagged consumer = consumers.get(tag);
            boolean done = consumer.done.await(LIMIT_SECONDS, TimeUnit.SECONDS);
            if (!done || consumer.wrong.get() != null)
                throw new RigException("the consumer of T%d has %,d of %,d messages after %d s: %s"
                        .formatted(tag, consumer.next / tags, consumer.expected, LIMIT_SECONDS, consumer.wrong.get()));
            rates[tag] = (long) (messages / ((consumer.endNanos - start) / 1e9));
        }
        for (Tagged consumer : consumers) consumer.connection.close();
        return rates;
    }

    /** A consumer of one tag, with a connection of its own. */
    private final class Tagged {
        private final Connection connection;
        private final int expected;
        private final CountDownLatch done = new CountDownLatch(1);
        private final AtomicReference<String> wrong = new AtomicReference<>();
        private int got;
        private volatile int next;
        private volatile long endNanos;

        Tagged(int tag) throws JMSException {
            next = tag;
            expected = (messages - tag + tags - 1) / tags;
            connection = connect();
            Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            session.createConsumer(session.createQueue("tagged"), property + " = 'T" + tag + "'")
                    .setMessageListener(this::onMessage);
        }

        private void onMessage(Message message) {
            try {
                int number = message.getIntProperty("number");
                if (number != next) wrong.compareAndSet(null, "number " + number + " in place of " + next);
            } catch (JMSException e) {
                wrong.compareAndSet(null, e.toString());
            }
            next += tags;
            if (++got < expected && wrong.get() == null) return;
            endNanos = System.nanoTime();
            done.countDown();
        }
    }
}
