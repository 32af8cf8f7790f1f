/**
 * Enforces the permissions and limits of users, and keeps the rules of a cluster in its log. Each session has a guard, which
 * the rooms above ask before they act. For messages the answer is computed once per destination, and kept until the rules
 * or the settings change.
 *
 * <p>Called by: the rooms that sessions use. Calls: access, backlog, the journal. Threads: the shard's loop only. Start
 * reading at {@link org.larchmq.broker.guard.SessionGuard}.
 */
package org.larchmq.broker.guard;
