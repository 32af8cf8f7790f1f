package org.larchmq.broker.guard;

import java.util.function.BooleanSupplier;
import org.larchmq.broker.session.Budget;
import org.larchmq.broker.settings.HeapLimit;

/**
 * Bounds the heap that the {@link OpenObject}s of all connections take. Until it ends, a connection counts with the most
 * objects of each kind that it had at once, because its hash tables do not shrink. Shard thread only.
 *
 * <pre>
 * | a connection                  | may grow                                    |
 * | up to 16 KiB                  | always; network.maxConnections bounds these |
 * | while the heap is full        | until an eighth of the limit is used        |
 * | of a user without permissions | until a quarter of the limit is used        |
 * | beyond 256 KiB                | until three quarters are used               |
 * | any other                     | until all is used                           |
 * </pre>
 */
final class ObjectMemory {
    private static final int UNCOUNTED_BYTES = 16 << 10;
    private static final int MODEST_BYTES = 256 << 10;

    private final long limitBytes;
    private final HeapLimit heap;
    private long usedBytes;

    ObjectMemory(long heapBytes, HeapLimit heap) {
        this.heap = heap;
        this.limitBytes = heapBytes / 4;
    }

    Budget budget() {
        return new Budget(
                "open objects of connections",
                usedBytes,
                limitBytes,
                "bytes",
                "1/4 of the heap, large connections 3/4 of it");
    }

    private static long counted(long bytes) {
        return Math.max(0, bytes - UNCOUNTED_BYTES);
    }

    /** The objects of one connection. */
    final class Share {
        private final BooleanSupplier hasPermissions;
        private final int[] most = new int[OpenObject.values().length];
        private long bytes;

        Share(BooleanSupplier hasPermissions) {
            this.hasPermissions = hasPermissions;
        }

        /** Reserves memory for so many objects of a kind at once. Returns false when there is not enough. */
        boolean reserve(OpenObject kind, int count) {
            int more = count - most[kind.ordinal()];
            if (more <= 0) return true;
            long wantedBytes = bytes + (long) more * kind.sizeBytes;
            long moreBytes = counted(wantedBytes) - counted(bytes);
            if (moreBytes > 0 && usedBytes + moreBytes > limitFor(wantedBytes)) return false;
            usedBytes += moreBytes;
            bytes = wantedBytes;
            most[kind.ordinal()] = count;
            return true;
        }

        private long limitFor(long wantedBytes) {
            if (heap.isFull()) return limitBytes / 8;
            if (!hasPermissions.getAsBoolean()) return limitBytes / 4;
            return wantedBytes > MODEST_BYTES ? limitBytes / 4 * 3 : limitBytes;
        }

        /** Gives everything back. Call once. */
        void ended() {
            usedBytes -= counted(bytes);
        }
    }
}
