/**
 * Decides what destinations retain, and replays it. The leader starts, stops and trims retention through log entries; the
 * durable state is {@link org.larchmq.broker.state.Retention}.
 *
 * <p>Confined to the shard's event loop. Start reading at {@link org.larchmq.broker.retention.RetentionManager}.
 */
package org.larchmq.broker.retention;
