/**
 * Makes a broker one of several: joins the cluster, opens the store, lets the {@link org.larchmq.cluster.quorum.core.Quorum} work on
 * it, and has clients served while this broker leads. {@link org.larchmq.cluster.member.Member} holds what belongs to the process, and
 * {@link org.larchmq.cluster.member.ShardReplica} what belongs to its shard; a {@link org.larchmq.cluster.member.Life} lasts as long as the store is open. Whoever has led and does not any more begins
 * another life, since its state may know what no majority has.
 *
 * <p>Called by: the broker module. Calls: the quorum, the links, broker-core's shard and upkeep. Threads: the shard's loop,
 * unless a method says otherwise. Start reading at {@link org.larchmq.cluster.member.Member#begin}.
 */
package org.larchmq.cluster.member;
