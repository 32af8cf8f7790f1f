package org.larchmq.broker.shard;

import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.larchmq.broker.commit.Flusher;
import org.larchmq.broker.loop.ShardLoop;
import org.larchmq.broker.sharding.ShardNetwork;
import org.larchmq.store.io.Clock;
import org.larchmq.store.io.Disk;

/**
 * What a shard is given of the world, so that a simulation can own it.
 *
 * @param loop             the one thread of the shard
 * @param flusher          flushes the log beside the loop
 * @param background       where the log prepares space
 * @param checkpointThread where checkpoints are written
 * @param matchesCluster   whether the settings that a cluster has in its log equal this broker's settings for destinations
 */
public record Surroundings(
        Disk disk,
        Clock clock,
        ShardLoop loop,
        Flusher flusher,
        Executor background,
        Executor checkpointThread,
        ShardNetwork network,
        Predicate<String> matchesCluster) {
    /** For a standalone broker. */
    public Surroundings(
            Disk disk, Clock clock, ShardLoop loop, Flusher flusher, Executor background, Executor checkpointThread) {
        this(disk, clock, loop, flusher, background, checkpointThread, ShardNetwork.NONE, settings -> true);
    }
}
