package org.larchmq.jms.internal.half;

import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import org.larchmq.jms.destination.LarchDestination;
import org.larchmq.jms.internal.error.ApplicationFailures;
import org.larchmq.jms.internal.message.Delivery;
import org.larchmq.jms.internal.message.MessageDecoder;
import org.larchmq.jms.internal.message.ObjectTrust;
import org.larchmq.jms.internal.net.Threads;
import org.larchmq.jms.internal.net.Transport;
import org.larchmq.message.ByteReader;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.MessageLayout;
import org.larchmq.wire.HalfFrames;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the broker's questions about half messages: a connection's listeners, one for each group. They are called one after
 * the other, in a thread that lives only as long as there are questions. Safe from any thread.
 */
public final class HalfListeners {
    private static final Logger LOG = LoggerFactory.getLogger(HalfListeners.class);
    /** More than the broker asks at a time. */
    private static final int MOST_WAITING = 1000;

    private final ApplicationFailures failures = new ApplicationFailures(LOG);
    private final Halves halves;
    private final ObjectTrust trust;
    private final Map<String, Listener> listeners = new ConcurrentHashMap<>();
    private final Set<HalfFrames.Half> running = ConcurrentHashMap.newKeySet();
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    private final ReentrantLock lock = new ReentrantLock();
    private boolean hasThread;

    public HalfListeners(Halves halves, ObjectTrust trust) {
        this.halves = halves;
        this.trust = trust;
    }

    /** What the application knows of a half. */
    public interface Listener {
        Knowledge check(Question question) throws Exception;
    }

    /** A half that the broker asks about. @param askedBy the connection that was asked */
    public record Question(
            HalfListeners askedBy, HalfFrames.Half half, long preparedAtMillis, int checks, List<Message> messages) {}

    /** Makes requests. */
    public Halves halves() {
        return halves;
    }

    /** Logs what listeners throw. */
    public ApplicationFailures applicationFailures() {
        return failures;
    }

    /** Answers for a group from now on, in place of an earlier listener. */
    public void listen(String group, Listener listener) throws JMSException {
        if (listeners.put(group, listener) != null) return;
        try {
            halves.listen(group, true);
        } catch (JMSException | RuntimeException e) {
            listeners.remove(group); // the next call asks again, and a reconnect does not ask for what was refused
            throw e;
        }
    }

    /** Answers for nobody any more: the connection gets another user. */
    public void forgetAll() throws JMSException {
        for (String group : List.copyOf(listeners.keySet())) {
            listeners.remove(group);
            halves.listen(group, false);
        }
    }

    /** Continues over another transport. */
    public void restore(Transport to) throws JMSException {
        for (String group : listeners.keySet()) halves.listenAgain(to, group);
    }

    /** A local transaction runs, and the broker is told so when it asks. */
    public void begins(HalfFrames.Half half) {
        running.add(half);
    }

    public void ended(HalfFrames.Half half) {
        running.remove(half);
    }

    // ---- questions

    /** Takes a question. Called by the thread that reads, and does not block. @param body a copy */
    public void asked(ByteBuffer body) {
        lock.lock();
        try {
            if (waiting.size() >= MOST_WAITING) return; // it is asked again
            ByteReader in = new ByteReader(body);
            String group = in.getShortString();
            HalfFrames.Half half = HalfFrames.Half.decode(in);
            Listener listener = listeners.get(group);
            if (listener == null) return;
            waiting.add(() -> answer(group, half, listener, in));
            if (hasThread) return;
            ClassLoader loader = listener.getClass().getClassLoader(); // not that of the thread that reads
            Threads.forApplication(this::run, "larchmq-checks", loader)
                    .start(); // may fail; the next question tries again
            hasThread = true;
        } finally {
            lock.unlock();
        }
    }

    private void run() {
        for (Runnable next = next(); next != null; next = next()) next.run();
    }

    private Runnable next() {
        lock.lock();
        try {
            Runnable next = waiting.poll();
            hasThread = next != null;
            return next;
        } finally {
            lock.unlock();
        }
    }

    private void answer(String group, HalfFrames.Half half, Listener listener, ByteReader in) {
        Knowledge answer = ask(group, half, listener, in);
        Thread.interrupted(); // it was meant for this question, and would fail the next ones
        try {
            halves.decide(group, half, answer, true);
        } catch (JMSException | RuntimeException e) {
            LOG.debug("The broker did not take the answer, and will ask again", e);
        }
    }

    private Knowledge ask(String group, HalfFrames.Half half, Listener listener, ByteReader in) {
        try {
            long preparedAtMillis = in.getLong();
            int checks = in.getUnsignedShort();
            boolean isUrgent = (in.getByte() & HalfFrames.URGENT) != 0;
            if (running.contains(half) && !isUrgent) return Knowledge.RUNNING;
            return listener.check(new Question(this, half, preparedAtMillis, checks, messages(in)));
        } catch (Throwable e) { // anything that an application throws
            failures.warn(
                    "LMQ623 The listener of group '" + group + "' does not know what became of a half message", e);
            return Knowledge.UNKNOWN;
        }
    }

    private List<Message> messages(ByteReader in) {
        MessageDecoder decoder = new MessageDecoder(trust, () -> {});
        List<Message> messages = new ArrayList<>();
        for (int left = in.getCount(HalfFrames.PER_MESSAGE_BYTES); left > 0; left--) {
            DestinationKind kind = DestinationKind.of(in.getUnsignedByte());
            LarchDestination destination = LarchDestination.of(kind, in.getShortString());
            int size = in.getSize();
            int at = in.position();
            in.skip(size);
            MessageLayout.check(in.buffer(), at, size);
            Delivery first = Delivery.of(false, 1, null, null);
            messages.add(decoder.decode(destination, in.buffer(), at, size, Integer.MAX_VALUE, first));
        }
        in.end();
        return messages;
    }
}
