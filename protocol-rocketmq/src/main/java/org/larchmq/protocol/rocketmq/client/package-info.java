/**
 * Maps RocketMQ's access keys, topics, groups, filters and transactions to the session API, for both wire protocols.
 *
 * <p>Confined to the connection's event loop. Start reading at {@link org.larchmq.protocol.rocketmq.client.Publisher} and {@link
 * org.larchmq.protocol.rocketmq.client.Subscriber}.
 */
package org.larchmq.protocol.rocketmq.client;
