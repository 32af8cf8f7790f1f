package org.larchmq.jms.internal.net;

import jakarta.jms.JMSException;
import java.util.concurrent.atomic.AtomicReferenceFieldUpdater;
import java.util.concurrent.locks.LockSupport;

/** An answer of the broker. The thread that reads completes it, once; one other thread may wait for it. */
abstract class Answer {
    private static final AtomicReferenceFieldUpdater<Answer, Thread> WAITER =
            AtomicReferenceFieldUpdater.newUpdater(Answer.class, Thread.class, "waiter");

    private volatile boolean complete;
    private volatile Thread waiter;
    private ReadTurn awaited;
    private SharedWrites writes; // null: the waiter writes for nobody
    private JMSException failure;

    /** Why the broker refused, or why no answer will come; null when all went well. Valid once complete. */
    public final JMSException failure() {
        return failure;
    }

    public final boolean isComplete() {
        return complete;
    }

    final void setFailure(JMSException why) {
        failure = why;
    }

    /** Has the calling thread, which is about to wait, write the requests of others when it wakes up. */
    final void share(SharedWrites with) {
        if (Threads.mayUseSocket()) writes = with; // a virtual thread might get no carrier until those are answered
    }

    final void complete() {
        complete = true;
        Thread waiting = waiter;
        if (waiting == null || !noLongerWaits(waiting)) return;
        if (writes != null) writes.woken();
        LockSupport.unpark(waiting);
    }

    private boolean noLongerWaits(Thread waiting) {
        if (!WAITER.compareAndSet(this, waiting, null)) return false;
        awaited.endWaiting(1);
        return true;
    }

    /**
     * Waits for the answer, and reads the socket itself when no other thread does. An interrupt does not end the wait,
     * because the request is under way; it is kept for later.
     *
     * @return false when the time is over
     */
    final boolean await(ReadTurn turn, long timeoutNanos) {
        if (complete) return true;
        long deadline = turn.clock().nanoTime() + timeoutNanos;
        if (turn.mayRead(timeoutNanos) && turn.tryTake()) read(turn, deadline);
        if (!complete) park(turn, deadline);
        return complete;
    }

    private void read(ReadTurn turn, long deadline) {
        turn.readUntil(() -> complete || deadline - turn.clock().nanoTime() <= 0, deadline);
    }

    private void park(ReadTurn turn, long deadline) {
        awaited = turn;
        waiter = Thread.currentThread();
        turn.beginWaiting();
        boolean interrupted = false;
        while (!complete) {
            long left = deadline - turn.clock().nanoTime();
            if (left <= 0) break;
            LockSupport.parkNanos(this, left);
            interrupted |= Thread.interrupted();
        }
        boolean isWoken = !noLongerWaits(Thread.currentThread());
        if (isWoken && writes != null) writes.resumed();
        if (interrupted) Thread.currentThread().interrupt();
    }
}
