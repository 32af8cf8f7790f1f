package org.larchmq.server.http;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.server.Request;
import org.larchmq.server.monitor.AdminError;

/** Bounds the requests that are under way, and with them the memory of bodies and answers. Nobody gets more than half. Any thread. */
final class Places {
    private static final int ALL = 32;
    private static final int SHARE = ALL / 2;
    private static final int PATIENCE_SECONDS = 5;

    private final Semaphore free = new Semaphore(ALL, true);
    private final Map<String, Integer> taken = new ConcurrentHashMap<>();

    /**
     * Takes a place until the answer is written or the connection has ended.
     *
     * @param who names the owner of the share in a sentence
     * @throws org.larchmq.server.monitor.AdminException TOO_MANY
     */
    void take(Request request, String who) throws InterruptedException {
        if (taken.merge(who, 1, Integer::sum) > SHARE) {
            leave(who);
            throw AdminError.TOO_MANY.because(
                    who + " has " + SHARE + " other requests under way", "wait for their answers");
        }
        Request.addCompletionListener(request, failure -> leave(who));
        if (!free.tryAcquire(PATIENCE_SECONDS, TimeUnit.SECONDS))
            throw AdminError.TOO_MANY.because(ALL + " other requests are under way", "try again in a moment");
        Request.addCompletionListener(request, failure -> free.release());
    }

    private void leave(String who) {
        taken.compute(who, (same, count) -> count == 1 ? null : count - 1);
    }
}
