package org.larchmq.jms.internal.send;

import jakarta.jms.JMSException;
import org.larchmq.jms.internal.link.SendTarget;
import org.larchmq.message.ByteWriter;

/** A session's transaction, as its sender sees it: takes the messages that are part of it. */
public interface TransactedSends {
    /** Stands for the transaction of a session that has none. */
    TransactedSends NONE = new TransactedSends() {
        @Override
        public boolean takesSends() {
            return false;
        }

        @Override
        public void checkTakesSends() {
            throw new AssertionError("a session without transactions takes no sends");
        }

        @Override
        public void add(SendTarget destination, int handle, int epoch, ByteWriter message) {
            throw new AssertionError("a session without transactions takes no sends");
        }

        @Override
        public void refuseCommit() {
            throw new AssertionError("a session without transactions takes no sends");
        }
    };

    /**
     * Whether a message that is sent now belongs to the transaction.
     *
     * @throws JMSException when it would, had the transaction manager not ended the transaction
     */
    boolean takesSends() throws JMSException;

    /** Checks again, with the sender's lock held, what {@link #takesSends} has found true. */
    void checkTakesSends() throws JMSException;

    /**
     * Adds an encoded message.
     *
     * @param handle the broker's number for the destination
     * @param epoch  in which the handle is valid; see {@link org.larchmq.jms.internal.link.Binding}
     */
    void add(SendTarget destination, int handle, int epoch, ByteWriter message) throws JMSException;

    /** Allows only a rollback from now on, because half of what belongs together is in the transaction. */
    void refuseCommit();
}
