/**
 * Serves the destinations of all shards to AMQP and RocketMQ clients, through one session on each shard that a client uses.
 *
 * <p>Confined to the shard's event loop. Start reading at {@link org.larchmq.protocol.routing.RoutingSession}.
 */
package org.larchmq.protocol.routing;
