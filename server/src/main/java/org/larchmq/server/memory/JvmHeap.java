package org.larchmq.server.memory;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.List;
import javax.management.JMException;
import javax.management.ObjectName;
import org.jspecify.annotations.NullMarked;
import org.slf4j.LoggerFactory;

/** The heap of this process, with any of HotSpot's collectors. */
@NullMarked
final class JvmHeap implements HeapMonitor.Heap {
    private static final long LONGEST_WAIT_MILLIS = 2_000;

    private final ReferenceQueue<Object> collected = new ReferenceQueue<>();
    private final List<MemoryPoolMXBean> pools = ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP)
            .toList();

    /** Waits for the next collection, or a few seconds. Returns false if the thread was interrupted. */
    boolean awaitCollection() {
        var sentinel = new WeakReference<>(new Object(), collected);
        try {
            collected.remove(LONGEST_WAIT_MILLIS);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } finally {
            Reference.reachabilityFence(sentinel);
        }
    }

    @Override
    public long survivingBytes() {
        long bytes = 0;
        for (MemoryPoolMXBean pool : pools) {
            // an old generation also grows in collections that do not cover it
            boolean isOld = pool.getName().contains("Old") || pool.getName().contains("Tenured");
            var usage = isOld ? pool.getUsage() : pool.getCollectionUsage();
            if (usage != null) bytes += usage.getUsed();
        }
        return bytes;
    }

    /** Unlike {@link System#gc}, the diagnostic command works with {@code -XX:+DisableExplicitGC}. */
    @Override
    public void collectAll() {
        try {
            ManagementFactory.getPlatformMBeanServer()
                    .invoke(new ObjectName("com.sun.management:type=DiagnosticCommand"), "gcRun", null, null);
        } catch (JMException e) {
            LoggerFactory.getLogger(JvmHeap.class).debug("This JVM has no diagnostic command GC.run", e);
            System.gc();
        }
    }
}
