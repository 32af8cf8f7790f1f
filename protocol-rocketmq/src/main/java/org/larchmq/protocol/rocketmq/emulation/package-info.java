/**
 * Emulates queues and offsets for one remoting connection, where messages have no positions to read: in a cluster below feature
 * level 3, in {@code %QUEUE%} topics, and for broadcasting from a topic without retention. An offset here numbers one consumer's
 * deliveries, and a commit acknowledges them.
 *
 * <p>Confined to the connection's event loop. Start reading at {@link org.larchmq.protocol.rocketmq.emulation.EmulatedConsumers}.
 */
package org.larchmq.protocol.rocketmq.emulation;
