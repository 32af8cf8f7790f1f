package org.larchmq.jms.extension;

import org.larchmq.jms.internal.error.JmsErrors;
import org.larchmq.jms.internal.error.Unchecked;

/**
 * Has the transaction that Spring runs in this thread decide about half messages: they are delivered when it commits, and gone
 * when it rolls back. For methods that are {@code @Transactional}, and for {@code TransactionTemplate}:
 *
 * <pre>{@code
 * HalfMessage half = SpringTransactions.join(producer.prepare(List.of(new Outgoing(orders, message))));
 * outbox.enter(connection, half.id()); // in the same transaction, for LocalTransactionListener.check
 * }</pre>
 *
 * <p>A commit that returns normally is no proof: PostgreSQL rolls back after any caught SQL error, and MySQL after a caught
 * deadlock. So the messages are delivered only if their {@link OutboxTable} row exists after the commit, which also covers
 * savepoints. After a commit that throws, the broker asks {@link LocalTransactionListener#check}.
 *
 * <p>Without an outbox row, {@code check} is called after the commit; if it throws or answers {@code ROLLBACK}, the broker asks
 * again later. In that case do not join from a {@code BEFORE_COMMIT} callback, nor in a nested transaction before Spring 6.2.
 *
 * <p>Requires {@code org.springframework:spring-tx}, an optional dependency of the client.
 */
public final class SpringTransactions {
    private SpringTransactions() {}

    /**
     * Leaves the decision to the current transaction, and returns the half message.
     *
     * @throws jakarta.jms.JMSRuntimeException when there is no transaction of Spring in this thread; nobody has decided then
     */
    public static HalfMessage join(HalfMessage half) {
        try {
            SpringSynchronization.register(half);
            return half;
        } catch (NoClassDefFoundError e) {
            throw Unchecked.of(JmsErrors.withCause(
                    JmsErrors.illegalState("Spring's transaction classes are missing: add org.springframework:spring-tx"
                            + " to the class loader of the LarchMQ client"),
                    e));
        }
    }

    /**
     * Decides the half messages that have joined the current transaction now, instead of after its completion. They then precede the
     * messages that later callbacks send. Call it only from an {@code afterCommit} callback of a transaction that Spring itself has
     * begun, and not of one that takes part in a JTA transaction. The Spring Boot starter does this.
     */
    public static void decideCommitted() {
        SpringSynchronization.decideCommitted();
    }
}
