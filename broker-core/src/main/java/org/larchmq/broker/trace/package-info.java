/**
 * Records what happens to the messages of destinations with {@code trace: on}, and publishes the events in batches to a
 * reserved, retained topic. No client waits for an event.
 *
 * <p>Confined to the shard's event loop. Start reading at {@link org.larchmq.broker.trace.Tracer}.
 */
package org.larchmq.broker.trace;
