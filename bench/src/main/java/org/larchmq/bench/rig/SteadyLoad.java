package org.larchmq.bench.rig;

import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.larchmq.bench.rig.RecordedSession.Sending;
import org.larchmq.bench.support.Jndi;
import org.larchmq.checker.AckMode;
import org.larchmq.checker.HistoryWriter;
import org.larchmq.checker.Phase;

/** Clients with a failover URL and one connection for the whole run: none of them ever connects by hand. */
final class SteadyLoad {
    private static final int UNIT = 10;
    private static final int RECEIVE_MILLIS = 100;
    /** Under a broker that is up. */
    private static final Duration LONGEST_IDLE = Duration.ofSeconds(90);

    private static final Duration PATIENCE = Duration.ofSeconds(15);
    private static final Duration START_LIMIT = Duration.ofSeconds(90);
    private static final long JOIN_MILLIS = 60_000;

    /**
     * @param url       a failover URL with its first option
     * @param producers a quarter of them transacted
     * @param rate      messages/s of each producer; 0: flat out
     */
    record Settings(String jndiFactory, String url, int producers, int rate, int sizeBytes) {}

    private final Settings settings;
    private final HistoryWriter history;
    private final Random seeds;
    private final List<Steady> sending = new ArrayList<>();
    private final List<Steady> consuming = new ArrayList<>();
    private final Steady subscriber;
    private final AtomicLong sends = new AtomicLong();
    private final AtomicLong sendsInDoubt = new AtomicLong();
    private final LongestSend longestSend = new LongestSend();
    private final AtomicLong commits = new AtomicLong();
    private final AtomicLong commitsRolledBack = new AtomicLong();
    private final AtomicLong commitsInDoubt = new AtomicLong();
    private final AtomicLong unitsLost = new AtomicLong();

    SteadyLoad(Settings settings, HistoryWriter history, long seed) {
        this.settings = settings;
        this.history = history;
        this.seeds = new Random(seed);
        consuming.add(new Receiver("c-strict", "&autoAckWindow=1", 1));
        consuming.add(new Listener("c-listener"));
        consuming.add(new Acknowledger("c-client"));
        subscriber = new Subscriber("s-durable");
        for (int i = 0; i < settings.producers(); i++) {
            sending.add(i % 4 == 3 ? new TransactedProducer("p-tx" + i) : new Producer("p-auto" + i));
        }
    }

    private List<Steady> all() {
        List<Steady> all = new ArrayList<>(consuming);
        all.add(subscriber);
        all.addAll(sending);
        return all;
    }

    /** Returns when all are under way. */
    void startAndAwait() throws InterruptedException {
        for (Steady client : all()) client.start();
        for (Steady client : all()) client.awaitFirstStep();
    }

    /** Fails when a client has ended, or a producer gets nowhere although a broker is up. */
    void awaitMoving() throws InterruptedException {
        for (Steady client : all()) client.checkAlive();
        for (Steady client : sending) client.awaitMoving();
    }

    /** Returns when each producer has begun and ended a further step. One that is under way may be confirmed already. */
    void awaitNextSteps() throws InterruptedException {
        long nowNanos = System.nanoTime();
        for (Steady client : all()) client.checkAlive();
        for (Steady client : sending) client.awaitStepAfter(nowNanos);
    }

    /** Stops the producers, lets consumers catch up, empties the queues, and then lets go of the topic. */
    Drain.Result finish(Client client, Duration quiet, Figures figures) throws InterruptedException, JMSException {
        stop(sending);
        Drain.awaitQuiet(history, quiet);
        stop(consuming);
        Drain.Result drained = Drain.run(client, MixedLoad.QUEUES, quiet, figures);
        stop(List.of(subscriber));
        figures.afterSubscribers(MixedLoad.TOPIC);
        return drained;
    }

    /** Of the producers that are not transacted. */
    LongestSend longestSend() {
        return longestSend;
    }

    long sends() {
        return sends.get();
    }

    /** Says what became of everything; what is in doubt fails the rig. */
    void conclude(Rig rig) {
        rig.say(
                "%,d sends, %d in doubt; %,d commits, %d rolled back, %d in doubt; %d units of CLIENT_ACKNOWLEDGE lost;"
                        + " no client connected by hand",
                sends.get(),
                sendsInDoubt.get(),
                commits.get(),
                commitsRolledBack.get(),
                commitsInDoubt.get(),
                unitsLost.get());
        if (sendsInDoubt.get() > 0) rig.failed("%d sends ended in an exception", sendsInDoubt.get());
        if (commitsInDoubt.get() > 0) {
            rig.failed("%d commits whose outcome the client did not learn", commitsInDoubt.get());
        }
    }

    private static void stop(List<Steady> clients) throws InterruptedException {
        for (Steady client : clients) client.stopping = true;
        for (Steady client : clients) client.join();
    }

    /** A client with one connection for the whole run; whatever ends it fails the rig. */
    private abstract class Steady implements Runnable {
        final String proc;
        final Random random = new Random(seeds.nextLong());
        private final Thread thread;
        private final String options;
        private final AckMode mode;
        private final int window;
        volatile boolean stopping;
        private volatile Throwable failure;
        private final CountDownLatch firstStep = new CountDownLatch(1);
        private volatile long lastStepNanos = System.nanoTime();
        private volatile long lastStepBegunNanos = lastStepNanos;
        private long nextNanos = System.nanoTime();

        Steady(String proc, AckMode mode, String options, int window) {
            this.proc = proc;
            this.mode = mode;
            this.options = options;
            this.window = window;
            this.thread = new Thread(this, proc);
            this.thread.setDaemon(true);
        }

        void prepare(RecordedSession session) throws JMSException {}

        abstract void step(RecordedSession session) throws JMSException;

        final void start() {
            thread.start();
        }

        @Override
        public final void run() {
            try {
                Connection connection = Jndi.connectionFactory(
                                settings.jndiFactory(), settings.url() + options, "ConnectionFactory")
                        .createConnection();
                connection.setExceptionListener(e -> failure = e);
                RecordedSession session = new RecordedSession(connection, history, proc, proc + ".1", mode, window);
                session.failsOver();
                prepare(session);
                session.start();
                while (!stopping && failure == null) {
                    long begunNanos = System.nanoTime();
                    step(session);
                    lastStepBegunNanos = begunNanos;
                    lastStepNanos = System.nanoTime();
                    firstStep.countDown();
                }
                session.close();
            } catch (JMSException | RuntimeException e) {
                failure = e; // the top of a thread: the rig ends with it
            }
        }

        final void pace(int messages) {
            if (settings.rate() == 0) return;
            nextNanos = Math.max(nextNanos, System.nanoTime() - 1_000_000_000L); // no storm after an outage
            nextNanos += messages * 1_000_000_000L / settings.rate();
            LockSupport.parkNanos(nextNanos - System.nanoTime());
        }

        final String anyDest() {
            int of100 = random.nextInt(100);
            return of100 < 50 ? MixedLoad.SHARED : of100 < 75 ? MixedLoad.SOLO : MixedLoad.TOPIC;
        }

        final void awaitFirstStep() throws InterruptedException {
            boolean under = firstStep.await(START_LIMIT.toSeconds(), TimeUnit.SECONDS);
            if (!under) throw new RigException(proc + " is not under way within " + START_LIMIT + ": " + failure);
        }

        final void checkAlive() {
            if (failure != null)
                throw new RigException(proc + " would have to be restarted by hand: " + failure, failure);
        }

        final void awaitStepAfter(long nanos) throws InterruptedException {
            while (lastStepBegunNanos - nanos <= 0) {
                checkAlive();
                if (System.nanoTime() - nanos > LONGEST_IDLE.toNanos())
                    throw new RigException(proc + " has not moved for " + LONGEST_IDLE + where());
                Thread.sleep(5);
            }
        }

        /** On a slow machine a life may be too short for a client to get anywhere; then this one is longer. */
        final void awaitMoving() throws InterruptedException {
            checkAlive();
            long brokerReadyNanos = System.nanoTime();
            while (System.nanoTime() - lastStepNanos > PATIENCE.toNanos()) {
                checkAlive();
                if (System.nanoTime() - brokerReadyNanos > LONGEST_IDLE.toNanos())
                    throw new RigException(proc + " has not moved for " + LONGEST_IDLE + where());
                Thread.sleep(20);
            }
        }

        final void join() throws InterruptedException {
            thread.join(JOIN_MILLIS);
            checkAlive();
            if (thread.isAlive()) throw new RigException(proc + " hangs:" + where());
        }

        private String where() {
            var where = new StringBuilder();
            for (StackTraceElement frame : thread.getStackTrace())
                where.append("\n    at ").append(frame);
            return where.toString();
        }
    }

    private final class Producer extends Steady {
        Producer(String proc) {
            super(proc, AckMode.AUTO, "", Client.DEFAULT_AUTO_ACK_WINDOW);
        }

        @Override
        void step(RecordedSession session) {
            long begunNanos = System.nanoTime();
            try {
                session.send(anyDest(), Sending.ordinary(settings.sizeBytes()));
                longestSend.confirmed(begunNanos, System.nanoTime());
                sends.incrementAndGet();
            } catch (JMSException e) {
                sendsInDoubt.incrementAndGet(); // the history says why
            }
            pace(1);
        }
    }

    private final class TransactedProducer extends Steady {
        TransactedProducer(String proc) {
            super(proc, AckMode.TRANSACTED, "", UNIT);
        }

        @Override
        void step(RecordedSession session) throws JMSException {
            int messages = 2 + random.nextInt(6);
            for (int i = 0; i < messages; i++) session.send(anyDest(), Sending.ordinary(settings.sizeBytes()));
            if (random.nextInt(10) == 0) session.rollback();
            else commit(session);
            pace(messages);
        }
    }

    private void commit(RecordedSession session) {
        try {
            session.commit();
            commits.incrementAndGet();
        } catch (JMSException e) {
            if (Outcome.ofCommit(e) == Phase.FAIL) commitsRolledBack.incrementAndGet();
            else commitsInDoubt.incrementAndGet();
        }
    }

    private final class Receiver extends Steady {
        Receiver(String proc, String options, int window) {
            super(proc, AckMode.AUTO, options, window);
        }

        @Override
        void prepare(RecordedSession session) throws JMSException {
            session.subscribe(MixedLoad.SHARED);
        }

        @Override
        void step(RecordedSession session) throws JMSException {
            session.receive(MixedLoad.SHARED, RECEIVE_MILLIS);
        }
    }

    private final class Listener extends Steady {
        Listener(String proc) {
            super(proc, AckMode.AUTO, "", Client.DEFAULT_AUTO_ACK_WINDOW);
        }

        @Override
        void prepare(RecordedSession session) throws JMSException {
            session.listen(MixedLoad.SHARED, message -> {});
        }

        @Override
        void step(RecordedSession session) {
            LockSupport.parkNanos(10_000_000); // the work is done by the provider's thread
        }
    }

    private final class Acknowledger extends Steady {
        Acknowledger(String proc) {
            super(proc, AckMode.CLIENT, "", 2 * UNIT);
        }

        @Override
        void prepare(RecordedSession session) throws JMSException {
            session.subscribe(MixedLoad.SOLO);
        }

        @Override
        void step(RecordedSession session) throws JMSException {
            Message last = null;
            int unit = 1 + random.nextInt(UNIT);
            for (int i = 0; i < unit; i++) {
                Message message = session.receive(MixedLoad.SOLO, RECEIVE_MILLIS);
                if (message == null) break;
                last = message;
            }
            if (last == null) return;
            if (random.nextInt(20) == 0) {
                session.recover();
                return;
            }
            try {
                session.acknowledge(last);
            } catch (JMSException e) {
                unitsLost.incrementAndGet(); // it says that the messages come again
            }
        }
    }

    private final class Subscriber extends Steady {
        Subscriber(String proc) {
            super(proc, AckMode.AUTO, "&clientId=" + proc, Client.DEFAULT_AUTO_ACK_WINDOW);
        }

        @Override
        void prepare(RecordedSession session) throws JMSException {
            session.subscribeDurably(MixedLoad.TOPIC);
        }

        @Override
        void step(RecordedSession session) throws JMSException {
            session.receive(MixedLoad.TOPIC, RECEIVE_MILLIS);
        }
    }
}
