/**
 * Keeps a durable subscription the same on all shards of its topic. Main changes its definition, and every shard follows.
 *
 * <p>Confined to the shard's event loop. Start reading at {@link org.larchmq.broker.subscription.SubscriptionCoordinator}.
 */
package org.larchmq.broker.subscription;
