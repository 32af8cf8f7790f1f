package org.larchmq.broker.backlog;

import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Bounds the time at which each offset of a lane was filled, from periodic samples of the lane's end. This corrects the
 * time of a message that was stored long before its transaction committed.
 */
@NullMarked
final class ArrivalTimes {
    private static final int MAX_SAMPLES = 256;

    /** Offsets below the key had arrived at this time. */
    private final TreeMap<Long, Long> presentMillis = new TreeMap<>();
    /** Offsets from the key on had not arrived at this time. */
    private final TreeMap<Long, Long> absentMillis = new TreeMap<>();

    /** @param emptyAtMillis a time at which the lane was still empty; 0 if unknown */
    ArrivalTimes(long emptyAtMillis) {
        absentMillis.put(0L, emptyAtMillis);
    }

    /** Records the lane's end. Keeps at most one new sample per period. */
    void sample(long firstUnsettled, long end, long nowMillis, long periodMillis) {
        presentMillis.headMap(firstUnsettled, true).clear();
        Long needed = absentMillis.floorKey(firstUnsettled);
        if (needed != null) absentMillis.headMap(needed).clear();
        absentMillis.replace(end, nowMillis);
        add(presentMillis, end, nowMillis, periodMillis);
        add(absentMillis, end, nowMillis, periodMillis);
    }

    private static void add(TreeMap<Long, Long> samples, long end, long nowMillis, long periodMillis) {
        Map.Entry<Long, Long> last = samples.lastEntry();
        if (last != null && (end == last.getKey() || nowMillis - last.getValue() < periodMillis)) return;
        if (samples.size() == MAX_SAMPLES) samples.pollLastEntry(); // the oldest ones decide
        samples.put(end, nowMillis);
    }

    /** Returns the time nearest to the claimed one that agrees with the samples. In both, 0 stands for unknown. */
    long arrivalMillis(long queueOffset, long claimedMillis) {
        Map.Entry<Long, Long> present = presentMillis.higherEntry(queueOffset);
        if (claimedMillis <= 0) return present == null ? 0 : present.getValue();
        Map.Entry<Long, Long> absent = absentMillis.floorEntry(queueOffset);
        long millis = absent == null ? claimedMillis : Math.max(claimedMillis, absent.getValue());
        return present == null ? millis : Math.min(millis, present.getValue());
    }
}
