package org.larchmq.broker.retention;

import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.policy.MissingSettings;
import org.larchmq.broker.state.Retention;
import org.larchmq.store.io.Disk;
import org.larchmq.store.log.CommitLogSettings;

/**
 * Divides the broker-wide retention bounds among destinations. The largest are cut to a common cap, so a busy destination cannot
 * evict the history of a quiet one.
 */
@NullMarked
public final class RetentionQuota {
    /** Free space that relocation needs: trimmed messages free nothing until the rest of their segment is copied. */
    private static final int HEADROOM_SEGMENTS = 3;

    private final MissingSettings limits;
    private final Disk disk;
    private final long headroomBytes;
    private long replicaFreeBytes = Long.MAX_VALUE;

    /** What any one destination may retain. */
    record Caps(long bytes, long messages) {
        static final Caps NONE = new Caps(Long.MAX_VALUE, Long.MAX_VALUE);
    }

    public RetentionQuota(MissingSettings limits, Disk disk, CommitLogSettings log) {
        this.limits = limits;
        this.disk = disk;
        long throttledBelowBytes = log.reservedBytes() + log.reservedBytes() / 2;
        this.headroomBytes = throttledBelowBytes + HEADROOM_SEGMENTS * log.segmentSizeBytes();
    }

    /** Reports the least free disk space among the other replicas; {@link Long#MAX_VALUE} if none is known. */
    public void replicaFreeBytes(long bytes) {
        replicaFreeBytes = bytes;
    }

    public long maxMessages() {
        return limits.retentionMaxMessages();
    }

    Caps caps(List<Retention> all) {
        return new Caps(cap(all, Retention::bytes, maxBytes()), cap(all, Retention::messages, maxMessages()));
    }

    /**
     * Shrinks with the free space, whatever fills the disk, and reaches zero before producers are throttled. It does not depend
     * on what was trimmed so far, so the delay until segments are deleted causes no further trimming.
     */
    public long maxBytes() {
        long configured = limits.retentionMaxBytes(disk.totalBytes());
        long spare = Math.max(0, Math.min(disk.usableBytes(), replicaFreeBytes) - headroomBytes);
        return spare > configured / 2 ? configured : 2 * spare;
    }

    /** The free disk space below which retained messages are trimmed early, or producers are throttled. */
    public long requiredFreeBytes(List<Retention> all) {
        return headroomBytes + all.stream().mapToLong(Retention::bytes).sum() / 2;
    }

    private static long cap(List<Retention> all, ToLongFunction<Retention> usage, long total) {
        long[] ascending = all.stream().mapToLong(usage).sorted().toArray();
        long left = total;
        for (int i = 0; i < ascending.length; i++) {
            long share = left / (ascending.length - i);
            if (ascending[i] > share) return share;
            left -= ascending[i];
        }
        return Long.MAX_VALUE;
    }
}
