package org.larchmq.server.memory;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.settings.HeapLimit;
import org.larchmq.broker.settings.HeapLimit.Level;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a {@link HeapLimit} up to date. What survives ordinary collections includes garbage, so that figure may lower the level, but
 * only a full collection may raise it. Full collections pause the broker, so they are spaced by their duration.
 */
@NullMarked
public final class HeapMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HeapMonitor.class);
    private static final long RECHECK_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long RELOAD_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_RELOAD_WAIT_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final int PAUSES_BEFORE_FULL = 3;
    private static final int PAUSES_BEFORE_RAISE = 10;
    private static final int PAUSES_BEFORE_RECHECK = 50;
    private static final int SLOWER_WHILE_NOTHING_IS_REFUSED = 6;

    interface Heap {
        /** What has survived the collections so far. */
        long survivingBytes();

        void collectAll();
    }

    private final HeapLimit limit;
    private final Heap heap;
    private final LongSupplier nanoTime;
    private long collectedAtNanos;
    private long pauseNanos;
    private volatile boolean isClosed;

    HeapMonitor(HeapLimit limit, Heap heap, LongSupplier nanoTime) {
        this.limit = limit;
        this.heap = heap;
        this.nanoTime = nanoTime;
        this.collectedAtNanos = nanoTime.getAsLong();
    }

    public static HeapMonitor start(HeapLimit limit) {
        JvmHeap heap = new JvmHeap();
        HeapMonitor monitor = new HeapMonitor(limit, heap, System::nanoTime);
        Thread thread = new Thread(
                () -> {
                    while (heap.awaitCollection() && !monitor.isClosed) monitor.measure();
                },
                "larchmq-heap");
        limit.beforeReload(() -> monitor.awaitRoomForReload(() -> LockSupport.parkNanos(RELOAD_PAUSE_NANOS)));
        thread.setDaemon(true);
        thread.start();
        return monitor;
    }

    void measure() {
        Level before = limit.level();
        long bytes = heap.survivingBytes();
        Level suspected = limit.levelOf(bytes);
        long now = nanoTime.getAsLong();
        if (suspected != Level.NORMAL && now - collectedAtNanos >= spacingNanos(before, suspected)) {
            heap.collectAll();
            collectedAtNanos = nanoTime.getAsLong();
            pauseNanos = collectedAtNanos - now;
            limit.update(heap.survivingBytes());
        } else if (suspected.compareTo(before) <= 0) {
            limit.update(bytes);
        }
        if (limit.level().compareTo(before) > 0)
            LOG.warn("LMQ320 The broker has {}. Remedy: {}", limit.describe(), HeapLimit.REMEDY);
        else if (limit.level() != before) LOG.info("The broker now has {}", limit.describe());
    }

    /** Waits until a second copy of whatever is live would stay below the limit. */
    void awaitRoomForReload(Runnable pause) {
        long deadlineNanos = nanoTime.getAsLong() + MAX_RELOAD_WAIT_NANOS;
        while (!isClosed && 2 * heap.survivingBytes() > limit.thresholdBytes(Level.FULL)) {
            if (nanoTime.getAsLong() - deadlineNanos >= 0) {
                LOG.warn(
                        "LMQ320 The broker reopens its store with {} MiB of heap still in use, and may run out of memory. Remedy: {}",
                        heap.survivingBytes() >> 20,
                        HeapLimit.REMEDY);
                return;
            }
            pause.run();
            heap.collectAll();
        }
    }

    private long spacingNanos(Level current, Level suspected) {
        if (suspected.compareTo(current) > 0)
            return (suspected.compareTo(Level.FULL) >= 0 ? PAUSES_BEFORE_FULL : PAUSES_BEFORE_RAISE) * pauseNanos;
        // without allocation there is no collection, and nobody would notice that objects were deleted
        long spacing = Math.max(RECHECK_NANOS, PAUSES_BEFORE_RECHECK * pauseNanos);
        return suspected == Level.HIGH ? SLOWER_WHILE_NOTHING_IS_REFUSED * spacing : spacing;
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
