package org.larchmq.bench.rig;

import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSRuntimeException;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.larchmq.jms.extension.LarchExtensions;
import org.larchmq.jms.extension.LarchMessages;
import org.larchmq.jms.extension.Schedule;
import org.larchmq.jms.extension.Schedule.Answer;

/**
 * Messages that are cancelled about when they are due, while the broker is killed: each one must be delivered or cancelled, never
 * both and never neither.
 */
final class CancelRace {
    private static final String QUEUE = "race";
    private static final int CANCELLERS = 8;
    private static final int UNIT = 200;
    private static final int LONGEST_DELAY_MILLIS = 300;
    private static final int RECEIVE_MILLIS = 200;
    private static final int LIMIT_SECONDS = 60;

    private final ConnectionFactory factory;
    private final int messages;
    private final Random random;
    private final Set<String> delivered = ConcurrentHashMap.newKeySet();
    /** What the broker has said of each message. */
    private final Map<String, Answer> answers = new ConcurrentHashMap<>();

    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean isDone;
    private volatile RuntimeException failure;

    /** Kills the broker and starts it again. */
    interface Kill {
        void run() throws InterruptedException;
    }

    /** @param wrong messages that were delivered although they were cancelled, or neither */
    record Result(long cancelled, long delivered, List<String> wrong) {}

    /** @param factory whose connections come back by themselves */
    CancelRace(ConnectionFactory factory, int messages, long seed) {
        this.factory = factory;
        this.messages = messages;
        this.random = new Random(seed);
    }

    Result run(int kills, Kill kill) throws InterruptedException {
        start(this::receive);
        List<Thread> cancellers = new ArrayList<>();
        for (int i = 0; i < CANCELLERS; i++) cancellers.add(start(this::sendAndCancel));
        for (int next = 1; next <= kills; next++) {
            while (failure == null && answers.size() < (long) messages * next / (kills + 1)) Thread.sleep(1);
            kill.run();
        }
        for (Thread canceller : cancellers) canceller.join();
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(LIMIT_SECONDS);
        while (delivered.size() < count(Answer.DUE) && System.nanoTime() < until) Thread.sleep(10);
        Thread.sleep(LONGEST_DELAY_MILLIS + RECEIVE_MILLIS); // what comes now should not
        isDone = true;
        for (Thread thread : threads) thread.join();
        if (failure != null) throw failure;
        if (messages > 0 && (count(Answer.CANCELLED) == 0 || count(Answer.DUE) == 0)) {
            throw new RigException("there was no race: " + count(Answer.CANCELLED) + " of " + answers.size()
                    + " messages were cancelled");
        }
        return new Result(count(Answer.CANCELLED), delivered.size(), wrong());
    }

    private Thread start(Runnable work) {
        Thread thread = new Thread(
                () -> {
                    try {
                        work.run();
                    } catch (RuntimeException e) {
                        failure = e;
                    }
                },
                "race");
        thread.setDaemon(true);
        thread.start();
        threads.add(thread);
        return thread;
    }

    private void receive() {
        try (JMSContext context = factory.createContext()) {
            JMSConsumer consumer = context.createConsumer(context.createQueue(QUEUE));
            while (!isDone) {
                Message message = consumer.receive(RECEIVE_MILLIS);
                if (message != null) delivered.add(message.getJMSMessageID());
            }
        } catch (JMSException e) {
            throw new IllegalStateException("a received message cannot be read", e);
        }
    }

    /** Cancels each unit in pieces, until all of it is due. */
    private void sendAndCancel() {
        try (JMSContext context = factory.createContext()) {
            Schedule schedule = LarchExtensions.of(context).schedule();
            while (answers.size() < messages) {
                List<String> ids = send(context);
                while (!ids.isEmpty()) {
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(random.nextInt(LONGEST_DELAY_MILLIS / 10)));
                    List<String> some = ids.subList(0, Math.min(ids.size(), 1 + random.nextInt(UNIT / 5)));
                    answers.putAll(schedule.cancel(some));
                    some.clear();
                }
            }
        }
    }

    private List<String> send(JMSContext context) {
        Queue queue = context.createQueue(QUEUE);
        List<Message> unit = new ArrayList<>();
        Instant now = Instant.now();
        for (int i = 0; i < UNIT; i++) {
            Instant due = now.plusMillis(random.nextInt(LONGEST_DELAY_MILLIS));
            unit.add(LarchMessages.deliverAt(context.createTextMessage("x"), due));
        }
        LarchExtensions.of(context).send(queue, unit);
        List<String> ids = new ArrayList<>();
        for (Message message : unit) ids.add(idOf(message));
        return ids;
    }

    private static String idOf(Message message) {
        try {
            return message.getJMSMessageID();
        } catch (JMSException e) {
            throw new JMSRuntimeException("a message that was sent has no id", e.getErrorCode(), e);
        }
    }

    private long count(Answer answer) {
        return answers.values().stream().filter(each -> each == answer).count();
    }

    private List<String> wrong() {
        List<String> wrong = new ArrayList<>();
        answers.forEach((id, answer) -> {
            boolean isRight = answer == (delivered.contains(id) ? Answer.DUE : Answer.CANCELLED);
            if (!isRight) wrong.add(id + " is " + answer + ", and delivered=" + delivered.contains(id));
        });
        return wrong;
    }
}
