/**
 * Messages for message-driven beans: a connection per activation, made again after a loss, whose messages are handed to
 * the server's endpoints in the server's threads.
 *
 * <p>Called by: the resource adapter. Calls: the client's factories, {@code destination}, {@code extension} and {@code spi}. Threads: the
 * server's {@code WorkManager}. Start reading at {@link org.larchmq.ra.inbound.EndpointActivation}.
 */
package org.larchmq.ra.inbound;
