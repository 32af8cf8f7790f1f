/**
 * The name service: finds the leaders of all shards, and carries calls between them. It belongs to the process and runs on
 * followers too.
 *
 * <p>Confined to the shard's event loop. Start reading at {@link org.larchmq.cluster.naming.NameService}.
 */
package org.larchmq.cluster.naming;
