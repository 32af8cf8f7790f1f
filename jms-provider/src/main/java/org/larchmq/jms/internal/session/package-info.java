/**
 * Connections, sessions, producers, consumers and browsers of the classic API, and their life: starting, stopping,
 * restoring after a loss, closing. The mechanisms are in the rooms below; this one puts them together.
 *
 * <p>Called by: the connection factory, the simplified API, the spi, and applications (through the API). Calls: send,
 * receive, transaction, link. Threads: the application's code runs in the caller's thread, in the session's dispatch
 * thread ({@code ListenerDispatcher}), or in its completion thread.
 *
 * <p>Start reading at {@link org.larchmq.jms.internal.session.LarchSession}, then {@code SessionCore} (what a session's shards
 * share), {@code SessionParts} (what it has on each), {@code ConnectionLife} and {@code ShardConnection}. {@code RoutingSender}
 * and {@code ConsumerAttachments} choose the shards.
 */
package org.larchmq.jms.internal.session;
