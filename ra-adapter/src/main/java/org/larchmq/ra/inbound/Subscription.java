package org.larchmq.ra.inbound;

import jakarta.jms.ConnectionConsumer;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.ServerSessionPool;
import jakarta.jms.Topic;
import jakarta.jms.XAConnection;
import javax.naming.NamingException;
import org.larchmq.jms.destination.LarchQueue;
import org.larchmq.jms.destination.LarchTopic;

/**
 * What a message-driven bean listens to.
 *
 * @param lookup          JNDI name of the destination; null when {@code name} counts
 * @param name            the broker's name of the destination
 * @param type            {@code Queue} or {@code Topic}; {@code Destination} when the lookup may find either
 * @param selector        null for none
 * @param subscriptionName of a topic; null for one that ends with the connection
 * @param isDurable       whether that subscription gets messages while nobody listens
 * @param clientId        null for a subscription that several servers share
 * @param acknowledgeMode of a bean without transactions
 * @param sessions        how many instances work at the same time
 * @param maxMessages     how many an instance is lent at once
 * @param redelivering    what becomes of a message that the bean fails with
 */
public record Subscription(
        Lookup lookup,
        String name,
        Class<? extends Destination> type,
        String selector,
        String subscriptionName,
        boolean isDurable,
        String clientId,
        int acknowledgeMode,
        int sessions,
        int maxMessages,
        Redelivering redelivering) {

    /** @throws NamingException when there is nothing of this name, or something else than a destination of this type */
    Destination destination() throws NamingException {
        if (lookup == null) return named();
        Object found = lookup.find();
        if (type.isInstance(found)) return type.cast(found);
        if (found instanceof Destination) {
            throw new NamingException("destinationLookup=" + lookup + " resolves to " + found
                    + ", which contradicts destinationType=" + type.getName() + "; correct one of the two");
        }
        throw new NamingException("destinationLookup=" + lookup + " resolves to a "
                + (found == null ? null : found.getClass().getName()) + " and not to a queue or topic");
    }

    private Destination named() throws NamingException {
        try {
            return isTopic() ? new LarchTopic(name) : new LarchQueue(name);
        } catch (IllegalArgumentException e) {
            throw new NamingException("destination contradicts destinationType: " + e.getMessage());
        }
    }

    private boolean isTopic() {
        return type == Topic.class;
    }

    ConnectionConsumer open(XAConnection connection, Destination from, ServerSessionPool pool) throws JMSException {
        if (isDurable && !(from instanceof Topic)) {
            throw new JMSException("subscriptionDurability=Durable needs a topic, and " + from + " is not one");
        }
        if (subscriptionName == null || !(from instanceof Topic topic)) {
            return connection.createConnectionConsumer(from, selector, pool, maxMessages);
        }
        if (!isDurable) {
            return connection.createSharedConnectionConsumer(topic, subscriptionName, selector, pool, maxMessages);
        }
        return clientId == null
                ? connection.createSharedDurableConnectionConsumer(topic, subscriptionName, selector, pool, maxMessages)
                : connection.createDurableConnectionConsumer(topic, subscriptionName, selector, pool, maxMessages);
    }

    @Override
    public String toString() {
        return lookup != null ? "destinationLookup=" + lookup : (isTopic() ? "topic " : "queue ") + name;
    }
}
