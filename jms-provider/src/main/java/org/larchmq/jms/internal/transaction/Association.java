package org.larchmq.jms.internal.transaction;

import jakarta.jms.JMSException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import org.larchmq.jms.internal.error.JmsErrors;
import org.larchmq.jms.internal.net.Transport;
import org.larchmq.jms.internal.net.Transport.PendingRequest;
import org.larchmq.jms.internal.time.Clock;
import org.larchmq.message.BranchId;
import org.larchmq.message.ByteWriter;
import org.larchmq.wire.Frames;
import org.larchmq.wire.XaFrames;

/**
 * A session's association with a branch, from {@code start} to {@code end} (terms of the XA specification). The broker is
 * told as late as possible, and nobody waits for its answer before it matters: the start travels with the end, and the end
 * with the request that prepares or commits the branch. So a transaction of one resource costs one exchange. Safe from any
 * thread.
 *
 * <pre>
 * | state    | the broker             | next                                                              |
 * | new      | knows nothing          | begun, when it must know the branch or gets messages for it       |
 * | begun    | was told of the start  | ended                                                             |
 * | ended    | was told of the end    | begun, when the work was only suspended                           |
 * </pre>
 */
final class Association {
    private final Terms terms;
    private final Transport on;
    private final Clock clock;
    private final int answerMillis;
    private final long deadlineNanos;
    private final ReentrantLock lock = new ReentrantLock();
    private PendingRequest start;
    private PendingRequest end;
    private JMSException lost;
    private boolean isRefused;

    /**
     * What a session says when it starts to work for a branch.
     *
     * @param joins         whether another session has begun the branch
     * @param stagingId     the number under which its messages are staged
     * @param timeoutMillis the time that the branch has until it is prepared; 0 for no limit
     */
    record Terms(BranchId branch, boolean joins, long stagingId, int timeoutMillis) {}

    /** @param answerMillis how long to wait for an answer */
    Association(Terms terms, Transport on, Clock clock, int answerMillis) {
        this.terms = terms;
        this.on = on;
        this.clock = clock;
        this.answerMillis = answerMillis;
        deadlineNanos = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(terms.timeoutMillis);
    }

    BranchId branch() {
        return terms.branch;
    }

    Associations.Place place() {
        return new Associations.Place(on.welcome().storeId(), terms.branch);
    }

    boolean joins() {
        return terms.joins;
    }

    long stagingId() {
        return terms.stagingId;
    }

    /** Whether the branch's time is over, and the broker cannot know. */
    boolean isOverdueHere() {
        lock.lock();
        try {
            return start == null && terms.timeoutMillis > 0 && leftMillis() <= 0;
        } finally {
            lock.unlock();
        }
    }

    private long leftMillis() {
        return TimeUnit.NANOSECONDS.toMillis(deadlineNanos - clock.nanoTime());
    }

    /** Tells the broker of the start, unless it was told. The request leaves with the next one. */
    void tellStart() throws JMSException {
        lock.lock();
        try {
            if (start != null) return;
            int timeoutMillis = terms.timeoutMillis == 0 ? 0 : (int) Math.max(1, leftMillis());
            int flags = terms.joins ? XaFrames.JOIN : 0;
            start = on.ask(
                    (id, out) -> XaFrames.encodeStart(id, terms.branch, flags, terms.stagingId, timeoutMillis, out));
        } finally {
            lock.unlock();
        }
    }

    /** Tells the broker of the end. The request leaves with the next one. */
    void tellEnd(BiConsumer<Integer, ByteWriter> frames) throws JMSException {
        lock.lock();
        try {
            tellStart();
            end = on.ask(frames);
        } finally {
            lock.unlock();
        }
    }

    /** Whether the broker rolls the branch back, because the connection is lost. */
    boolean isLost() {
        return on.end() != null;
    }

    void checkAlive() throws JMSException {
        if (isLost()) throw JmsErrors.again(on.end());
    }

    /** Whether the broker was told of the end. */
    boolean hasEnded() {
        lock.lock();
        try {
            return end != null;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Tells the broker of the start, and waits until it has answered everything that it was told.
     *
     * @return the first refusal; null for none
     */
    Frames.Reply confirm() throws JMSException {
        lock.lock();
        try {
            tellStart();
            if (!(end == null ? start : end).isAnswered()) on.outbound().flush();
            Frames.Reply last = end == null ? null : await(end); // first: the answer to the start is here then, too
            Frames.Reply first = await(start);
            if (!XaErrors.isOk(first)) {
                isRefused = true;
                return first;
            }
            return last == null || XaErrors.isOk(last) ? null : last;
        } finally {
            lock.unlock();
        }
    }

    /** Whether the broker has refused the start, so that a branch of this id is another's. Known after {@link #confirm}. */
    boolean isRefused() {
        lock.lock();
        try {
            return isRefused;
        } finally {
            lock.unlock();
        }
    }

    private Frames.Reply await(PendingRequest request) throws JMSException {
        if (lost != null) throw JmsErrors.again(lost);
        try {
            return request.await(answerMillis);
        } catch (JMSException e) {
            lost = e;
            throw e;
        }
    }
}
