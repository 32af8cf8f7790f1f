/**
 * What the connections of all protocols share: limits, memory budgets, authentication, and which broker serves clients.
 *
 * <p>Each class documents its threads. Start reading at {@link org.larchmq.protocol.edge.Endpoint}.
 */
package org.larchmq.protocol.edge;
