package org.larchmq.ra.inbound;

import jakarta.jms.ConnectionConsumer;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.XAConnection;
import jakarta.resource.spi.endpoint.MessageEndpointFactory;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import javax.naming.NamingException;
import org.larchmq.jms.LarchXAConnectionFactory;
import org.larchmq.jms.spi.LendingConsumer;
import org.larchmq.jms.spi.ReusableConnection;

/** One connection of an activation, with its consumer and the sessions that process its messages. */
final class Listening {
    private static final Logger LOG = System.getLogger(Listening.class.getName());

    private final XAConnection connection;
    private EndpointPool pool;
    private ConnectionConsumer consumer;

    private Listening(XAConnection connection) {
        this.connection = connection;
    }

    /**
     * Makes everything ready; {@link #start} lets messages come.
     *
     * @param broker belongs to this call
     * @param failed is told when something goes wrong
     */
    static Listening open(
            MessageEndpointFactory endpoints,
            Subscription subscription,
            LarchXAConnectionFactory broker,
            Server server,
            Runnable failed)
            throws JMSException, NamingException, NoSuchMethodException {
        Destination from = subscription.destination();
        broker.setPrefetch(2 * subscription.sessions() * subscription.maxMessages());
        broker.setStartupMaxReconnectAttempts(0); // the activation tries again, without holding a thread of the server
        if (subscription.clientId() != null) broker.setClientId(subscription.clientId());
        Listening made = new Listening(broker.createXAConnection());
        boolean isComplete = false;
        try {
            made.connection.setExceptionListener(e -> failed.run());
            made.pool = EndpointPool.of(endpoints, subscription, made.connection, server);
            made.consumer = subscription.open(made.connection, from, made.pool);
            made.pool.processFor(LendingConsumer.of(made.consumer));
            isComplete = true;
            return made;
        } finally {
            if (!isComplete) made.close();
        }
    }

    void start() throws JMSException {
        connection.start();
    }

    /** Whether messages can still come: the connection lives, and the broker has not ended the consumer. */
    boolean isAlive() {
        return ReusableConnection.of(connection).isAlive()
                && !LendingConsumer.of(consumer).hasFailed();
    }

    /**
     * Takes no more messages, waits for those that are being processed, and closes the connection. When the caller is an
     * instance of the bean, the connection is closed after its message instead.
     */
    void close() {
        quietly(() -> {
            if (consumer != null) consumer.close();
        });
        EndpointSession calling = pool == null ? null : pool.sessionOfCaller();
        if (calling != null) calling.afterRun(() -> quietly(connection::close));
        else quietly(connection::close); // first: its sessions then share one close timeout
        if (pool != null) pool.close();
    }

    /** An action that may find its connection lost. */
    interface Step {
        void run() throws JMSException;
    }

    static void quietly(Step step) {
        try {
            step.run();
        } catch (JMSException e) {
            LOG.log(Level.DEBUG, "Closing an endpoint's connection", e);
        }
    }
}
