package org.larchmq.ra.glassfish;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.concurrent.TimeUnit;
import org.larchmq.jms.spi.BackOff;

/** The pauses of one call that waits for the broker. Used by one thread. */
final class Outage {
    private static final Logger LOG = System.getLogger(Outage.class.getName());

    private final BackOff pauses = new BackOff(200, 5_000, 2);
    private final String what;
    private Level level = Level.WARNING;

    /** @param what names the call in the log */
    Outage(String what) {
        this.what = what;
    }

    /** Whether a class of this name is among the callers. */
    static boolean isCalledBy(String className) {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getClassName().equals(className)));
    }

    /** Pauses after a failed attempt. Returns false when the thread is interrupted, which it remains. */
    boolean pause(Exception failure) {
        LOG.log(
                level,
                "LMQ704 The server's " + what + " waits for the broker. Start the broker, or correct the URL or login"
                        + " and restart the server: " + failure.getMessage());
        level = Level.DEBUG;
        try {
            TimeUnit.NANOSECONDS.sleep(pauses.nextNanos());
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
