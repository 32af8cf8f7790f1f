/**
 * Serves a topic's messages by position, as RocketMQ's remoting clients address them. The leader assigns the positions through log
 * entries; the durable state is {@link org.larchmq.broker.state.TopicPositions}.
 *
 * <p>Confined to the shard's event loop. Start reading at {@link org.larchmq.broker.position.SessionPositions}.
 */
package org.larchmq.broker.position;
