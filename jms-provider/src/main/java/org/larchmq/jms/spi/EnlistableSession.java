package org.larchmq.jms.spi;

import jakarta.jms.JMSException;
import jakarta.jms.XASession;

/** A session that says whether it is in a distributed transaction. This provider's XA sessions are such. */
public interface EnlistableSession extends XASession {
    /**
     * Whether the session works for a branch now; {@link #getTransacted} is true in any case. Otherwise it sends at once and
     * acknowledges automatically. Safe from any thread.
     */
    boolean isEnlisted() throws JMSException;
}
