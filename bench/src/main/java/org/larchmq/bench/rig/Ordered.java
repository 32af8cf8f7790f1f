package org.larchmq.bench.rig;

import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.larchmq.bench.rig.RecordedSession.Sending;
import org.larchmq.bench.support.DurationConverter;
import org.larchmq.bench.support.Jndi;
import org.larchmq.checker.AckMode;
import org.larchmq.checker.HistoryWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "ordered",
        description =
                "Messages with a JMSXGroupID, and consumers that fail and come and go: one of them at a time has a key, and"
                        + " gets it in order (J14). Then what keys cost, compared with the same load without them.")
final class Ordered extends Rig {
    private static final String QUEUE = "queue:ordered";
    private static final int RECEIVE_MILLIS = 100;
    private static final int UNIT = 5;
    private static final long JOIN_MILLIS = 60_000;
    private static final int PRODUCERS = 4;
    private static final int LIMIT_SECONDS = 300;
    private static final int COMMIT_EVERY = 500;
    /** A consumer that comes and goes is there for so many units of work at most. */
    private static final int SHORT_LIFE = 50;

    @Option(names = "--keys", defaultValue = "10000", description = "different keys")
    private int keys;

    @Option(names = "--consumers", defaultValue = "16", description = "consumers; half of them come and go")
    private int consumers;

    @Option(names = "--failing", defaultValue = "5", description = "percent of the work that is rolled back")
    private int failingPercent;

    @Option(
            names = "--time",
            defaultValue = "10m",
            converter = DurationConverter.class,
            description = "of the first part")
    private Duration time;

    @Option(names = "--messages", defaultValue = "200000", description = "of each load that is measured; 0: none is")
    private int messages;

    @Option(names = "--rounds", defaultValue = "3", description = "of the measured loads")
    private int rounds;

    @Option(names = "--size", defaultValue = "256", description = "bytes of a body")
    private int sizeBytes;

    @Option(names = "--least", defaultValue = "0.9", description = "of the speed without keys, that keys must reach")
    private double least;

    @Option(names = "--least-hard", defaultValue = "0.8", description = "as --least, for failures and for one key")
    private double leastHard;

    @Option(
            names = "--blocked",
            defaultValue = "500000",
            description =
                    "messages of a key that is blocked for 30 s, while the latency of others is measured; 0: it is not")
    private int blocked;

    private static final int BLOCKED_SECONDS = 30;

    private String url;

    @Override
    void run() throws Exception {
        BrokerProcess.Spec spec = broker(work.resolve("data"));
        url = spec.url();
        BrokerProcess broker = startBroker(spec);
        if (!time.isZero()) keepOrder(figures(spec));
        if (blocked > 0) blockKey();
        if (messages > 0) {
            broker.stop(STOP_LIMIT);
            broker = startBroker(
                    spec.with(MixedLoad.WITHOUT_WAITS)); // the time of a load would be that of its last waits
            measure();
        }
        checkAndStop(broker);
    }

    // ---- order

    private void keepOrder(Figures figures) throws InterruptedException, JMSException {
        HistoryWriter history = openHistory("ordered");
        Client client = new Client(jndiFactory, url, history);
        List<Worker> producers = new ArrayList<>();
        for (int i = 0; i < PRODUCERS; i++) producers.add(new Producer(client, "p" + i));
        List<Worker> all = new ArrayList<>(producers);
        for (int i = 0; i < consumers; i++) all.add(new Consumer(client, "c" + i, i % 2 == 1));
        all.forEach(Worker::start);
        Thread.sleep(time.toMillis());
        stop(producers);
        Drain.awaitQuiet(history, quiet);
        stop(all);
        Drain.Result drained = Drain.run(client, List.of(QUEUE, MixedLoad.DLQ), quiet, figures);
        say("%,d records; %,d messages were left", history.records(), drained.total());
        history.close();
        conclude("order within keys", judge(history));
    }

    private static void stop(List<Worker> workers) throws InterruptedException {
        workers.forEach(Worker::stop);
        for (Worker worker : workers) worker.join(JOIN_MILLIS);
    }

    private final class Producer extends Worker {
        private final Random random = new Random(Ordered.this.random.nextLong());

        Producer(Client client, String proc) {
            super(client, proc);
        }

        @Override
        RecordedSession connect() throws JMSException {
            return client.open(proc, AckMode.AUTO, this::connectionBroken);
        }

        @Override
        void step(RecordedSession session) throws JMSException {
            session.send(QUEUE, Sending.ordinary(sizeBytes).in("k" + random.nextInt(keys)));
        }
    }

    private final class Consumer extends Worker {
        private final Random random = new Random(Ordered.this.random.nextLong());
        private final boolean comesAndGoes;
        private int unitsLeft;

        Consumer(Client client, String proc, boolean comesAndGoes) {
            super(client, proc);
            this.comesAndGoes = comesAndGoes;
        }

        @Override
        RecordedSession connect() throws JMSException {
            RecordedSession session = client.open(proc, AckMode.TRANSACTED, this::connectionBroken);
            session.subscribe(QUEUE);
            unitsLeft = comesAndGoes ? 1 + random.nextInt(SHORT_LIFE) : Integer.MAX_VALUE;
            return session;
        }

        @Override
        void step(RecordedSession session) throws JMSException {
            int received = 0;
            while (received < UNIT && session.receive(QUEUE, RECEIVE_MILLIS) != null) received++;
            if (received == 0) return;
            if (--unitsLeft == 0) {
                session.abandoned();
                throw new JMSException("this consumer goes in the middle of its work");
            }
            if (random.nextInt(100) < failingPercent) session.rollback();
            else session.commit();
        }
    }

    // ---- a key that is blocked

    private void blockKey() throws JMSException {
        BlockedKey.Result result = new BlockedKey(Jndi.connectionFactory(jndiFactory, url, "ConnectionFactory"))
                .measure(blocked, BLOCKED_SECONDS);
        say(
                "a key is blocked with %,d messages: p99 of others %,d µs, without it %,d µs",
                blocked, result.p99Beside(), result.p99Alone());
        if (!result.isLittle()) failed("others notice a blocked key: more than 1.1 times and 2 ms");
    }

    // ---- speed

    /** What empties a queue. @param keyOf the key of each message; null for none */
    private record Load(String name, IntFunction<String> keyOf, int readers, int failing) {}

    /**
     * Each load in turn, several times over, since a busy machine is not equally fast for long. The first time warms up.
     *
     * <p>Failures with keys are compared with the load that has neither, and with failures alone: without keys, recover() takes back all that the
     * consumer was sent ahead, and not only what is behind the failed message in its key.
     */
    private void measure() throws JMSException, InterruptedException {
        IntFunction<String> many = i -> "k" + i % keys;
        List<Load> loads = List.of(
                new Load("without keys", i -> null, consumers, 0),
                new Load("with keys", many, consumers, 0),
                new Load("with failures and keys", many, consumers, failingPercent),
                new Load("one consumer", i -> null, 1, 0),
                new Load("one key", i -> "k", consumers, 0),
                new Load("with failures, without keys", i -> null, consumers, failingPercent));
        double[][] speeds = new double[loads.size()][rounds];
        for (int round = -1; round < rounds; round++) {
            for (int i = 0; i < loads.size(); i++) {
                double speed = drained(loads.get(i), "ordered-" + i + "-" + (round + 1));
                if (round >= 0) speeds[i][round] = speed;
            }
        }
        double[] medians = new double[loads.size()];
        for (int i = 0; i < medians.length; i++) {
            Arrays.sort(speeds[i]);
            medians[i] = speeds[i][rounds / 2];
            say(
                    "%s: %,.0f messages/s (%,.0f to %,.0f)",
                    loads.get(i).name, medians[i], speeds[i][0], speeds[i][rounds - 1]);
        }
        double keyed = medians[1] / medians[0];
        double failing = medians[2] / medians[0];
        double oneKey = medians[4] / medians[3];
        say("keys %.2f of the speed without, with failures %.2f; one key %.2f of one consumer", keyed, failing, oneKey);
        say("with failures on both sides, keys %.2f of the speed without", medians[2] / medians[5]);
        if (keyed < least) failed("with keys less than %.2f of the speed without", least);
        if (failing < leastHard) failed("with failures less than %.2f of the speed without", leastHard);
        if (oneKey < leastHard) failed("one key has less than %.2f of the speed of one consumer", leastHard);
    }

    /** Messages/s at which consumers empty a queue. */
    private double drained(Load load, String queue) throws JMSException, InterruptedException {
        fill(queue, load.keyOf);
        CountDownLatch left = new CountDownLatch(messages);
        List<Connection> connections = new ArrayList<>();
        for (int i = 0; i < load.readers; i++) connections.add(reader(queue, left, load.failing));
        long start = System.nanoTime();
        for (Connection connection : connections) connection.start();
        boolean isDone = left.await(LIMIT_SECONDS, TimeUnit.SECONDS);
        double seconds = (System.nanoTime() - start) / 1e9;
        for (Connection connection : connections) connection.close();
        if (!isDone) throw new RigException(load.name + ": " + left.getCount() + " messages did not come");
        return messages / seconds;
    }

    private Connection connect() throws JMSException {
        return Jndi.connectionFactory(jndiFactory, url, "ConnectionFactory").createConnection();
    }

    private void fill(String queue, IntFunction<String> keyOf) throws JMSException {
        try (Connection connection = connect();
                Session session = connection.createSession(true, Session.SESSION_TRANSACTED)) {
            MessageProducer producer = session.createProducer(session.createQueue(queue));
            for (int i = 0; i < messages; i++) {
                BytesMessage message = session.createBytesMessage();
                message.writeBytes(new byte[sizeBytes]);
                String key = keyOf.apply(i);
                message.setStringProperty(key == null ? "number" : "JMSXGroupID", key == null ? "k" + i % keys : key);
                producer.send(message);
                if (i % COMMIT_EVERY == COMMIT_EVERY - 1) session.commit();
            }
            session.commit();
        }
    }

    private Connection reader(String queue, CountDownLatch left, int failing) throws JMSException {
        Connection connection = connect();
        Random dice = new Random(random.nextLong());
        Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
        session.createConsumer(session.createQueue(queue)).setMessageListener(message -> {
            if (dice.nextInt(100) >= failing) left.countDown();
            else recover(session);
        });
        return connection;
    }

    private static void recover(Session session) {
        try {
            session.recover();
        } catch (JMSException e) {
            throw new IllegalStateException(e);
        }
    }
}
