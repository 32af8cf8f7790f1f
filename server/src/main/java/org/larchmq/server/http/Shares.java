package org.larchmq.server.http;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Counts the requests that each caller has under way. A caller can have an answer, and ask again, before the thread that wrote
 * the answer has given its place back; so a request beyond the share waits briefly before it is refused. Any thread.
 */
final class Shares {
    private final long patienceNanos;
    private final Map<String, Share> byOwner = new HashMap<>();

    private static final class Share {
        int taken;
        int waiting;
    }

    Shares(Duration patience) {
        patienceNanos = patience.toNanos();
    }

    /**
     * Returns whether the request is counted; then {@link #leave} must follow.
     *
     * @param most bounds the caller's requests under way, and also those that wait, since each of them holds a thread
     */
    synchronized boolean enter(String who, int most) throws InterruptedException {
        Share share = byOwner.computeIfAbsent(who, absent -> new Share());
        if (share.taken >= most && share.waiting >= most) return false;
        long deadlineNanos = System.nanoTime() + patienceNanos;
        share.waiting++;
        try {
            while (share.taken >= most) {
                long leftNanos = deadlineNanos - System.nanoTime();
                if (leftNanos <= 0) return false;
                TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
            }
            share.taken++;
            return true;
        } finally {
            share.waiting--;
            forgetIfUnused(who, share);
        }
    }

    synchronized void leave(String who) {
        Share share = byOwner.get(who);
        share.taken--;
        if (share.waiting > 0) notifyAll();
        forgetIfUnused(who, share);
    }

    private void forgetIfUnused(String who, Share share) {
        if (share.taken == 0 && share.waiting == 0) byOwner.remove(who);
    }
}
