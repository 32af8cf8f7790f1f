/**
 * Changes the placement online: prepare, seal, switch, release. {@link org.larchmq.broker.placement.PlacementAdmin} starts
 * a change on main, and {@link org.larchmq.broker.placement.ChangeCoordinator} advances it by querying the shards involved.
 *
 * <p>Confined to the shard's event loop. Start reading at {@link org.larchmq.broker.placement.ChangeCoordinator}.
 */
package org.larchmq.broker.placement;
