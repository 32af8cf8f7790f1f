/**
 * Tells a shard what it owns: decodes the placement metadata, and carries the queries about placement between shards.
 *
 * <p>Confined to the shard's event loop. Start reading at {@link org.larchmq.broker.ownership.Ownership}.
 */
package org.larchmq.broker.ownership;
