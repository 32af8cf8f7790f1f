package org.larchmq.bench.rig;

import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSRuntimeException;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.HdrHistogram.Histogram;
import org.larchmq.bench.rig.BusinessTransactions.Mishap;
import org.larchmq.bench.rig.BusinessTransactions.Moment;
import org.larchmq.bench.rig.BusinessTransactions.Plan;
import org.larchmq.bench.rig.Goals.Goal;
import org.larchmq.bench.support.Jndi;
import org.larchmq.jms.extension.LarchExtensions;
import org.larchmq.jms.extension.Outcome;
import org.larchmq.jms.extension.TransactionalProducer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "half",
        description =
                "Kill the broker during transactional sends; deliveries must match the committed database rows (J15).")
final class HalfMessages extends Rig {
    private static final String GROUP = "rig";
    private static final long EXECUTE_TIMEOUT_MILLIS = 1_000;
    private static final int WARM_UP_ROUNDS = 15;
    private static final Duration TURN = Duration.ofMillis(500);
    private static final int QUEUES = 3;
    private static final long RECEIVE_MILLIS = 500;
    private static final int LIMIT_SECONDS = 300;
    private static final int PING_SECONDS = 20;
    private static final int ENOUGH_FOR_MISHAPS = 5_000;
    /** What an undecided message of this rig takes in the log, about. */
    private static final int HALF_BYTES = 160;

    /** The log's bound in docs/concepts/storage.md, beyond twice the pending bytes: at rest, and beside fast producers. */
    private static final int SEGMENTS = 4, SEGMENTS_UNDER_LOAD = 8;

    private static final long SEGMENT_BYTES = 16 << 20;

    @Option(names = "--messages", defaultValue = "100000", description = "half messages")
    private int messages;

    @Option(names = "--senders", defaultValue = "16", description = "connections that send")
    private int senders;

    @Option(names = "--kills", defaultValue = "10", description = "kill -9 of the broker, while they send")
    private int kills;

    @Option(names = "--rounds", defaultValue = "31", description = "of the measurement of rates; 0 for none")
    private int rounds;

    @Option(
            names = "--undecided",
            defaultValue = "0",
            description = "half messages whose senders are gone, for example 1000000")
    private int undecided;

    @Mixin
    private Goals goals;

    /** Whether a half message was committed, according to what its sender was told. */
    private final Map<String, Boolean> told = new ConcurrentHashMap<>();

    private final AtomicInteger deaths = new AtomicInteger();
    private final Set<String> delivered = ConcurrentHashMap.newKeySet();
    private final List<String> wrong = java.util.Collections.synchronizedList(new ArrayList<>());
    private final AtomicInteger sent = new AtomicInteger();
    private volatile boolean isDone;
    private ConnectionFactory factory;
    private BusinessTransactions transactions;
    private SenderFailures failures;

    @Override
    void checkMachine() {
        if (messages > 0) BusinessTable.checkDriver();
    }

    @Override
    void run() throws Exception {
        BrokerProcess.Spec spec = impatientBroker("data");
        factory = Jndi.connectionFactory(
                jndiFactory, "failover:(" + spec.url() + ")?maxReconnectDelay=200", "ConnectionFactory");
        BrokerProcess broker = startBroker(spec);
        if (rounds > 0) {
            for (int threads : new int[] {1, 64}) measure(threads);
        }
        if (messages > 0) broker = decide(broker, spec);
        checkAndStop(broker);
        if (undecided > 0) leaveUndecided();
    }

    private BrokerProcess.Spec impatientBroker(String directory) {
        return broker(
                work.resolve(directory),
                "transactional.checkAfter=500ms",
                "transactional.executeTimeout=" + EXECUTE_TIMEOUT_MILLIS + "ms");
    }

    private BrokerProcess decide(BrokerProcess first, BrokerProcess.Spec spec)
            throws InterruptedException, SQLException {
        BusinessTable table = new BusinessTable();
        transactions = new BusinessTransactions(table);
        failures = new SenderFailures(senders * kills);
        BrokerProcess broker = first;
        List<Thread> consumers = threads(QUEUES, this::consume);
        List<Thread> producers = threads(senders, this::send);
        for (int kill = 1; kill <= kills; kill++) {
            while (wrong.isEmpty() && sent.get() < (long) messages * kill / (kills + 1)) Thread.sleep(10);
            broker.kill();
            broker = startBroker(spec);
        }
        for (Thread producer : producers) producer.join();
        Set<String> orders = table.orders();
        say("%,d half messages sent over %d kills; %,d committed", sent.get(), kills, orders.size());
        if (2L * orders.size() < messages) failed("fewer than half were committed, where three quarters are planned");
        try (JMSContext stays = factory.createContext()) { // the senders are gone, and cannot be asked any more
            LarchExtensions.of(stays).transactional(GROUP, transactions);
            awaitDelivery(orders);
        }
        isDone = true;
        for (Thread consumer : consumers) consumer.join();
        judge(orders);
        List<String> queues = new ArrayList<>();
        for (int i = 0; i < QUEUES; i++) queues.add("queue:half." + i);
        figures(spec).afterConsumers(queues);
        return broker;
    }

    /** Uses a directory of its own, so that nothing else waits in the log. */
    private void leaveUndecided() throws Exception {
        BrokerProcess.Spec spec = impatientBroker("undecided").with("store.segmentSize=" + SEGMENT_BYTES + "B");
        BrokerProcess running = startBroker(spec);
        var halves = new UndecidedHalves(factory, undecided);
        say("%,d half messages of senders that are gone; %,.0f were prepared per second", undecided, halves.prepare());
        say("peak memory of the broker: %,d MiB", running.peakResidentBytes() >> 20);
        running.kill();
        BrokerProcess broker = startBroker(spec);
        Histogram waits = UndecidedHalves.waits(port, PING_SECONDS);
        goals.judge(this, Goals.readyAfterKill(broker));
        goals.judge(this, Goals.shortPauses("in the " + PING_SECONDS + " s after the start", waits));
        long limit = 2L * undecided * HALF_BYTES + SEGMENTS * SEGMENT_BYTES;
        long limitUnderLoad = limit + (SEGMENTS_UNDER_LOAD - SEGMENTS) * SEGMENT_BYTES;
        UndecidedHalves.LogBytes log = halves.logBytesWithTraffic(spec.data(), limit);
        say(
                "the log had up to %,d MiB beside other traffic, and has %,d MiB after it; the limits are %,d and %,d MiB",
                log.peak() >> 20, log.afterwards() >> 20, limitUnderLoad >> 20, limit >> 20);
        goals.enforce(
                this, Goal.of(log.peak() <= limitUnderLoad, "the log stays within its limit beside other traffic"));
        if (log.afterwards() > limit) failed("the log has more than twice what is undecided and %d segments", SEGMENTS);
        checkAndStop(broker);
    }

    private interface Numbered {
        void run(int number) throws JMSException;
    }

    private List<Thread> threads(int count, Numbered work) {
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            int number = i;
            Thread thread = new Thread(
                    () -> {
                        try {
                            work.run(number);
                        } catch (JMSException | RuntimeException e) {
                            wrong.add("a thread ended with " + e);
                        }
                    },
                    "half-" + i);
            thread.setDaemon(true);
            thread.start();
            threads.add(thread);
        }
        return threads;
    }

    // ---- rates

    private void measure(int threads) throws InterruptedException {
        List<Double> plain = new ArrayList<>();
        List<Double> ratios = new ArrayList<>();
        try (HalfRates rates = new HalfRates(factory, threads)) {
            for (int round = 1 - WARM_UP_ROUNDS; round <= rounds; round++) {
                double sends = rates.plain(TURN);
                double halves = rates.halves(TURN);
                if (round < 1) continue;
                if (sends == 0) throw new RigException("nothing was sent in " + TURN.toMillis() + " ms");
                plain.add(sends);
                ratios.add(halves / sends);
            }
        }
        say("%d senders: %,.0f persistent sends/s", threads, Goals.median(plain));
        goals.judge(this, Goals.ratio("half messages of " + threads + " senders, compared with those", ratios, 0.45));
    }

    // ---- half messages

    private void send(int number) {
        Random dice = new Random(seed + number);
        while (sent.get() < messages) {
            try (JMSContext context = factory.createContext()) {
                TransactionalProducer producer = LarchExtensions.of(context).transactional(GROUP, transactions);
                while (sent.get() < messages && dice.nextInt(200) > 0) sendOne(context, producer, dice, mishap(dice));
                if (sent.get() < messages) sendAndDie(dice);
            } catch (JMSRuntimeException | JMSException e) {
                failures.add(e); // the outcome is not known to the sender; the broker asks
            }
        }
    }

    private static Mishap mishap(Random dice) {
        if (dice.nextInt(1000) == 0) return () -> Thread.sleep(2 * EXECUTE_TIMEOUT_MILLIS);
        return dice.nextInt(10) == 0 ? HalfMessages::breakOff : () -> {};
    }

    private static void breakOff() {
        throw new IllegalStateException("The rig breaks this local transaction off.");
    }

    /** Sends over a connection that is cut in the local transaction, so that the broker must ask another one. */
    private void sendAndDie(Random dice) {
        try (Relay relay = new Relay(port);
                JMSContext context = Jndi.connectionFactory(jndiFactory, relay.url(), "ConnectionFactory")
                        .createContext()) {
            sendOne(context, LarchExtensions.of(context).transactional(GROUP, transactions), dice, () -> {
                relay.close();
                deaths.incrementAndGet();
                breakOff();
            });
        } catch (JMSRuntimeException | JMSException | IOException e) {
            // cut as planned, or the broker is down: the verdict requires that some senders have died
        }
    }

    private void sendOne(JMSContext context, TransactionalProducer producer, Random dice, Mishap mishap)
            throws JMSException {
        Queue queue = context.createQueue("half." + dice.nextInt(QUEUES));
        Message message = context.createTextMessage("x".repeat(dice.nextInt(500)));
        Moment moment = Moment.values()[dice.nextInt(Moment.values().length)];
        sent.incrementAndGet();
        Outcome outcome = producer.send(queue, message, new Plan(dice.nextInt(5) > 0, moment, mishap));
        if (outcome.state() != Outcome.State.UNDECIDED) told.put(message.getJMSMessageID(), outcome.isCommitted());
    }

    private void consume(int number) {
        try (JMSContext context = factory.createContext()) {
            JMSConsumer consumer = context.createConsumer(context.createQueue("half." + number));
            while (true) {
                Message message = consumer.receive(RECEIVE_MILLIS);
                if (message == null && isDone) return;
                if (message == null) continue;
                boolean isFirst = delivered.add(message.getJMSMessageID());
                if (!isFirst && !message.getJMSRedelivered()) wrong.add(message.getJMSMessageID() + " came twice");
            }
        } catch (JMSException e) {
            throw new IllegalStateException("a received message cannot be read", e);
        }
    }

    // ---- the verdict

    private void awaitDelivery(Set<String> orders) throws InterruptedException {
        long start = System.nanoTime();
        while (!delivered.containsAll(orders)) {
            if (System.nanoTime() - start > TimeUnit.SECONDS.toNanos(LIMIT_SECONDS)) return;
            Thread.sleep(100);
        }
        say("everything was delivered %.1f s after the last send", (System.nanoTime() - start) / 1e9);
        Thread.sleep(quiet.toMillis()); // what comes now should not
    }

    private void judge(Set<String> orders) {
        for (String id : orders) if (!delivered.contains(id)) wrong.add(id + " is in the table and was not delivered");
        for (String id : delivered) if (!orders.contains(id)) wrong.add(id + " was delivered and is not in the table");
        told.forEach((id, isCommitted) -> {
            if (isCommitted != orders.contains(id))
                wrong.add("the sender of " + id + " was wrongly told committed=" + isCommitted);
        });
        say(
                "%,d senders died; %,d checks, of which %,d came before their transaction",
                deaths.get(), transactions.checks(), transactions.overtaken());
        if (messages >= ENOUGH_FOR_MISHAPS && (deaths.get() == 0 || transactions.checks() == 0)) {
            failed("no sender has died, or the broker has never asked");
        }
        for (String each : wrong.subList(0, Math.min(20, wrong.size()))) failed("%s", each);
        say("%,d rows compared, %,d delivered, %d wrong", orders.size(), delivered.size(), wrong.size());
    }
}
