/**
 * Reads the topics, offsets and messages of a running RocketMQ for a migration, with requests that change nothing there.
 *
 * <p>Blocking, for one thread of a command; a broker never uses it. Start reading at {@link SourceCluster}.
 */
package org.larchmq.protocol.rocketmq.source;
