package org.larchmq.jms.internal.session;

import jakarta.jms.JMSException;
import jakarta.jms.ServerSession;
import jakarta.jms.ServerSessionPool;
import jakarta.jms.Session;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.larchmq.jms.internal.error.ApplicationFailures;
import org.larchmq.jms.internal.error.JmsErrors;
import org.larchmq.jms.internal.net.Threads;
import org.larchmq.jms.internal.receive.ConsumerInbox;
import org.larchmq.jms.internal.receive.Receiver;
import org.larchmq.jms.spi.LendingConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands the messages of one consumer to the sessions of a server's pool (specification 11.2, "Concurrent processing of
 * a subscription's messages"). The consumer belongs to a session that only this class uses. When messages are here, its
 * thread lends some to a session of the pool and starts that session, which acknowledges them as its own mode says.
 */
final class LarchConnectionConsumer implements LendingConsumer {
    private static final Logger LOG = LoggerFactory.getLogger(LarchConnectionConsumer.class);
    private static final int PAUSE_MILLIS = 1000;

    private final SessionCore session;
    private final ConsumerInbox consumer;
    private final Receiver receiver;
    private final ServerSessionPool pool;
    private final int maxMessages;
    private final CountDownLatch closed = new CountDownLatch(1);

    private LarchConnectionConsumer(
            SessionCore session, ConsumerInbox consumer, ServerSessionPool pool, int maxMessages) {
        this.session = session;
        this.consumer = consumer;
        this.pool = pool;
        this.maxMessages = maxMessages;
        receiver = session.parts().receiver();
    }

    static void checkPool(ServerSessionPool pool, int maxMessages) throws JMSException {
        if (pool == null) throw JmsErrors.illegalArgument("the ServerSessionPool is null");
        if (maxMessages < 1) throw JmsErrors.illegalArgument("maxMessages must be positive, is " + maxMessages);
    }

    /**
     * Starts handing over.
     *
     * @param session     has no other consumer, and is closed with this object
     * @param maxMessages how many messages a session of the pool is lent at once
     */
    static LarchConnectionConsumer start(
            SessionCore session, ConsumerInbox consumer, ServerSessionPool pool, int maxMessages) {
        LarchConnectionConsumer made = new LarchConnectionConsumer(session, consumer, pool, maxMessages);
        session.onClose(made.closed::countDown);
        session.endWithReset();
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        Threads.forApplication(made::run, session.parts().name() + "-connection-consumer", loader)
                .start();
        return made;
    }

    @Override
    public ServerSessionPool getServerSessionPool() throws JMSException {
        session.checkOpen();
        return pool;
    }

    ConsumerInbox inbox() {
        return consumer;
    }

    /** Gives back the messages that no session was lent. Those that were lent are still processed. */
    @Override
    public void close() throws JMSException {
        session.close();
    }

    private void run() {
        while (closed.getCount() > 0) {
            try {
                if (!receiver.awaitToLend(consumer)) return;
                hand(pool.getServerSession());
            } catch (Throwable e) { // top of the thread; and the pool belongs to an application
                if (closed.getCount() == 0 || session.connection().link().end() != null) return;
                boolean isEnded = hasFailed();
                failed(JmsErrors.asException(e));
                if (isEnded) return; // by the broker
            }
        }
    }

    /** Starts a session of the pool, also when another one has been quicker: the pool gets it back in no other way. */
    private void hand(ServerSession server) throws JMSException {
        SessionCore target = coreOf(server.getSession());
        lend(target);
        try {
            server.start();
        } catch (Throwable e) {
            giveBackLent(target);
            throw e;
        }
    }

    private SessionCore coreOf(Session own) throws JMSException {
        SessionCore target = own instanceof LarchSession known ? known.core() : null;
        if (target != null && target.connection() == session.connection()) return target;
        throw JmsErrors.illegalState("the ServerSessionPool has a session of another connection: " + own);
    }

    /** Lends a session what is here. Returns whether there was anything. */
    private boolean lend(SessionCore target) throws JMSException {
        Receiver.Loan loan = receiver.takeToLend(consumer, maxMessages);
        if (loan.messages().isEmpty()) return false;
        if (target.parts().lent().add(consumer, loan.messages(), loan.cameOver())) return true;
        session.parts().redelivery().returnLoan(consumer, loan);
        throw JmsErrors.illegalState("the ServerSessionPool has a session that is closed");
    }

    @Override
    public boolean hasFailed() {
        return session.parts().inbox().hasFailed(consumer);
    }

    @Override
    public boolean lendNext(Session to) throws JMSException {
        return closed.getCount() > 0 && lend(coreOf(to));
    }

    @Override
    public void takeBack(Session from) throws JMSException {
        coreOf(from).parts().redelivery().returnAll();
    }

    /** Gives back what a session was lent whose {@code run()} will not be called. That does not count as an attempt. */
    private void giveBackLent(SessionCore target) throws JMSException {
        ConsumerInbox borrowed = target.parts().lent().of(consumer);
        if (borrowed != null) target.parts().redelivery().returnBuffered(borrowed);
    }

    /** Gives the messages back, because the pool has no session for them, and pauses before the next attempt. */
    private void failed(Exception e) {
        JMSException why = e instanceof JMSException known
                ? known
                : JmsErrors.withCause(
                        JmsErrors.illegalState("the ServerSessionPool failed: " + ApplicationFailures.describe(e)), e);
        try {
            session.connection().tellExceptionListener(why);
            session.parts().redelivery().returnAll();
            closed.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException interrupted) {
            LOG.debug("The thread of a connection consumer was interrupted and continues", interrupted);
        } catch (Throwable again) {
            if (session.isClosed()) return;
            LOG.warn("LMQ615 A connection consumer could not requeue messages; its connection is closed", again);
            session.transport().fail(JmsErrors.asException(again)); // the broker then takes them back
        }
    }
}
