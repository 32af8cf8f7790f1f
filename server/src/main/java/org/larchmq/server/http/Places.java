package org.larchmq.server.http;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.server.Request;
import org.larchmq.broker.access.ConsoleRole;
import org.larchmq.server.monitor.AdminError;

/**
 * Bounds the requests that are under way, and with them the memory of bodies and answers. Nobody gets more than half,
 * lower roles together leave room for higher ones, and each {@link Bound} leaves room for further callers. Any thread.
 */
final class Places {
    private static final int ALL = 32;
    private static final int BELOW_ADMIN = 24;
    private static final int WITHOUT_ROLE = 16;
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final Duration PATIENCE_BEYOND_SHARE = Duration.ofMillis(500);

    private final Bound all = new Bound(ALL, "requests");
    private final Bound belowAdmin = new Bound(BELOW_ADMIN, "requests of users without the role 'admin'");
    private final Bound withoutRole = new Bound(WITHOUT_ROLE, "requests of users without a console role");
    private final Shares shares = new Shares(PATIENCE_BEYOND_SHARE);

    /**
     * Takes any of the places until the answer is written or the connection has ended.
     *
     * @param who names the owner of the share in a sentence
     * @throws org.larchmq.server.monitor.AdminException TOO_MANY
     */
    void take(Request request, String who) throws InterruptedException {
        take(request, who, ConsoleRole.ADMIN);
    }

    /** Takes one of the places that a role may use; see {@link #take(Request, String)}. */
    void take(Request request, String who, ConsoleRole role) throws InterruptedException {
        int share = (role == ConsoleRole.NONE ? WITHOUT_ROLE : ALL) / 2;
        if (!shares.enter(who, share)) {
            throw AdminError.TOO_MANY.because(
                    who + " has " + share + " other requests in progress", "wait for them to complete");
        }
        Request.addCompletionListener(request, failure -> shares.leave(who));
        long deadlineNanos = System.nanoTime() + PATIENCE_NANOS;
        // the narrowest bound first, so that a waiting request holds nothing that a higher role needs
        if (role == ConsoleRole.NONE) enter(withoutRole, request, who, deadlineNanos);
        if (role != ConsoleRole.ADMIN) enter(belowAdmin, request, who, deadlineNanos);
        enter(all, request, who, deadlineNanos);
    }

    private static void enter(Bound bound, Request request, String who, long deadlineNanos)
            throws InterruptedException {
        bound.enter(who, deadlineNanos);
        Request.addCompletionListener(request, failure -> bound.leave(who));
    }
}
