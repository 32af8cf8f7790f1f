package org.larchmq.bench.rig;

import jakarta.jms.BytesMessage;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSRuntimeException;
import jakarta.jms.Message;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.larchmq.bench.support.Jndi;
import org.larchmq.checker.HistoryRecord;
import org.larchmq.checker.HistoryWriter;
import org.larchmq.checker.Mid;
import org.larchmq.checker.Op;
import org.larchmq.checker.Phase;
import org.larchmq.jms.extension.Decision;
import org.larchmq.jms.extension.HalfMessage;
import org.larchmq.jms.extension.LarchExtensions;
import org.larchmq.jms.extension.LocalTransactionListener;
import org.larchmq.jms.extension.Outcome;
import org.larchmq.jms.extension.Outgoing;
import org.larchmq.jms.extension.TransactionalProducer;

/**
 * Half messages, whose local transactions commit, roll back, throw, or are left alone by their sender. What the broker says about
 * each is written down (J15). Its connections restore themselves, so that an outcome is asked for until it is told.
 */
final class HalfLoad {
    static final String QUEUE = "queue:half";
    private static final String GROUP = "kill-loop";
    private static final int PER_SECOND = 30, MOST_MESSAGES = 3, SIZE_BYTES = 300;
    private static final long END_SECONDS = 60;

    private final ConnectionFactory factory;
    private final HistoryWriter history;
    private final Random random;
    private final Set<String> undecided = ConcurrentHashMap.newKeySet();
    private final Thread sender = new Thread(this::run, "p-half");
    private final LocalTransactionListener business = new Business();
    private final SenderFailures failures;
    private JMSContext stays;
    private volatile RuntimeException failure;
    private volatile boolean hasCommitted;
    private volatile boolean isStopping;
    private int halves;

    HalfLoad(String jndiFactory, String url, HistoryWriter history, long seed, int kills) {
        this.failures = new SenderFailures(kills);
        this.factory = Jndi.connectionFactory(
                jndiFactory, "failover:(" + url + ")?maxReconnectDelay=100", "ConnectionFactory");
        this.history = history;
        this.random = new Random(seed);
    }

    void start() {
        stays = factory.createContext();
        LarchExtensions.of(stays).transactional(GROUP, business);
        sender.setDaemon(true);
        sender.start();
    }

    /** Returns when nothing is sent any more and everything is decided. */
    void finish() throws InterruptedException {
        isStopping = true;
        sender.join(TimeUnit.SECONDS.toMillis(END_SECONDS));
        if (failure != null) throw new RigException("p-half failed: " + failure, failure);
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(END_SECONDS);
        while (!undecided.isEmpty() && System.nanoTime() < until) Thread.sleep(50);
        if (sender.isAlive() || !undecided.isEmpty()) {
            throw new RigException("after " + END_SECONDS + " s half messages are not decided: " + undecided);
        }
        stays.close();
        if (!hasCommitted) throw new RigException("no half message was committed, so J15 has nothing to judge");
    }

    // ---- what is written down

    private void write(Op op, Phase phase, String tx) {
        history.write(HistoryRecord.of(op, phase).tx(tx).build());
    }

    private void told(String tx, Outcome outcome) {
        switch (outcome.state()) {
            case UNDECIDED -> {}
            case UNKNOWN -> write(Op.HALF_DECIDED, Phase.INFO, tx);
            case ROLLED_BACK -> write(Op.HALF_DECIDED, Phase.FAIL, tx);
            case COMMITTED, DEAD_LETTERED -> write(Op.HALF_DECIDED, Phase.OK, tx);
        }
        if (outcome.isCommitted()) hasCommitted = true;
        if (outcome.state() != Outcome.State.UNDECIDED) undecided.remove(tx);
    }

    private void stored(String tx) {
        undecided.add(tx);
        write(Op.HALF, Phase.OK, tx);
    }

    // ---- sending

    private void run() {
        try {
            send();
        } catch (RuntimeException e) {
            failure = e; // the top of a thread: the rig ends with it
        }
    }

    private void send() {
        while (!isStopping) {
            try (JMSContext context = factory.createContext()) {
                TransactionalProducer producer = LarchExtensions.of(context).transactional(GROUP, business);
                boolean lives = true;
                while (!isStopping && lives) {
                    lives = send(context, producer);
                    LockSupport.parkNanos(1_000_000_000L / PER_SECOND);
                }
            } catch (JMSException | JMSRuntimeException e) {
                failures.add(e); // whether it is stored is not known: if it is, the broker asks
            }
        }
    }

    /** Returns false when the sender is to go away before its local transaction. */
    private boolean send(JMSContext context, TransactionalProducer producer) throws JMSException {
        String tx = "half" + ++halves; // also the session of its messages: halves have no order among them
        List<Outgoing> messages = new java.util.ArrayList<>();
        for (int left = 1 + random.nextInt(MOST_MESSAGES); left > 0; left--) {
            Mid mid = new Mid("p-half", tx, QUEUE, messages.size());
            messages.add(new Outgoing(context.createQueue("half"), message(context, tx, mid)));
        }
        if (random.nextInt(20) == 0) {
            producer.prepare(messages);
            stored(tx);
            return false;
        }
        told(tx, producer.send(messages, random.nextInt(100)));
        return true;
    }

    private Message message(JMSContext context, String tx, Mid mid) throws JMSException {
        byte[] body = Body.of(mid, SIZE_BYTES);
        for (Phase phase : List.of(Phase.INVOKE, Phase.OK)) {
            history.write(HistoryRecord.of(Op.SEND, phase)
                    .proc(mid.producer())
                    .session(mid.session())
                    .mid(mid)
                    .tx(tx)
                    .bodyCrc(phase == Phase.INVOKE ? Body.crc(body) : -1)
                    .build());
        }
        BytesMessage message = context.createBytesMessage();
        message.writeBytes(body);
        message.setJMSCorrelationID(mid.toString());
        return message;
    }

    /** What a database would say: the same to everybody. */
    private static boolean isCommitted(String tx) {
        return tx.hashCode() % 4 != 0;
    }

    private final class Business implements LocalTransactionListener {
        @Override
        public Decision execute(HalfMessage half, Object dice) throws JMSException {
            String tx = txOf(half);
            stored(tx);
            if ((Integer) dice < 5) throw new IllegalStateException("thrown by the rig");
            if ((Integer) dice < 10) return Decision.UNKNOWN;
            if (!isCommitted(tx)) return Decision.ROLLBACK;
            write(Op.COMMIT, Phase.INVOKE, tx);
            return Decision.COMMIT;
        }

        /** Decides here, to be told how it was decided. */
        @Override
        public Decision check(HalfMessage half) throws JMSException {
            String tx = txOf(half);
            if (isCommitted(tx)) write(Op.COMMIT, Phase.INVOKE, tx);
            told(tx, isCommitted(tx) ? half.commit() : half.rollback());
            return isCommitted(tx) ? Decision.COMMIT : Decision.ROLLBACK;
        }

        private static String txOf(HalfMessage half) throws JMSException {
            return half.messages().get(0).getJMSCorrelationID().split("/")[1];
        }
    }
}
