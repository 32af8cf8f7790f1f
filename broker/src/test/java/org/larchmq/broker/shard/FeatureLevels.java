package org.larchmq.broker.shard;

import org.larchmq.broker.ShardedCluster;

/** Lets a test run at an earlier feature level, which otherwise needs the data of an earlier release. */
public final class FeatureLevels {
    private FeatureLevels() {}

    public static void set(ShardedCluster cluster, int level) {
        cluster.onShard("main", shard -> {
            set(shard, level);
            return level;
        });
    }

    /** Shard thread only. */
    public static void set(Shard shard, int level) {
        shard.journal().limitTo(level);
    }
}
