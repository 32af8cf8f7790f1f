/**
 * Joins several shards into one cluster: their directory, calls between their leaders, and the metadata that main writes and the
 * others copy. The transport is a {@link org.larchmq.broker.sharding.ShardNetwork}, so that simulations can replace it.
 *
 * <p>Confined to the shard's event loop. Start reading at {@link org.larchmq.broker.sharding.Sharding}.
 */
package org.larchmq.broker.sharding;
