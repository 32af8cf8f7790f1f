package org.larchmq.bench.rig;

import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import org.HdrHistogram.Histogram;
import org.larchmq.bench.hostile.Pings;
import org.larchmq.bench.support.Jndi;
import org.larchmq.jms.extension.LarchExtensions;
import org.larchmq.jms.extension.Schedule;
import org.larchmq.jms.extension.Schedule.Answer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "schedule",
        description =
                "Measure delivery lateness beside many scheduled messages; race cancellations with delivery and kills.")
final class ScheduledMessages extends Rig {
    private static final int UNIT = 500;
    private static final long YEAR_MILLIS = 365L * 24 * 3600 * 1000;
    /** What sending a stream ahead may take; delivery begins after that. */
    private static final long LEAD_MILLIS = 10_000;

    /** The first deliveries after a start wait for classes and the compiler, in broker and rig: they are reported apart. */
    private static final int WARM_UP_SECONDS = 5;

    private static final String BURST = "burst";

    /** The time that a burst may take. */
    private static final long BURST_MILLIS = 3_000;

    private static final int JUMP_SECONDS = 5;
    /** The time that libfaketime and the broker's timer may take to notice a jump. */
    private static final long JUMP_NOTICED_MILLIS = 3_000;

    private static final int BODY_BYTES = 128;
    private static final String NEXT_YEAR = "next-year";
    private static final int ROUNDS = 10;
    /** In each round. */
    private static final int MOST_PLAIN = 100_000;

    private static final int ASKED_AGAIN = 10_000;

    @Option(names = "--waiting", defaultValue = "1000000", description = "messages that are due in a year")
    private int waiting;

    @Option(names = "--rate", defaultValue = "5000", description = "messages that come due per second in the stream")
    private int perSecond;

    @Option(names = "--seconds", defaultValue = "20", description = "how long the stream lasts")
    private int seconds;

    @Option(names = "--burst", defaultValue = "100000", description = "messages that are due in one millisecond")
    private int burst;

    @Option(names = "--cancels", defaultValue = "200000", description = "messages that wait and are cancelled by id")
    private int cancels;

    @Option(
            names = "--racing",
            defaultValue = "100000",
            description = "messages that are cancelled about when they are due; 0: none are")
    private int racing;

    @Option(names = "--kills", defaultValue = "20", description = "kill -9 of the broker meanwhile")
    private int kills;

    @Option(names = "--late", defaultValue = "20", description = "ms that 99 of 100 messages of the stream may be late")
    private long latestMillis;

    @Option(
            names = "--clock-jumps",
            description = "one more stream, while the broker's clock is set back and forth; needs libfaketime")
    private boolean clockJumps;

    @Mixin
    private Goals goals;

    private String url;
    private BrokerProcess broker;
    /** Ids of messages that wait, {@link #cancels} of them at most. */
    private final List<String> toCancel = new ArrayList<>();

    @Override
    void run() throws Exception {
        Path clockFile = work.resolve("clock");
        Map<String, String> fakeTime = clockJumps ? WallClock.environment(clockFile) : Map.of();
        int most = waiting + perSecond * seconds + burst + racing;
        BrokerProcess.Spec spec = broker(work.resolve("data"), "schedule.max=" + most);
        url = spec.url();
        broker = startBroker(spec);
        schedule();
        broker.kill();
        broker = startBroker(spec);
        goals.judge(this, Goals.readyAfterKill(broker));
        cancelSome();

        if (seconds > 0) {
            LongUnaryOperator evenly = i -> i * 1000 / perSecond;
            stream("warm-up", perSecond * Math.min(seconds, WARM_UP_SECONDS), evenly);
            stream("stream", perSecond * seconds, evenly);
        }
        if (burst > 0) stream(BURST, burst, i -> 0);
        judgeMemory("after the restart");
        if (racing > 0) race(spec);
        checkAndStop(broker);
        if (clockJumps) jumpClock(fakeTime, clockFile);
    }

    // ---- what waits

    /** In turn with plain messages, since a broker that has just started, and a busy machine, are not equally fast for long. */
    private void schedule() throws JMSException, IOException {
        double[] plain = new double[ROUNDS];
        double[] scheduled = new double[ROUNDS];
        try (Pings pings = new Pings(port)) {
            for (int round = 0; round < ROUNDS; round++) {
                int first = round * (waiting / ROUNDS);
                plain[round] = rate(Math.min(MOST_PLAIN, waiting / ROUNDS), "plain", i -> 0);
                scheduled[round] = rate(waiting / ROUNDS, NEXT_YEAR, i -> YEAR_MILLIS + (first + i) % 1_000_000);
            }
            tellWaits("while they were sent", pings);
        }
        Arrays.sort(plain);
        Arrays.sort(scheduled);
        double ratio = scheduled[ROUNDS / 2] / plain[ROUNDS / 2];
        goal(
                ratio >= 0.9,
                "%,.0f plain sends/s, %,.0f scheduled/s: %.2f (at least 0.9)",
                plain[ROUNDS / 2],
                scheduled[ROUNDS / 2],
                ratio);
        judgeMemory("while they were sent");
    }

    /** A ping needs no message and no log: it tells how long the broker's loop was busy with something else. */
    private void tellWaits(String when, Pings pings) {
        goals.judge(this, Goals.shortPauses(when, pings.takeRoundTrips()));
        if (!pings.trouble().isEmpty()) failed("%s", pings.trouble());
    }

    private void judgeMemory(String when) throws IOException {
        double gibibytes = broker.peakResidentBytes() / (double) (1 << 30);
        goals.enforce(
                this,
                Goals.Goal.of(
                        gibibytes <= 1.2, "%s the broker had up to %.2f GiB resident (at most 1.2)", when, gibibytes));
    }

    private void goal(boolean isMet, String format, Object... values) {
        goals.judge(this, Goals.Goal.of(isMet, format, values));
    }

    /** Half of them at once after the start, when nothing is compiled yet, and then the others. */
    private void cancelSome() throws JMSException, IOException {
        Collections.shuffle(toCancel, random);
        int half = toCancel.size() / 2;
        if (half == 0) return;
        try (Connection connection = connect();
                Pings pings = new Pings(port)) {
            Schedule schedule = LarchExtensions.of(connection).schedule();
            cancel(schedule, toCancel.subList(0, half), "right after the start");
            cancel(schedule, toCancel.subList(half, toCancel.size()), "later");
            tellWaits("meanwhile", pings);
            cancel(schedule, toCancel.subList(0, Math.min(half, ASKED_AGAIN)), "asked again");
        }
    }

    private void cancel(Schedule schedule, List<String> ids, String when) {
        long start = System.nanoTime();
        Map<String, Answer> answers = schedule.cancel(ids);
        double perSecond = ids.size() / ((System.nanoTime() - start) / 1e9);
        long cancelled =
                answers.values().stream().filter(Answer.CANCELLED::equals).count();
        goal(perSecond >= 20_000, "%s: %,.0f cancels/s (at least 20,000)", when, perSecond);
        if (cancelled < ids.size()) failed("%s: %,d of %,d were cancelled", when, cancelled, ids.size());
    }

    private void race(BrokerProcess.Spec spec) throws InterruptedException {
        CancelRace race = new CancelRace(
                Jndi.connectionFactory(
                        jndiFactory, "failover:(" + url + ")?maxReconnectDelay=100", "ConnectionFactory"),
                racing,
                random.nextLong());
        CancelRace.Result result = race.run(kills, () -> {
            broker.kill();
            broker = startBroker(spec);
        });
        say(
                "a race over %d kills: %,d were cancelled, %,d delivered; %d both or neither",
                kills, result.cancelled(), result.delivered(), result.wrong().size());
        for (String wrong :
                result.wrong().subList(0, Math.min(10, result.wrong().size()))) failed("%s", wrong);
    }

    // ---- sending

    private Connection connect() throws JMSException {
        return Jndi.connectionFactory(jndiFactory, url, "ConnectionFactory").createConnection();
    }

    /** Messages that were sent per second, in transactions of {@value #UNIT}. */
    private double rate(int messages, String queue, LongUnaryOperator delayMillis) throws JMSException {
        long start = System.nanoTime();
        send(messages, queue, delayMillis);
        return messages / ((System.nanoTime() - start) / 1e9);
    }

    private void send(int messages, String queue, LongUnaryOperator delayMillis) throws JMSException {
        byte[] body = new byte[BODY_BYTES];
        random.nextBytes(body);
        int keepEvery = Math.max(1, waiting / Math.max(1, cancels));
        try (Connection connection = connect();
                Session session = connection.createSession(true, Session.SESSION_TRANSACTED)) {
            MessageProducer producer = session.createProducer(session.createQueue(queue));
            for (int i = 0; i < messages; i++) {
                BytesMessage message = session.createBytesMessage();
                message.writeBytes(body);
                message.setIntProperty("number", i);
                producer.setDeliveryDelay(Math.max(0, delayMillis.applyAsLong(i)));
                producer.send(message);
                if (cancels > 0 && queue.equals(NEXT_YEAR) && i % keepEvery == 0)
                    toCancel.add(message.getJMSMessageID());
                if (i % UNIT == UNIT - 1) session.commit();
            }
            session.commit();
        }
    }

    /** Sends messages ahead of their time, and receives them. @param dueMillis after the first one */
    private void stream(String name, int messages, LongUnaryOperator dueMillis) throws Exception {
        Figures figures = figures(broker.spec());
        Map<String, Figures.Shown> before = figures.beforeDrain(List.of("queue:" + name));
        long firstDue = System.currentTimeMillis() + LEAD_MILLIS;
        send(messages, name, i -> firstDue + dueMillis.applyAsLong(i) - System.currentTimeMillis());
        if (System.currentTimeMillis() > firstDue) {
            throw new RigException(
                    "sending %,d messages took more than %,d ms; use fewer".formatted(messages, LEAD_MILLIS));
        }
        var received = new Received(messages, System::currentTimeMillis);
        try (Connection connection = connect();
                Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE)) {
            session.createConsumer(session.createQueue(name)).setMessageListener(received::add);
            connection.start();
            if (name.equals(BURST)) sendBeside(firstDue);
            long limit = LEAD_MILLIS + dueMillis.applyAsLong(messages - 1) + READY_LIMIT.toMillis();
            if (!received.all.await(limit, TimeUnit.MILLISECONDS)) {
                throw new RigException("%,d of %,d messages of the %s came".formatted(received.count, messages, name));
            }
        }
        received.report(name);
        figures.afterDrain(before, Map.of("queue:" + name, (long) received.count));
    }

    /** Receives a stream from a broker of its own, whose clock first falls behind and then runs ahead. */
    private void jumpClock(Map<String, String> fakeTime, Path clockFile) throws Exception {
        broker = startBroker(broker(work.resolve("jumping"), fakeTime));
        String name = "clock-jumps";
        long jumpMillis = JUMP_SECONDS * 1000L;
        int messages = perSecond * 4 * JUMP_SECONDS;
        long firstDue = System.currentTimeMillis() + LEAD_MILLIS;
        send(messages, name, i -> firstDue + i * 1000 / perSecond - System.currentTimeMillis());
        AtomicLong aheadMillis = new AtomicLong(); // an upper bound, since a jump reaches the broker late
        var received = new Received(messages, () -> System.currentTimeMillis() + aheadMillis.get());
        try (Connection connection = connect()) {
            Session session = connection.createSession();
            session.createConsumer(session.createQueue(name)).setMessageListener(received::add);
            connection.start();
            TimeUnit.MILLISECONDS.sleep(firstDue + 1_000 - System.currentTimeMillis());
            WallClock.set(clockFile, -JUMP_SECONDS);
            Thread.sleep(JUMP_NOTICED_MILLIS);
            aheadMillis.set(-jumpMillis);
            Thread.sleep(jumpMillis);
            aheadMillis.set(jumpMillis);
            WallClock.set(clockFile, JUMP_SECONDS);
            long lastDue = firstDue + 3 * jumpMillis; // by the rig's clock
            if (!received.all.await(
                    lastDue + JUMP_NOTICED_MILLIS - System.currentTimeMillis(), TimeUnit.MILLISECONDS)) {
                throw new RigException("%,d of %,d messages came by the clock that was set forward"
                        .formatted(received.count, messages));
            }
        }
        received.report(name);
        checkAndStop(broker);
    }

    /** Compares the blocking sends of another client before and during a burst. */
    private void sendBeside(long dueMillis) throws JMSException {
        try (Connection sending = connect();
                Connection receiving = connect()) {
            Session session = sending.createSession();
            MessageProducer producer = session.createProducer(session.createQueue("beside"));
            receiving.createSession().createConsumer(producer.getDestination()).setMessageListener(message -> {});
            receiving.start();
            Message message = session.createTextMessage("x".repeat(1024));
            sendUntil(dueMillis - BURST_MILLIS, producer, message);
            long before = sendUntil(dueMillis, producer, message);
            long during = sendUntil(dueMillis + BURST_MILLIS, producer, message);
            goal(
                    during <= 2 * before,
                    "blocking sends of another client: p99 %,d µs before the burst, %,d µs in its 3 s (at most twice)",
                    before,
                    during);
        }
    }

    /** Returns the 99th percentile of the sends, in µs. */
    private static long sendUntil(long endMillis, MessageProducer producer, Message message) throws JMSException {
        Histogram micros = new Histogram(3);
        while (System.currentTimeMillis() < endMillis) {
            long began = System.nanoTime();
            producer.send(message);
            micros.recordValue((System.nanoTime() - began) / 1000);
        }
        return micros.getValueAtPercentile(99);
    }

    /** What one consumer has seen, by the clock that the broker has, too. */
    private final class Received {
        private final LongSupplier clockMillis;
        private final long[] lateMillis;
        private final CountDownLatch all = new CountDownLatch(1);
        private volatile int count;
        private long lastDue;
        private int lastNumber;
        private int early;
        private int disordered;

        Received(int messages, LongSupplier clockMillis) {
            this.clockMillis = clockMillis;
            lateMillis = new long[messages];
        }

        void add(Message message) {
            try {
                long due = message.getJMSDeliveryTime();
                int number = message.getIntProperty("number");
                long late = clockMillis.getAsLong() - due;
                if (late < 0) early++;
                if (due < lastDue || due == lastDue && number < lastNumber) disordered++;
                lastDue = due;
                lastNumber = number;
                lateMillis[count] = late;
            } catch (JMSException e) {
                throw new IllegalStateException("a received message cannot be read", e);
            }
            int so = count + 1;
            count = so;
            if (so == lateMillis.length) all.countDown();
        }

        private long[] latestOfEachTenth() {
            long[] latest = new long[10];
            for (int i = 0; i < count; i++) {
                int tenth = (int) (10L * i / count);
                latest[tenth] = Math.max(latest[tenth], lateMillis[i]);
            }
            return latest;
        }

        void report(String name) {
            say("%s: the latest message of each tenth, ms: %s", name, Arrays.toString(latestOfEachTenth()));
            Arrays.sort(lateMillis);
            long p99 = lateMillis[lateMillis.length * 99 / 100];
            say(
                    "%s: %,d messages, late by %d ms (half), %d ms (99 %%), %d ms (all); %d early, %d out of order",
                    name, count, lateMillis[count / 2], p99, lateMillis[count - 1], early, disordered);
            if (early > 0) failed("%s: %d messages came early", name, early);
            if (disordered > 0) failed("%s: %d messages came out of order", name, disordered);
            if (name.equals("stream")) {
                goal(
                        lateMillis[count / 2] <= 5,
                        "half of the stream was %d ms late (at most 5)",
                        lateMillis[count / 2]);
                goal(p99 <= latestMillis, "99 %% of the stream were %d ms late (at most %d)", p99, latestMillis);
            } else if (name.equals(BURST)) {
                long last = lateMillis[count - 1];
                goal(last <= BURST_MILLIS, "the burst took %,d ms (at most %,d)", last, BURST_MILLIS);
            }
        }
    }
}
