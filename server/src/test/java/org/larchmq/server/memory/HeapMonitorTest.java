package org.larchmq.server.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.ref.Reference;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.settings.HeapLimit;
import org.larchmq.broker.settings.HeapLimit.Level;

class HeapMonitorTest implements HeapMonitor.Heap {
    private long seconds;
    private long live;
    private long garbage;
    private int collections;
    private final HeapLimit limit = new HeapLimit(100, HeapLimit.DEFAULT_PERCENT);
    private final HeapMonitor monitor = new HeapMonitor(limit, this, () -> TimeUnit.SECONDS.toNanos(seconds));

    @Override
    public long survivingBytes() {
        return live + garbage;
    }

    @Override
    public void collectAll() {
        garbage = 0;
        collections++;
        seconds++;
    }

    private Level measure(long liveNow, long garbageNow) {
        live = liveNow;
        garbage = garbageNow;
        monitor.measure();
        return limit.level();
    }

    @Test
    void garbageNeverRaisesTheLevel() {
        assertThat(measure(10, 39)).isEqualTo(Level.NORMAL);
        assertThat(collections).isZero();
        for (int more = 40; more < 90; more++) assertThat(measure(10, more)).isEqualTo(Level.NORMAL);
    }

    @Test
    void aLeaderGetsTimeToRenewItsLeaseBetweenCollections() {
        for (int i = 0; i < 5; i++) assertThat(measure(69, 2)).isEqualTo(Level.NEARLY_FULL);
        assertThat(collections).isOne();
        seconds += 3;
        assertThat(measure(70, 0)).isEqualTo(Level.FULL);
    }

    @Test
    void anIdleBrokerNoticesDeletionsWithFewCollections() {
        for (; seconds < 1_000; seconds++) assertThat(measure(75, 0)).isEqualTo(Level.FULL);
        assertThat(collections).isLessThanOrEqualTo(20);
        seconds += 50;
        assertThat(measure(10, 65)).isEqualTo(Level.NORMAL);
    }

    @Test
    void aReloadWaitsOnlyWhileASecondCopyWouldNotFit() {
        live = 35;
        monitor.awaitRoomForReload(() -> {});
        assertThat(collections).isZero();
        live = 60;
        monitor.awaitRoomForReload(() -> live = collections < 2 ? 60 : 5);
        assertThat(collections).isEqualTo(3);
    }

    @Test
    void aReloadDoesNotWaitForever() {
        live = 60;
        monitor.awaitRoomForReload(() -> {});
        assertThat(seconds).isEqualTo(30);
    }

    @Test
    void theRealHeapIncludesWhatIsReachable() {
        var heap = new JvmHeap();
        byte[] reachable = new byte[64 << 20];
        heap.collectAll();
        assertThat(heap.survivingBytes())
                .isBetween((long) reachable.length, Runtime.getRuntime().maxMemory());
        Reference.reachabilityFence(reachable);
    }
}
