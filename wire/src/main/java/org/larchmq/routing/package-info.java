/**
 * Maps destinations and message groups to shards. Brokers and clients share this model, so both compute the same answer.
 *
 * <p>Nothing here does I/O, and types are immutable unless they say otherwise. Start reading at {@link org.larchmq.routing.Routes}.
 */
package org.larchmq.routing;
