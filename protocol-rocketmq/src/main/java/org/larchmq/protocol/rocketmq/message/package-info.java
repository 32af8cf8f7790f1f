/**
 * The message model that both RocketMQ protocols share, its conversion to the stored layout, and their common encodings.
 *
 * <p>Stateless. Start reading at {@link org.larchmq.protocol.rocketmq.message.RocketMessage}.
 */
package org.larchmq.protocol.rocketmq.message;
