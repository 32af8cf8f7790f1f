/**
 * Carries out what administrators ask for: each request goes to the room that knows it.
 *
 * <p>Called by: the broker module and the server's operations. Calls: every room that has something to show or to change.
 * Threads: the shard's loop. Start reading at {@link org.larchmq.broker.administration.Administrator}; what it answers is in
 * {@link org.larchmq.broker.session.Views}.
 */
package org.larchmq.broker.administration;
