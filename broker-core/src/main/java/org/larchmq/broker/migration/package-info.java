/**
 * Stores the queues of another broker at their offsets, and remembers how far each is copied.
 *
 * <p>Confined to the shard's event loop. Start reading at {@link QueueCopier}.
 */
package org.larchmq.broker.migration;
