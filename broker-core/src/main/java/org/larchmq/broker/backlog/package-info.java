/**
 * Limits on what waits in a destination: messages, bytes and age. Everything here is soft state that is measured from the
 * queues, and exists only for destinations that have a limit.
 *
 * <p>Called by: the guard room. Calls: policy, state and delivery. Threads: the shard's loop only. Start reading at {@link
 * org.larchmq.broker.backlog.Backlog#admit}.
 */
package org.larchmq.broker.backlog;
