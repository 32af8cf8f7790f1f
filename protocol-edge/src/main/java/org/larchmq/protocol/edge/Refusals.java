package org.larchmq.protocol.edge;

import java.net.SocketAddress;
import org.larchmq.message.ErrorCode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs refused connections, at most one line a second, so that a stranger cannot fill the log. Any thread. */
public final class Refusals {
    private static final Logger LOG = LoggerFactory.getLogger(Refusals.class);
    private static final long INTERVAL_NANOS = 1_000_000_000L;

    /** A reason may quote the peer: a failure of TLS has the whole server name that was asked for. */
    private static final int MOST_CHARACTERS = 500;

    private long lastNanos = System.nanoTime() - INTERVAL_NANOS;
    private long unreported;

    public synchronized void report(SocketAddress peer, ErrorCode code, String text) {
        long now = System.nanoTime();
        if (now - lastNanos < INTERVAL_NANOS) {
            unreported++;
            return;
        }
        lastNanos = now;
        String more = unreported == 0 ? "" : " (and " + unreported + " more since the last such line)";
        unreported = 0;
        String why = text.length() <= MOST_CHARACTERS ? text : text.substring(0, MOST_CHARACTERS) + "...";
        LOG.warn("LMQ213 Refused {}: {}: {}{}", peer, code, why, more);
    }
}
