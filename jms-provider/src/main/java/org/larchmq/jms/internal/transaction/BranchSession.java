package org.larchmq.jms.internal.transaction;

import jakarta.jms.JMSException;
import org.larchmq.jms.internal.link.Link;
import org.larchmq.jms.internal.send.MessageSender;

/** A session's part on one shard, as its transactions see it. Safe from any thread. */
public interface BranchSession {
    boolean isClosed();

    /** Does work while no message is being sent. */
    <T> T exclusively(MessageSender.Exclusive<T> work) throws JMSException;

    /**
     * Gives back everything that is not acknowledged, and what {@code alsoGivesBack} returns at the broker meanwhile.
     */
    void giveBack(Link.Step alsoGivesBack) throws JMSException;
}
