/**
 * RocketMQ's remoting protocol. One port is both the name server and the broker.
 *
 * <p>Confined to the connection's event loop. Start reading at {@link org.larchmq.protocol.rocketmq.remoting.RemotingHandler}; {@link
 * org.larchmq.protocol.rocketmq.remoting.ConsumerRequests} leads to the consumers.
 */
package org.larchmq.protocol.rocketmq.remoting;
