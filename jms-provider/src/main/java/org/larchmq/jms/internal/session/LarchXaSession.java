package org.larchmq.jms.internal.session;

import jakarta.jms.JMSException;
import jakarta.jms.QueueSession;
import jakarta.jms.Session;
import jakarta.jms.TopicSession;
import jakarta.jms.XAQueueSession;
import jakarta.jms.XATopicSession;
import javax.transaction.xa.XAResource;
import org.larchmq.jms.destination.TemporaryOwner;
import org.larchmq.jms.internal.error.JmsErrors;
import org.larchmq.jms.internal.transaction.SessionXaResource;
import org.larchmq.jms.spi.EnlistableSession;

/**
 * A session that a transaction manager makes part of its transactions, through {@link #getXAResource}. Outside of them
 * it acknowledges automatically and sends at once.
 */
public final class LarchXaSession extends LarchSession implements XAQueueSession, XATopicSession, EnlistableSession {
    private final SessionXaResource resource;

    LarchXaSession(SessionCore core, TemporaryOwner owner, SessionXaResource resource) {
        super(core, Domain.BOTH, owner);
        this.resource = resource;
        core.setXaResource(resource);
    }

    @Override
    public XAResource getXAResource() {
        return resource;
    }

    @Override
    public Session getSession() throws JMSException {
        core().checkOpen();
        return this;
    }

    @Override
    public QueueSession getQueueSession() throws JMSException {
        core().checkOpen();
        return this;
    }

    @Override
    public TopicSession getTopicSession() throws JMSException {
        core().checkOpen();
        return this;
    }

    @Override
    public boolean isEnlisted() throws JMSException {
        core().checkOpen();
        return resource.isWorking();
    }

    @Override
    public boolean getTransacted() throws JMSException {
        core().checkOpen();
        return true;
    }

    @Override
    public int getAcknowledgeMode() throws JMSException {
        core().checkOpen();
        return SESSION_TRANSACTED;
    }

    /** @throws jakarta.jms.TransactionInProgressException always: the transaction manager commits */
    @Override
    public void commit() throws JMSException {
        throw managed("committed");
    }

    /** @throws jakarta.jms.TransactionInProgressException always: the transaction manager rolls back */
    @Override
    public void rollback() throws JMSException {
        throw managed("rolled back");
    }

    private JMSException managed(String how) throws JMSException {
        core().checkOpen();
        return JmsErrors.transactionInProgress(
                "the session's transactions are " + how + " by their transaction manager, through its XAResource");
    }
}
