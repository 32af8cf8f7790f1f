package org.larchmq.bench.rig;

import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import org.larchmq.bench.rig.RecordedSession.Sending;
import org.larchmq.checker.AckMode;
import org.larchmq.checker.Mid;
import org.larchmq.jms.extension.Tags;

/**
 * Messages with keys, delays and tags, each kind over a queue of its own. Some messages with a key are never taken and become
 * dead letters; some of those with a delay are cancelled, before they are due or after it.
 */
final class ExtensionLoad {
    static final int MAX_DELIVERIES = 4;
    /** Of the broker, so that much happens in a short life. */
    static final List<String> SETTINGS = List.of(
            "redelivery.maxDeliveries=" + MAX_DELIVERIES,
            "transactional.checkAfter=300ms",
            "transactional.executeTimeout=3s");

    /** Its messages wait before they are tried again: the order within a key is kept all the same. */
    static final String WITH_DELAYS = "queue://keyed";

    private static final String KEYED = "queue:keyed", DELAYED = "queue:delayed", TAGGED = "queue:tagged";
    private static final String CANCEL = "cancel";
    private static final int KEYS = 30, TAGS = 5, PER_SECOND = 50;
    private static final int LONGEST_DELAY_MILLIS = 3_000;
    private static final int RECEIVE_MILLIS = 100, UNIT = 5;
    /** One of so many messages fails whenever it is delivered. */
    private static final int FAILING = 40;

    private final Client client;
    private final int sizeBytes;
    private final Random seeds;
    /** The kinds of work that have not succeeded once. */
    private final Set<String> missing = ConcurrentHashMap.newKeySet();

    ExtensionLoad(Client client, int sizeBytes, long seed) {
        this.client = client;
        this.sizeBytes = sizeBytes;
        this.seeds = new Random(seed);
    }

    void joins(MixedLoad load) {
        List<Worker> producers = List.of(
                new Producer("p-keyed1", this::sendKeyed),
                new Producer("p-keyed2", this::sendKeyed),
                new Producer("p-delayed", new Delays()),
                new Producer("p-tagged", this::sendTagged));
        List<Worker> consumers = new ArrayList<>();
        for (int i = 1; i <= 3; i++) consumers.add(new Consumer("c-keyed" + i, KEYED, null));
        consumers.add(new Consumer("c-delayed", DELAYED, null));
        consumers.add(new Consumer("c-half", HalfLoad.QUEUE, null));
        consumers.add(new Consumer("c-tagged1", TAGGED, Tags.anyOf("t0", "t1")));
        consumers.add(new Consumer("c-tagged2", TAGGED, Tags.anyOf("t1", "t2")));
        missing.addAll(List.of(KEYED, DELAYED, TAGGED, CANCEL));
        load.add(producers, consumers, List.of(KEYED, DELAYED, TAGGED, HalfLoad.QUEUE));
    }

    /** Workers take every exception for a kill, and a history of nothing but refusals violates no invariant. */
    void checkAllWorked() {
        if (!missing.isEmpty()) throw new RigException("these parts of the load have never succeeded: " + missing);
    }

    private interface Step {
        void run(RecordedSession session, Random random) throws JMSException;
    }

    private void sendKeyed(RecordedSession session, Random random) throws JMSException {
        session.send(KEYED, Sending.ordinary(sizeBytes).in("k" + random.nextInt(KEYS)));
    }

    private void sendTagged(RecordedSession session, Random random) throws JMSException {
        session.send(TAGGED, Sending.ordinary(sizeBytes).tagged("t" + random.nextInt(TAGS)));
    }

    /** Remembers what it has sent, over the end of a session too, and cancels some of it. */
    private final class Delays implements Step {
        private static final int REMEMBERED = 100;

        private record Sent(Mid mid, String messageId) {}

        private final List<Sent> sent = new ArrayList<>();

        @Override
        public void run(RecordedSession session, Random random) throws JMSException {
            long delayMillis = 1 + random.nextInt(LONGEST_DELAY_MILLIS);
            Mid mid = session.send(DELAYED, Sending.ordinary(sizeBytes).after(delayMillis));
            sent.add(new Sent(mid, session.lastMessageId()));
            if (sent.size() > REMEMBERED) sent.remove(0);
            if (random.nextInt(3) > 0) return;
            Sent cancelled = sent.get(random.nextInt(sent.size()));
            session.cancel(cancelled.mid, cancelled.messageId);
            missing.remove(CANCEL);
        }
    }

    private final class Producer extends Worker {
        private final Random random = new Random(seeds.nextLong());
        private final Step step;

        Producer(String proc, Step step) {
            super(ExtensionLoad.this.client, proc);
            this.step = step;
        }

        @Override
        RecordedSession connect() throws JMSException {
            return client.open(proc, AckMode.AUTO, this::connectionBroken);
        }

        @Override
        void step(RecordedSession session) throws JMSException {
            step.run(session, random);
            LockSupport.parkNanos(1_000_000_000L / PER_SECOND);
        }
    }

    private final class Consumer extends Worker {
        private final String queue;
        private final String selector;

        /** @param selector null for none */
        Consumer(String proc, String queue, String selector) {
            super(ExtensionLoad.this.client, proc);
            this.queue = queue;
            this.selector = selector;
        }

        @Override
        RecordedSession connect() throws JMSException {
            RecordedSession session = client.open(proc, AckMode.TRANSACTED, this::connectionBroken);
            if (selector == null) session.subscribe(queue);
            else session.subscribe(queue, selector);
            return session;
        }

        @Override
        void step(RecordedSession session) throws JMSException {
            boolean hasFailed = false;
            int received = 0;
            for (; received < UNIT && !hasFailed; received++) {
                Message message = session.receive(queue, RECEIVE_MILLIS);
                if (message == null) break;
                missing.remove(queue);
                hasFailed = message.getJMSCorrelationID().hashCode() % FAILING == 0;
            }
            if (hasFailed) session.rollback();
            else if (received > 0) session.commit();
        }
    }
}
