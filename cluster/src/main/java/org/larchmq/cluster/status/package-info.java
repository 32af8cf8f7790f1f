/**
 * The values that a broker exchanges with operators' tools: cluster status, requests and replies, and their encoding.
 *
 * <p>All types are immutable. Start reading at {@link ClusterStatus}.
 */
package org.larchmq.cluster.status;
