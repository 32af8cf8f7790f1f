/**
 * AMQP 1.0, on the protonj2 codec and the protocol edge. One AMQP connection is one broker session.
 *
 * <p>Confined to the shard's loop. Start reading at {@link org.larchmq.protocol.amqp.AmqpHandler}.
 */
package org.larchmq.protocol.amqp;
