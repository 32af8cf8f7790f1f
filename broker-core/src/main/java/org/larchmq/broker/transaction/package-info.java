/**
 * Local transactions and the branches of distributed ones (XA). Messages are staged in the log or come with the
 * commit; a commit is one entry like any other, which makes them visible and settles what was acknowledged. {@link
 * org.larchmq.broker.delivery.Settling#commit} writes it for a local transaction, {@link
 * org.larchmq.broker.transaction.PreparedDecisions} for a prepared branch. When that entry is durable is the commit
 * package's business.
 *
 * <p>{@link org.larchmq.broker.transaction.CrossShardTransactions} commits a transaction on several shards.
 *
 * <p>Called by: the door and administration. Calls: send, consume, delivery, journal, state. Threads: the shard's loop
 * only. Start reading at {@link org.larchmq.broker.transaction.SessionTransactions}, then {@link
 * org.larchmq.broker.transaction.Branches}.
 */
package org.larchmq.broker.transaction;
