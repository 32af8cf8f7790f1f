/**
 * Tracks the members and queue locks of consumer groups that read by position.
 *
 * <p>Confined to the shard's event loop. Start reading at {@link org.larchmq.broker.group.SessionGroups}.
 */
package org.larchmq.broker.group;
