/**
 * Writes and reads the stored message layout for protocols that convert their messages.
 *
 * <p>Not thread safe. Start reading at {@link org.larchmq.protocol.message.MessageBuilder}.
 */
package org.larchmq.protocol.message;
