/**
 * What every protocol needs of the network: a listener, event loops of which one is the shard's, and each connection's
 * share of time, memory and open files.
 *
 * <p>Called by: protocols and the broker module. Calls: Netty, broker-core's loop and access packages. Start reading
 * at {@link org.larchmq.protocol.net.Listener}.
 */
package org.larchmq.protocol.net;
