/**
 * Finds other brokers and notices when they are gone, with JGroups. Both are hints: no vote, fetch or commit passes through here,
 * and a cluster goes on when JGroups does not. No other package uses JGroups.
 *
 * <p>Called by: the member package. Calls: JGroups, and the link package for TLS and addresses. Threads: its own, never the
 * shard's loop. Start reading at {@link org.larchmq.cluster.group.Group}.
 */
package org.larchmq.cluster.group;
