/**
 * Maps destinations and message groups to shards. Brokers and clients share this model, so both compute the same answer.
 *
 * <p>All types are immutable. Start reading at {@link org.larchmq.routing.Routes}.
 */
package org.larchmq.routing;
