/**
 * Converts between AMQP messages and the stored layout. It works on encoded bytes, so that bodies stream and no value changes its
 * type on a round trip. Nested values are skipped, never decoded.
 *
 * <p>Not thread safe. Start reading at {@link org.larchmq.protocol.amqp.message.InboundMessage}.
 */
package org.larchmq.protocol.amqp.message;
