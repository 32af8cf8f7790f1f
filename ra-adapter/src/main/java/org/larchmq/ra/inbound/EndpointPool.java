package org.larchmq.ra.inbound;

import jakarta.jms.JMSException;
import jakarta.jms.ServerSession;
import jakarta.jms.ServerSessionPool;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import jakarta.resource.spi.endpoint.MessageEndpointFactory;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.larchmq.jms.spi.LendingConsumer;
import org.larchmq.ra.glassfish.RepeatedDecisions;

/** The sessions of an activation, each with an endpoint. One that is free gets the next message. Safe from any thread. */
final class EndpointPool implements ServerSessionPool {
    private static final Logger LOG = System.getLogger(EndpointPool.class.getName());

    private final List<EndpointSession> all = new ArrayList<>();
    private final BlockingQueue<EndpointSession> free = new LinkedBlockingQueue<>();

    private volatile LendingConsumer source;

    private EndpointPool() {}

    static EndpointPool of(
            MessageEndpointFactory endpoints, Subscription subscription, XAConnection connection, Server server)
            throws JMSException, NoSuchMethodException {
        EndpointPool pool = new EndpointPool();
        boolean isTransacted = endpoints.isDeliveryTransacted(EndpointSession.ON_MESSAGE);
        for (int i = 0; i < subscription.sessions(); i++) {
            EndpointSession session;
            if (isTransacted) {
                XASession xa = connection.createXASession();
                session = new EndpointSession(
                        pool,
                        endpoints,
                        xa,
                        new RepeatedDecisions(xa.getXAResource()),
                        subscription.redelivering(),
                        server);
            } else {
                session = new EndpointSession(
                        pool,
                        endpoints,
                        connection.createSession(subscription.acknowledgeMode()),
                        null,
                        subscription.redelivering(),
                        server);
            }
            session.listen();
            pool.all.add(session);
        }
        pool.free.addAll(pool.all);
        return pool;
    }

    @Override
    public ServerSession getServerSession() throws JMSException {
        try {
            return free.take();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new JMSException("the thread was interrupted while all endpoints were busy");
        }
    }

    /** Sets the consumer whose messages the sessions process. */
    void processFor(LendingConsumer consumer) {
        source = consumer;
    }

    /** Lends a session that has finished the next message, if one is here. */
    boolean lendsNext(EndpointSession to) {
        try {
            return source.lendNext(to.getSession());
        } catch (JMSException e) {
            LOG.log(Level.DEBUG, "An endpoint goes back to the pool, because its connection is lost", e);
            return false;
        }
    }

    /** Returns the message of a session to the broker, ahead of the rollback of its transaction. */
    void takeMessageBack(EndpointSession from) {
        try {
            source.takeBack(from.getSession());
        } catch (JMSException e) {
            LOG.log(Level.DEBUG, "A message is requeued because its connection was lost", e);
        }
    }

    /** Returns the session that the calling thread is running; null for none. */
    EndpointSession sessionOfCaller() {
        return all.stream().filter(EndpointSession::isRunByCaller).findAny().orElse(null);
    }

    void giveBack(EndpointSession session) {
        free.add(session);
    }

    /** Returns when no session works any more, or the close timeout is over. */
    void close() {
        all.forEach(EndpointSession::close);
    }
}
