package org.larchmq.broker.settings;

import org.jspecify.annotations.NullMarked;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;

/**
 * Compares the live heap with {@code limits.maxHeapPercent}. Each kind of object has a limit of its own, but objects vary in size
 * and all kinds share one heap, so this limit goes by a measurement. It only refuses growth, and never discards anything. Thread safe.
 */
@NullMarked
public final class HeapLimit {
    public static final int DEFAULT_PERCENT = 70;

    /** For a broker that shares its heap with an application. */
    public static final HeapLimit NONE = new HeapLimit(0, 100);

    public static final String REMEDY =
            "give the broker more memory (the container's limit, or -Xmx in LARCHMQ_JAVA_OPTS), or consume"
                    + " messages and delete unused destinations and subscriptions, which take heap even when empty"
                    + " (see deleteUnusedAfter)";

    /** Each level includes the restrictions of the lower ones. */
    public enum Level {
        NORMAL(100, "nothing is refused"),
        HIGH(20, "non-persistent messages go to disk"),
        NEARLY_FULL(10, "new objects, such as destinations, are refused"),
        FULL(0, "sends and new objects are refused, and consumers continue"),
        /** Reached only with data that was accepted on a larger heap. */
        OVERCOMMITTED(
                0, "sends and new consumers are refused until a restart, or until emptied destinations are deleted");

        private final int percentBelowLimit;
        private final String effect;

        Level(int percentBelowLimit, String effect) {
            this.percentBelowLimit = percentBelowLimit;
            this.effect = effect;
        }
    }

    private record Measurement(long liveBytes, Level level) {}

    private final long heapBytes;
    private final int percent;
    private volatile long reservedBytes;
    private volatile Runnable awaitRoom = () -> {};
    private volatile Measurement last = new Measurement(0, Level.NORMAL);

    public HeapLimit(long heapBytes, int percent) {
        BrokerSettings.inRange("limits.maxHeapPercent", percent, 30, 100);
        this.heapBytes = heapBytes;
        this.percent = percent;
    }

    public boolean isEnabled() {
        return heapBytes > 0;
    }

    public long heapBytes() {
        return heapBytes;
    }

    public long liveBytes() {
        return last.liveBytes;
    }

    public Level level() {
        return last.level;
    }

    /** Records the heap that a garbage collection has left in use. */
    public void update(long liveBytes) {
        last = new Measurement(liveBytes + reservedBytes, levelOf(liveBytes));
    }

    /** Counts heap that is not allocated yet as in use, from the next measurement on. */
    public void reserve(long bytes) {
        reservedBytes = bytes;
    }

    /** Names the implementation of {@link #awaitRoomForReload}. */
    public void beforeReload(Runnable awaitRoom) {
        this.awaitRoom = awaitRoom;
    }

    /** Blocks, for a bounded time, until a store that was closed can be loaded again. Closing connections still refer to its old state. */
    public void awaitRoomForReload() {
        reserve(0);
        awaitRoom.run();
    }

    public Level levelOf(long liveBytes) {
        Level reached = Level.NORMAL;
        for (Level level : Level.values()) {
            if (isEnabled() && liveBytes + reservedBytes >= thresholdBytes(level)) reached = level;
        }
        boolean isOvercommitted = liveBytes >= thresholdBytes(Level.FULL) && reservedBytes > heapBytes / 10;
        return reached == Level.OVERCOMMITTED && !isOvercommitted ? Level.FULL : reached;
    }

    public long thresholdBytes(Level level) {
        return heapBytes * Math.max(0, percent - level.percentBelowLimit) / 100;
    }

    public boolean hasReached(Level level) {
        return last.level.compareTo(level) >= 0;
    }

    public boolean isFull() {
        return hasReached(Level.FULL);
    }

    /** @throws ProtocolException LIMIT_REACHED from that level on */
    public void checkBelow(Level level) {
        if (hasReached(level)) throw new ProtocolException(ErrorCode.LIMIT_REACHED, refusal());
    }

    public String refusal() {
        return "the broker has " + describe() + "; " + REMEDY;
    }

    /** The usage and its effect, as a clause. */
    public String describe() {
        Measurement now = last;
        return (now.liveBytes >> 20) + " of " + (heapBytes >> 20)
                + " MiB of heap in use or reserved (limits.maxHeapPercent is " + percent + "), so " + now.level.effect;
    }
}
