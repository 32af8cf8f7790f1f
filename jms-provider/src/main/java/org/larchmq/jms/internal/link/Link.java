package org.larchmq.jms.internal.link;

import jakarta.jms.JMSException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.larchmq.jms.error.ClientError;
import org.larchmq.jms.internal.error.JmsErrors;
import org.larchmq.jms.internal.net.Transport;
import org.larchmq.jms.internal.net.WarningThrottle;
import org.larchmq.jms.internal.time.Clock;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.ErrorCode;
import org.larchmq.wire.Frames;

/**
 * A connection's way to the broker: one transport, or with failover one after the other. A call waits while the
 * connection is being restored. The link ends once, for good. Safe from any thread.
 *
 * <pre>
 * | state    | transport | next                                                                  |
 * | usable   | alive     | lost, when the transport ends; ended, when the connection is closed   |
 * | lost     | has ended | usable, by {@link #replace} (failover only); ended, by {@link #end}   |
 * | ended    | any       | none                                                                  |
 * </pre>
 *
 * <p>In a sharded cluster there is a link per shard, which has no transport before its first use. It is restored even without
 * failover, so that one shard's failure does not end the work with the others; calls then wait for one attempt only.
 */
public final class Link {
    /** Bounds the wait for one attempt to connect, which tries every replica. */
    private static final long MAX_ATTEMPT_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final boolean failsOver;
    private final int waitMillis;
    private final Clock clock;
    private final WarningThrottle droppedNoteWarnings;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private volatile Transport transport;
    private volatile JMSException end;
    private volatile JMSException lastFailure; // of an attempt to connect
    private volatile String shard; // null unless the cluster is sharded
    private volatile JMSException suspension;
    private volatile int failedAttempts;
    private volatile boolean hasStoppedWaiting;
    private boolean isAttemptWanted;

    /** @param waitMillis how long a call waits for the connection to be restored; -1 for no limit */
    public Link(boolean failsOver, int waitMillis, Clock clock) {
        this.failsOver = failsOver;
        this.waitMillis = waitMillis;
        this.clock = clock;
        droppedNoteWarnings = new WarningThrottle(clock);
    }

    /** Limits the warnings of all sessions about onReturn requests that have no effect. */
    public WarningThrottle droppedNoteWarnings() {
        return droppedNoteWarnings;
    }

    /** The clock of everything that belongs to the connection. */
    public Clock clock() {
        return clock;
    }

    /** Work that can begin again on another transport. */
    @FunctionalInterface
    public interface Work<T> {
        T on(Transport transport) throws JMSException;
    }

    /** Work on one transport. */
    @FunctionalInterface
    public interface Step {
        void run() throws JMSException;
    }

    /** Makes this the link to one of several shards. Ends a suspension. */
    public void leadsTo(String shardName) {
        shard = shardName;
        suspension = null;
    }

    /** The shard that this link leads to; null unless the cluster is sharded. */
    public String shard() {
        return shard;
    }

    /** Whether a lost transport is replaced. */
    public boolean reconnects() {
        return failsOver || shard != null;
    }

    /** Stops reconnecting, because the shard was removed or the connection is closing. Calls that need the shard fail. */
    public void suspend(JMSException why) {
        lock.lock();
        try {
            suspension = why;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Until the next transport, calls wait for one attempt only, as without failover. For the link to one of several shards. */
    public void stopWaiting() {
        lock.lock();
        try {
            hasStoppedWaiting = true;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    public boolean isSuspended() {
        return suspension != null;
    }

    /** Whether the link is down and is to be connected. */
    public boolean needsTransport() {
        return isDown() && end() == null && suspension == null;
    }

    /** Whether calls wait for a lost connection to be restored, and unconfirmed messages are sent again. */
    public boolean failsOver() {
        return failsOver;
    }

    /** The latest transport, which may have ended; null before the first one. */
    public Transport transport() {
        return transport;
    }

    /** Whether the broker cannot be reached now. The connection may be restored later. */
    public boolean isDown() {
        Transport now = transport;
        return now == null || now.end() != null;
    }

    /** Why the link has ended for good; null while it has not. */
    public JMSException end() {
        return end != null || reconnects() ? end : transport.end();
    }

    /** Whether this transport has ended and the connection is, or will be, restored. */
    public boolean isRestoredAfter(Transport lost) {
        return reconnects() && lost.end() != null && end == null;
    }

    /** Whether the failure is the loss of this transport, and another one will follow. */
    public boolean isLossOf(Transport on, JMSException failure) {
        JMSException lost = on.end();
        return isRestoredAfter(on) && (failure == lost || failure.getCause() == lost);
    }

    /** Continues with another transport, on which everything that the connection had has been made again. */
    public void replace(Transport by) {
        lock.lock();
        try {
            transport = by;
            hasStoppedWaiting = false;
            lastFailure = null;
            isAttemptWanted = false;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Remembers why the connection could not be restored yet, for those whom the time runs out. */
    void attemptFailed(JMSException why) {
        lock.lock();
        try {
            lastFailure = why;
            failedAttempts = failedAttempts + 1;
            isAttemptWanted = false;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private String lastAttempt() {
        JMSException last = lastFailure;
        return last == null ? "" : ". The last attempt failed with: " + last.getMessage();
    }

    /** Waits until the link has had a transport or an attempt has failed. Returns whether it is usable. */
    public boolean awaitFirstAttempt() throws JMSException {
        if (transport == null) awaitAttemptAfter(0);
        return !isDown();
    }

    private void awaitAttemptAfter(int attempts) throws JMSException {
        lock.lock();
        try {
            long left = MAX_ATTEMPT_NANOS;
            while (needsTransport() && failedAttempts == attempts && left > 0) {
                if (!isAttemptWanted) changed.signalAll();
                isAttemptWanted = true;
                left = changed.awaitNanos(left);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw JmsErrors.failed(ClientError.INTERRUPTED, "the thread was interrupted while it waited", e);
        } finally {
            lock.unlock();
        }
    }

    /** Ends the link for good and tells every waiting call why. Returns false when it had ended before. */
    public boolean end(JMSException why) {
        lock.lock();
        try {
            if (end != null) return false;
            end = why;
            changed.signalAll();
            return true;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Returns the transport when it is usable, and waits while the connection is being restored.
     *
     * @throws JMSException when the link has ended, or the connection was not restored in time
     */
    public Transport usable() throws JMSException {
        Transport now = transport;
        if (now != null && now.end() == null && end == null) return now;
        if (failsOver && !hasStoppedWaiting) return awaitRestored();
        if (shard == null) throw JmsErrors.again(now.end());
        awaitAttemptAfter(failedAttempts);
        if (end != null) throw JmsErrors.again(end);
        if (!isDown()) return transport;
        checkNotSuspended();
        throw unreachable();
    }

    private JMSException unreachable() {
        return JmsErrors.failed(
                ClientError.CONNECTION_LOST, "shard '" + shard + "' is unreachable" + lastAttempt(), lastFailure);
    }

    private void checkNotSuspended() throws JMSException {
        JMSException why = suspension;
        if (why != null) throw JmsErrors.again(why);
    }

    private Transport awaitRestored() throws JMSException {
        long left = waitMillis < 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(waitMillis);
        lock.lock();
        try {
            while (true) {
                if (end != null) throw JmsErrors.again(end);
                if (!isDown()) return transport;
                checkNotSuspended();
                if (hasStoppedWaiting) throw unreachable();
                if (left <= 0) {
                    throw JmsErrors.failed(
                            ClientError.TIMEOUT,
                            (shard == null
                                            ? "the connection was lost and has not been restored"
                                            : "shard '" + shard + "' could not be reached")
                                    + " within " + waitMillis + " ms (timeout); the client keeps trying"
                                    + lastAttempt(),
                            transport == null ? lastFailure : transport.end());
                }
                left = changed.awaitNanos(left);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw JmsErrors.failed(ClientError.INTERRUPTED, "the thread was interrupted while it waited", e);
        } finally {
            lock.unlock();
        }
    }

    /** Waits between two attempts, unless a call wants one now. Returns false when the link has ended or is suspended. */
    boolean pause(long nanos) {
        lock.lock();
        try {
            long left = nanos;
            while (end == null && suspension == null && !isAttemptWanted && left > 0) left = changed.awaitNanos(left);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            lock.unlock();
        }
        return end == null && suspension == null;
    }

    // What other rooms do over a link.

    /** Does work on the usable transport, and again on the next one whenever the transport is lost under it. */
    public <T> T repeat(Work<T> work) throws JMSException {
        while (true) {
            Transport on = usable();
            try {
                return work.on(on);
            } catch (JMSException e) {
                if (!isLossOf(on, e)) throw e;
            }
        }
    }

    /**
     * Does work that concerns one transport only, and has no meaning once that is lost.
     *
     * @return false when the transport was lost and the connection is being restored
     * @throws JMSException what the work threw otherwise
     */
    public boolean unlessLost(Transport on, Step work) throws JMSException {
        try {
            work.run();
            return true;
        } catch (JMSException e) {
            if (!isRestoredAfter(on)) throw e;
            return false;
        }
    }

    /** Appends frames that have no meaning once the transport is lost; see {@link #unlessLost}. */
    public boolean append(Transport on, Consumer<ByteWriter> frames) throws JMSException {
        try {
            on.outbound().append(frames);
            return true;
        } catch (JMSException e) {
            if (!isRestoredAfter(on)) throw e;
            return false;
        }
    }

    /** Sends a request that may be repeated on the next transport. Returns the answer, with whatever code. */
    public Frames.Reply call(int timeoutMillis, BiConsumer<Integer, ByteWriter> frame) throws JMSException {
        return repeat(on -> on.call(timeoutMillis, frame));
    }

    /** Sends a request as {@link #call} does. @throws JMSException also when the broker refuses it */
    public Frames.Reply callOrThrow(int timeoutMillis, BiConsumer<Integer, ByteWriter> frame) throws JMSException {
        Frames.Reply reply = call(timeoutMillis, frame);
        if (reply.code() != ErrorCode.OK) throw JmsErrors.refused(reply.code(), reply.text());
        return reply;
    }
}
