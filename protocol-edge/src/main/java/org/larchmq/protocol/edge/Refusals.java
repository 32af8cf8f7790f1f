package org.larchmq.protocol.edge;

import java.net.SocketAddress;
import java.util.HashSet;
import java.util.Set;
import java.util.function.LongSupplier;
import org.larchmq.message.ErrorCode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs refusals at a limited rate, so that a peer cannot fill the log: one line a second, and also the first 60 different reasons of
 * each minute, so that one client's refusals do not hide another's. Any thread.
 */
public final class Refusals {
    private static final Logger LOG = LoggerFactory.getLogger(Refusals.class);
    private static final long INTERVAL_NANOS = 1_000_000_000L;
    private static final long PERIOD_NANOS = 60 * INTERVAL_NANOS;
    private static final int REASONS_PER_PERIOD = 60;

    /** A reason may quote the peer: a failure of TLS has the whole server name that was asked for. */
    private static final int MOST_CHARACTERS = 500;

    private final LongSupplier nanoTime;
    private final Set<String> reasons = new HashSet<>();
    private long periodStartNanos;
    private long lastNanos;
    private long unreported;

    public Refusals() {
        this(System::nanoTime);
    }

    Refusals(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        periodStartNanos = nanoTime.getAsLong();
        lastNanos = periodStartNanos - INTERVAL_NANOS;
    }

    public synchronized void report(SocketAddress peer, ErrorCode code, String text) {
        long now = nanoTime.getAsLong();
        if (now - periodStartNanos >= PERIOD_NANOS) {
            periodStartNanos = now;
            reasons.clear();
        }
        String why = text.length() <= MOST_CHARACTERS ? text : text.substring(0, MOST_CHARACTERS) + "...";
        boolean isNew = reasons.size() < REASONS_PER_PERIOD && reasons.add(why);
        if (!isNew && now - lastNanos < INTERVAL_NANOS) {
            unreported++;
            return;
        }
        lastNanos = now;
        String more = unreported == 0 ? "" : " (and " + unreported + " more since the last such line)";
        unreported = 0;
        LOG.warn("LMQ213 Refused {}: {}: {}{}", peer, code, why, more);
    }
}
