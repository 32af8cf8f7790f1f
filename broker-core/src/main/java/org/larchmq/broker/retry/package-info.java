/**
 * Fills the retry topics and dead-letter topics of consumer groups. {@link FailedMessages} copies a failed message, {@link RetrySweep}
 * moves the retries that no consumer would pull, and {@link DeadLetterPublisher} follows the dead-letter queue.
 *
 * <p>Confined to the shard's event loop. Start reading at {@link FailedMessages}.
 */
package org.larchmq.broker.retry;
