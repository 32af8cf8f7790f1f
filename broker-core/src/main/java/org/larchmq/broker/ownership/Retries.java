package org.larchmq.broker.ownership;

import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.Answer;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.store.io.StoreException;

/** Helpers for placement steps that may fail for now and are tried again. */
@NullMarked
public final class Retries {
    public static final long MAX_DELAY_MILLIS = 250;

    private Retries() {}

    /** Runs a step, and returns its rejection or the lack of disk space. Any other failure is thrown. */
    public static Optional<Answer.Refused> attempt(Runnable step) {
        try {
            step.run();
            return Optional.empty();
        } catch (ProtocolException e) {
            return Optional.of(new Answer.Refused(e.code(), e.getMessage()));
        } catch (StoreException e) {
            if (!e.error().isPassing()) throw e;
            return Optional.of(new Answer.Refused(ErrorCode.DISK_FULL, e.getMessage()));
        }
    }

    /** Backs off exponentially, and further after a long report, so that polling takes little of the event loop. */
    public static long nextDelayMillis(long lastMillis, ShardReport report) {
        return Math.min(2 * lastMillis + 5, MAX_DELAY_MILLIS) + report.items().size() / 20;
    }
}
