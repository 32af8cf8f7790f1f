/**
 * Hosts third-party protocols: cuts frames within the shared limits, and relays from followers to the leader. A protocol
 * implements {@link org.larchmq.protocol.connection.ClientProtocol}.
 *
 * <p>Confined to the shard's loop. Start reading at {@link org.larchmq.protocol.connection.EdgeConnection}.
 */
package org.larchmq.protocol.connection;
