package org.larchmq.jms.extension;

/**
 * Runs the local transactions that decide about half messages, and finds out later how one has ended. An exception counts as
 * {@link Decision#UNKNOWN}.
 */
public interface LocalTransactionListener {
    /**
     * Runs the local transaction of messages that are stored and not visible yet. Called in the thread that sends.
     *
     * @param argument what {@link TransactionalProducer#send} was given
     */
    Decision execute(HalfMessage half, Object argument) throws Exception;

    /**
     * Finds out how a local transaction has ended, perhaps one of another process in the same group. Called in a thread of
     * the provider. Say {@link Decision#ROLLBACK} only when the transaction cannot commit any more: it may still be running.
     *
     * <p>Must be thread-safe: several messages are checked at a time. It is also called right after a commit, to verify it; see
     * {@link HalfMessage#commit} and {@link SpringTransactions}.
     */
    Decision check(HalfMessage half) throws Exception;
}
