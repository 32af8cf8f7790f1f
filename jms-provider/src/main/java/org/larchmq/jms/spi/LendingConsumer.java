package org.larchmq.jms.spi;

import jakarta.jms.ConnectionConsumer;
import jakarta.jms.JMSException;
import jakarta.jms.Session;

/**
 * A connection consumer that also lends messages when it is asked, so that a session that has just finished goes on with the
 * next one in the same thread. This provider's connection consumers are such. Safe from any thread.
 */
public interface LendingConsumer extends ConnectionConsumer {
    /** @throws IllegalArgumentException when another provider has made the consumer */
    static LendingConsumer of(ConnectionConsumer consumer) {
        if (consumer instanceof LendingConsumer own) return own;
        throw new IllegalArgumentException("the connection consumer belongs to another provider: "
                + (consumer == null ? null : consumer.getClass().getName()));
    }

    /**
     * Lends a session of the pool the next messages, if any are here. Its {@code run()} must follow.
     *
     * @param to was got from the pool, has run, and is not back there yet
     * @return false when no message is here, or the consumer is closed
     */
    boolean lendNext(Session to) throws JMSException;

    /** Whether the broker has ended this consumer, for example for want of a permission, so that no more messages come. */
    boolean hasFailed();

    /**
     * Gives back what a session was lent and has not settled, with what {@code LarchMessages.onReturn} has said about it. Call it
     * from the session's listener, and only when its transaction can no longer commit: the message leaves that transaction.
     */
    void takeBack(Session from) throws JMSException;
}
