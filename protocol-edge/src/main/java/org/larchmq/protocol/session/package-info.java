/**
 * Does for third-party clients what the Java client does for the broker: message identity, flow control, transactions, large and
 * compressed bodies.
 *
 * <p>Confined to the shard's loop. Start reading at {@link org.larchmq.protocol.session.EdgeSession}.
 */
package org.larchmq.protocol.session;
