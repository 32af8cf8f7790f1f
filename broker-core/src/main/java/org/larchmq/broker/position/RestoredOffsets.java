package org.larchmq.broker.position;

import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.commit.Foundation;
import org.larchmq.broker.journal.FeatureLevel;
import org.larchmq.broker.journal.PositionEntry.OffsetsRetired;
import org.larchmq.broker.topology.TopicQueues;
import org.larchmq.store.catalog.RestoreMarker;
import org.larchmq.store.io.Disk;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a restored log from reusing the offsets of the messages that it lacks. A consumer that still holds such an offset would
 * skip new messages, and its commit would settle them.
 */
@NullMarked
final class RestoredOffsets {
    private static final Logger LOG = LoggerFactory.getLogger(RestoredOffsets.class);

    private final Foundation shard;
    private final Disk disk;
    private boolean isPending;

    RestoredOffsets(Foundation shard, Disk disk) {
        this.shard = shard;
        this.disk = disk;
        this.isPending = RestoreMarker.exists(disk);
    }

    /** A backup from below feature level 3 waits for that level, since the lost part of the log may have reached it. */
    boolean isDue() {
        return isPending && shard.journal().supports(FeatureLevel.V3);
    }

    /** Must succeed before an offset is assigned. A crash before the marker is removed only causes a second gap. */
    void retire() {
        if (!isDue()) return;
        long floor = TopicQueues.unusedOffset(shard.clock().currentTimeMillis());
        shard.journal().append(new OffsetsRetired(OffsetsRetired.ALL_TOPICS, floor));
        isPending = false;
        shard.cycle().whenCommitted(null, () -> RestoreMarker.remove(disk));
        LOG.info("The data was restored, so new messages get RocketMQ offsets from {} on", floor);
    }
}
