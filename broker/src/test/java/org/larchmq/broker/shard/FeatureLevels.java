package org.larchmq.broker.shard;

import org.larchmq.broker.ShardedCluster;

/** Lets a test run at an earlier feature level, which otherwise needs the data of an earlier release. */
public final class FeatureLevels {
    private FeatureLevels() {}

    public static void set(ShardedCluster cluster, int level) {
        cluster.onShard("main", shard -> {
            shard.journal().limitTo(level);
            return level;
        });
    }
}
