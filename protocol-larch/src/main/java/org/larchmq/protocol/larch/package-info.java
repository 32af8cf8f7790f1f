/**
 * LarchMQ's own protocol: accepts connections, logs clients in, and turns frames into requests at the broker's door
 * and its answers into frames.
 *
 * <p>Called by: the broker module. Calls: the door (org.larchmq.broker.session), wire, Netty. Threads: a connection's
 * code runs on its event loop; the shard's loop is the first of them, so that with one loop no request changes
 * threads. Start reading at {@link org.larchmq.protocol.edge.Endpoint}, then {@link
 * org.larchmq.protocol.larch.ConnectionHandler} for the life of a connection and {@link
 * org.larchmq.protocol.larch.ConnectionInput} for the way of its bytes.
 */
package org.larchmq.protocol.larch;
