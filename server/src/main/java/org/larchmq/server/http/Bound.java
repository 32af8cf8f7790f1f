package org.larchmq.server.http;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.larchmq.server.monitor.AdminError;

/**
 * Bounds the requests that a group of callers has under way. Some places are only for the first request of a caller, so that
 * a few callers cannot lock out the others. Any thread.
 */
final class Bound {
    /** It takes so many callers to fill all places. */
    private static final int FOR_FIRST_REQUESTS = 8;

    private final int most;
    private final String what;
    private final Lock lock = new ReentrantLock(true); // fair, so that new requests do not overtake waiting ones
    private final Condition placeFreed = lock.newCondition();
    private final Map<String, Integer> byCaller = new HashMap<>();
    private int taken;

    /** @param what names the requests in a sentence */
    Bound(int most, String what) {
        this.most = most;
        this.what = what;
    }

    /**
     * Takes a place; {@link #leave} must follow.
     *
     * @throws org.larchmq.server.monitor.AdminException TOO_MANY when there is none by the deadline
     */
    void enter(String who, long deadlineNanos) throws InterruptedException {
        lock.lock();
        try {
            long leftNanos = deadlineNanos - System.nanoTime();
            while (!hasRoomFor(who)) {
                if (leftNanos <= 0) throw AdminError.TOO_MANY.because(whyFull(), "try again in a moment");
                leftNanos = placeFreed.awaitNanos(leftNanos);
            }
            byCaller.merge(who, 1, Integer::sum);
            taken++;
        } finally {
            lock.unlock();
        }
    }

    private boolean hasRoomFor(String who) {
        int beyondFirst = taken - byCaller.size();
        return taken < most && (!byCaller.containsKey(who) || beyondFirst < most - FOR_FIRST_REQUESTS);
    }

    private String whyFull() {
        String rest = taken < most ? ", and the remaining slots are reserved for other callers" : "";
        return taken + " " + what + " are in progress" + rest;
    }

    void leave(String who) {
        lock.lock();
        try {
            byCaller.computeIfPresent(who, (same, count) -> count == 1 ? null : count - 1);
            taken--;
            placeFreed.signalAll();
        } finally {
            lock.unlock();
        }
    }
}
