package org.larchmq.jms.internal.receive;

import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.larchmq.jms.internal.closing.CloseTime;
import org.larchmq.jms.internal.closing.Ending;
import org.larchmq.jms.internal.error.JmsErrors;
import org.larchmq.jms.internal.time.Clock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The looks through queues that a session has under way. An application may neither read one to its end nor close its
 * browser, so their number is bounded: the oldest is ended when there are too many. Safe from any thread.
 */
public final class SessionBrowsers {
    public static final int MAX_OPEN = 100;
    private static final Logger LOG = LoggerFactory.getLogger(SessionBrowsers.class);

    private final Set<BrowserInbox> open = new LinkedHashSet<>();
    private final int closeTimeoutMillis;
    private final Clock clock;
    private boolean closed;

    public SessionBrowsers(int closeTimeoutMillis, Clock clock) {
        this.closeTimeoutMillis = closeTimeoutMillis;
        this.clock = clock;
    }

    private CloseTime closeTime() {
        return new CloseTime(closeTimeoutMillis, clock);
    }

    /**
     * Makes room for another look: forgets those whose connection is lost, and ends the oldest if there are too many.
     */
    public void makeRoom() {
        for (BrowserInbox ended : superfluous()) {
            new Ending()
                    .step(() -> ended.giveUp(
                            JmsErrors.illegalState(
                                    "this enumeration was closed because its session has opened " + MAX_OPEN
                                            + " others since; read enumerations to their end, or close their browser"),
                            closeTime()))
                    .quietly(e -> LOG.debug("A browser was not closed cleanly", e));
        }
    }

    private synchronized List<BrowserInbox> superfluous() {
        List<BrowserInbox> ended = new ArrayList<>();
        for (BrowserInbox inbox : open) {
            if (inbox.isLost() || open.size() - ended.size() >= MAX_OPEN) ended.add(inbox);
        }
        ended.forEach(open::remove);
        return ended;
    }

    /** @throws JMSException when the session was closed meanwhile */
    public void add(BrowserInbox inbox) throws JMSException {
        synchronized (this) {
            if (!closed) {
                open.add(inbox);
                return;
            }
        }
        inbox.close(closeTime());
        throw JmsErrors.closed("session");
    }

    /** Ends one look. */
    public void close(BrowserInbox inbox, CloseTime time) throws JMSException {
        synchronized (this) {
            open.remove(inbox);
        }
        inbox.close(time);
    }

    /** Ends all looks that are open now. */
    public void closeOpen(CloseTime time) throws JMSException {
        List<BrowserInbox> all;
        synchronized (this) {
            all = new ArrayList<>(open);
            open.clear();
        }
        Ending ending = new Ending();
        for (BrowserInbox inbox : all) ending.step(() -> inbox.close(time));
        ending.end();
    }

    /** Ends all looks, and every later one. */
    public void close(CloseTime time) throws JMSException {
        synchronized (this) {
            closed = true;
        }
        closeOpen(time);
    }
}
