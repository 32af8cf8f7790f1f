package org.larchmq.bench.rig;

import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSRuntimeException;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.Histogram;
import org.larchmq.bench.support.Jndi;
import org.larchmq.jms.extension.Decision;
import org.larchmq.jms.extension.HalfMessage;
import org.larchmq.jms.extension.LarchExtensions;
import org.larchmq.jms.extension.LocalTransactionListener;
import org.larchmq.jms.extension.Outcome;
import org.larchmq.jms.extension.Outgoing;
import org.larchmq.jms.extension.TransactionalProducer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "half",
        description =
                "Half messages with local transactions that commit, roll back, throw or never end, while the broker"
                        + " is killed: what is delivered must be what the business table has (J15), row by row.")
final class HalfMessages extends Rig {
    private static final int QUEUES = 3;
    private static final long RECEIVE_MILLIS = 500;
    private static final int LIMIT_SECONDS = 300;
    private static final int PING_SECONDS = 20;
    /** What an undecided message of this rig takes in the log, about. */
    private static final int HALF_BYTES = 250;

    private static final int SEGMENTS = 4;
    private static final long SEGMENT_BYTES = 16 << 20;

    @Option(names = "--messages", defaultValue = "100000", description = "half messages")
    private int messages;

    @Option(names = "--senders", defaultValue = "16", description = "connections that send")
    private int senders;

    @Option(names = "--kills", defaultValue = "10", description = "kill -9 of the broker, while they send")
    private int kills;

    @Option(names = "--measure", defaultValue = "5", description = "seconds of each measurement of rates; 0 for none")
    private int measureSeconds;

    @Option(
            names = "--undecided",
            defaultValue = "0",
            description = "half messages whose senders are gone, for example 1000000")
    private int undecided;

    /** Half messages whose local transactions have ended; whoever comes first decides, as in a table of a database. */
    private final Map<String, Boolean> business = new ConcurrentHashMap<>();

    private final Set<String> delivered = ConcurrentHashMap.newKeySet();
    private final List<String> wrong = java.util.Collections.synchronizedList(new ArrayList<>());
    private final AtomicInteger sent = new AtomicInteger();
    private volatile boolean isDone;
    private ConnectionFactory factory;

    @Override
    void run() throws Exception {
        BrokerProcess.Spec spec =
                broker(work.resolve("data"), "transactional.checkAfter=500ms", "transactional.executeTimeout=5s");
        if (undecided > 0) spec = spec.with("store.segmentSize=" + SEGMENT_BYTES + "B");
        factory = Jndi.connectionFactory(
                jndiFactory, "failover:(" + spec.url() + ")?maxReconnectDelay=200", "ConnectionFactory");
        BrokerProcess broker = startBroker(spec);
        if (measureSeconds > 0) {
            for (int threads : new int[] {1, 64}) measure(threads);
        }
        if (messages > 0) broker = decide(broker, spec);
        if (undecided > 0) broker = leaveUndecided(broker, spec);
        checkAndStop(broker);
    }

    private BrokerProcess decide(BrokerProcess first, BrokerProcess.Spec spec) throws InterruptedException {
        BrokerProcess broker = first;
        List<Thread> consumers = threads(QUEUES, this::consume);
        List<Thread> producers = threads(senders, this::send);
        for (int kill = 1; kill <= kills; kill++) {
            while (sent.get() < (long) messages * kill / (kills + 1)) Thread.sleep(10);
            broker.kill();
            broker = startBroker(spec);
        }
        for (Thread producer : producers) producer.join();
        say("%,d half messages sent over %d kills; %,d committed", sent.get(), kills, committed());
        try (JMSContext stays = factory.createContext()) { // the senders are gone, and cannot be asked any more
            LarchExtensions.of(stays).transactional("rig", new Business());
            awaitDecisions();
        }
        isDone = true;
        for (Thread consumer : consumers) consumer.join();
        judge();
        List<String> queues = new ArrayList<>();
        for (int i = 0; i < QUEUES; i++) queues.add("queue:half." + i);
        figures(spec).afterConsumers(queues);
        return broker;
    }

    private BrokerProcess leaveUndecided(BrokerProcess running, BrokerProcess.Spec spec) throws Exception {
        var halves = new UndecidedHalves(factory, undecided);
        say("%,d half messages of senders that are gone; %,.0f were prepared per second", undecided, halves.prepare());
        say("peak memory of the broker: %,d MiB", running.peakResidentBytes() >> 20);
        running.kill();
        BrokerProcess broker = startBroker(spec);
        Histogram waits = UndecidedHalves.waits(port, PING_SECONDS);
        say(
                "ready %.1f s after kill -9; its loop kept others waiting for %.1f ms at most in the next %d s",
                broker.secondsToReady(), waits.getMaxValue() / 1e3, PING_SECONDS);
        long most = 2L * undecided * HALF_BYTES + SEGMENTS * SEGMENT_BYTES;
        long bytes = halves.logBytesAfterTraffic(spec.data(), most);
        say("the log has %,d MiB after as much traffic", bytes >> 20);
        if (bytes > most) failed("the log has more than twice what is undecided and %d segments", SEGMENTS);
        return broker;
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
        double plain = rate(threads, (context, queue) -> {
            var producer = context.createProducer();
            return () -> producer.send(queue, "x");
        });
        double halves = rate(threads, (context, queue) -> {
            TransactionalProducer producer = LarchExtensions.of(context).transactional("rate", new Always());
            return () -> producer.send(queue, context.createTextMessage("x"), null);
        });
        say(
                "%d senders: %,.0f persistent sends/s, %,.0f half messages/s: %.2f",
                threads, plain, halves, halves / plain);
    }

    private interface Sender {
        Runnable of(JMSContext context, Queue queue);
    }

    private double rate(int threads, Sender sender) throws InterruptedException {
        LongAdder count = new LongAdder();
        long warm = System.nanoTime() + TimeUnit.SECONDS.toNanos(2);
        long end = warm + TimeUnit.SECONDS.toNanos(measureSeconds);
        List<Thread> running = threads(threads, number -> {
            try (JMSContext context = factory.createContext()) {
                Runnable send = sender.of(context, context.createQueue("rate"));
                while (System.nanoTime() < end) {
                    send.run();
                    if (System.nanoTime() > warm) count.increment();
                }
            }
        });
        for (Thread thread : running) thread.join();
        return count.sum() / (double) measureSeconds;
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

    // ---- half messages

    /** Its transactions end in all ways. */
    private final class Business implements LocalTransactionListener {
        @Override
        public Decision execute(HalfMessage half, Object dice) {
            int of100 = (Integer) dice;
            if (of100 < 5) throw new IllegalStateException("before the transaction");
            Boolean before = business.putIfAbsent(half.id(), of100 < 80);
            boolean isCommitted = before == null ? of100 < 80 : before;
            if (of100 < 10) return Decision.UNKNOWN; // the answer to the commit was lost
            return isCommitted ? Decision.COMMIT : Decision.ROLLBACK;
        }

        @Override
        public Decision check(HalfMessage half) {
            Boolean before = business.putIfAbsent(half.id(), false);
            return before != null && before ? Decision.COMMIT : Decision.ROLLBACK;
        }
    }

    private void send(int number) {
        Random dice = new Random(seed + number);
        while (sent.get() < messages) {
            try (JMSContext context = factory.createContext()) {
                TransactionalProducer producer = LarchExtensions.of(context).transactional("rig", new Business());
                while (sent.getAndIncrement() < messages) {
                    Queue queue = context.createQueue("half." + dice.nextInt(QUEUES));
                    Message message = context.createTextMessage("x".repeat(dice.nextInt(500)));
                    if (dice.nextInt(200) == 0) {
                        producer.prepare(List.of(new Outgoing(queue, message)));
                        break; // a sender that dies before its transaction
                    }
                    compare(message, producer.send(queue, message, dice.nextInt(100)));
                }
            } catch (JMSRuntimeException | JMSException e) {
                // the outcome is not known to the sender; the broker asks
            }
        }
    }

    private void compare(Message message, Outcome told) throws JMSException {
        Boolean isCommitted = business.get(message.getJMSMessageID());
        boolean isDecided = told.state() == Outcome.State.COMMITTED || told.state() == Outcome.State.ROLLED_BACK;
        if (isDecided && isCommitted != null && told.isCommitted() != isCommitted) {
            wrong.add(message.getJMSMessageID() + " is " + told + ", and in the table committed=" + isCommitted);
        }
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

    private long committed() {
        return business.values().stream().filter(each -> each).count();
    }

    private void awaitDecisions() throws InterruptedException {
        long start = System.nanoTime();
        while (delivered.size() < committed()) {
            if (System.nanoTime() - start > TimeUnit.SECONDS.toNanos(LIMIT_SECONDS)) return;
            Thread.sleep(100);
        }
        say("everything was delivered %.1f s after the last send", (System.nanoTime() - start) / 1e9);
        Thread.sleep(quiet.toMillis()); // what comes now should not
    }

    private void judge() {
        business.forEach((id, isCommitted) -> {
            if (isCommitted != delivered.contains(id)) {
                wrong.add(id + " is committed=" + isCommitted + " in the table, and delivered=" + !isCommitted);
            }
        });
        for (String id : delivered)
            if (!business.containsKey(id)) wrong.add(id + " was delivered and is not in the table");
        for (String each : wrong.subList(0, Math.min(20, wrong.size()))) failed("%s", each);
        say("%,d rows compared, %,d delivered, %d wrong", business.size(), delivered.size(), wrong.size());
    }
}
