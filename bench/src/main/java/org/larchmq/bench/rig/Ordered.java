package org.larchmq.bench.rig;

import jakarta.jms.JMSException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntFunction;
import org.larchmq.bench.rig.KeyedSpeed.Load;
import org.larchmq.bench.rig.RecordedSession.Sending;
import org.larchmq.bench.support.DurationConverter;
import org.larchmq.bench.support.Jndi;
import org.larchmq.checker.AckMode;
import org.larchmq.checker.HistoryWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "ordered",
        description =
                "Verify message group order (J14) while consumers fail, join and leave; measure the cost of groups.")
final class Ordered extends Rig {
    private static final String QUEUE = "queue:ordered";
    private static final int RECEIVE_MILLIS = 100;
    private static final int UNIT = 5;
    private static final long JOIN_MILLIS = 60_000;
    private static final int PRODUCERS = 4;
    private static final int BLOCKED_SECONDS = 30;
    private static final int WARM_UP_ROUNDS = 2;
    private static final String KEY = "JMSXGroupID", NO_KEY = "number";
    /** Goals for the speed with keys; and with failures too, or with one key. */
    private static final double LEAST = 0.9, LEAST_HARD = 0.8;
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

    @Option(names = "--rounds", defaultValue = "11", description = "of the measured loads")
    private int rounds;

    @Option(names = "--size", defaultValue = "256", description = "bytes of a body")
    private int sizeBytes;

    @Option(
            names = "--blocked",
            defaultValue = "500000",
            description =
                    "messages of a key that is blocked for 30 s, while the latency of others is measured; 0: it is not")
    private int blocked;

    @Mixin
    private Goals goals;

    private String url;

    @Override
    void run() throws Exception {
        BrokerProcess.Spec spec = broker(work.resolve("data"));
        url = spec.url();
        BrokerProcess broker = startBroker(spec);
        if (!time.isZero()) keepOrder(figures(spec));
        if (blocked > 0) blockKey();
        if (messages > 0 && rounds > 0) {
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
        String text =
                "a key is blocked with %,d messages: p99 of others %,d µs, without it %,d µs (at most 1.1 times and 2 ms)";
        goals.judge(this, Goals.Goal.of(result.isLittle(), text, blocked, result.p99Beside(), result.p99Alone()));
    }

    // ---- speed

    /** One way to measure the messages per second of a load. */
    private interface Speed {
        double of(Load load) throws JMSException, InterruptedException;
    }

    private void measure() throws JMSException, InterruptedException {
        var speed = new KeyedSpeed(
                Jndi.connectionFactory(jndiFactory, url, "ConnectionFactory"), random, messages, sizeBytes);
        compare("beside " + PRODUCERS + " producers", load -> speed.flowing(load, PRODUCERS));
        compare("from a full queue", speed::drained);
    }

    /** Measures each load in turn, several times over, since a busy machine is not equally fast for long. */
    private void compare(String how, Speed speed) throws JMSException, InterruptedException {
        IntFunction<String> many = i -> "k" + i % keys;
        Load none = new Load("no keys", NO_KEY, many, consumers, 0);
        Load keyed = new Load("keys", KEY, many, consumers, 0);
        Load failing = new Load("keys with failures", KEY, many, consumers, failingPercent);
        Load oneConsumer = new Load("one consumer", NO_KEY, many, 1, 0);
        Load oneKey = new Load("one key", KEY, i -> "k", consumers, 0);
        List<Load> loads = List.of(keyed, none, failing, oneConsumer, oneKey); // each beside what it is compared with
        Map<Load, List<Double>> rates = new LinkedHashMap<>();
        for (int round = 1 - WARM_UP_ROUNDS; round <= rounds; round++) {
            for (Load load : loads) {
                double perSecond = speed.of(load);
                if (round >= 1)
                    rates.computeIfAbsent(load, first -> new ArrayList<>()).add(perSecond);
            }
        }
        rates.forEach((load, all) -> say("%s, %s: %,.0f messages/s", how, load.name(), Goals.median(all)));
        judge(how, keyed, none, rates, LEAST);
        judge(how, failing, none, rates, LEAST_HARD);
        judge(how, oneKey, oneConsumer, rates, LEAST_HARD);
    }

    private void judge(String how, Load load, Load other, Map<Load, List<Double>> rates, double least) {
        List<Double> ratios = new ArrayList<>();
        for (int round = 0; round < rounds; round++)
            ratios.add(rates.get(load).get(round) / rates.get(other).get(round));
        goals.judge(this, Goals.ratio(how + ", " + load.name() + " compared with " + other.name(), ratios, least));
    }
}
