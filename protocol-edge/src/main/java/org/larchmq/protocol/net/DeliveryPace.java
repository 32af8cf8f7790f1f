package org.larchmq.protocol.net;

import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Lets the deliveries of a dense stream to one connection leave together. A write and the wake-up of its reader cost more than
 * everything else that is done for a small message, and with several consumers they are paid several times for each turn of the
 * loop (decision 26). Deliveries are held only while that does not stop the stream: a client whose next message depends on the
 * last one is held about once in 100 ms, to find that out. One for each connection, on the shard's loop.
 */
public final class DeliveryPace {
    /** Held deliveries are due after this time; a busy loop sends them later. Deliveries within it are a dense stream. */
    public static final long HOLD_NANOS = TimeUnit.MICROSECONDS.toNanos(500);
    /** So many bytes are worth a write of their own. */
    static final int WORTHWHILE_BYTES = 32 << 10;
    /** Nothing is held for this long after holding has stopped the stream. */
    static final long REST_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    /** A hold during which the stream goes on earns 1, so holding goes on while two of three do. */
    private static final int MISS_COST = 2, MAX_CREDIT = 32;

    private final Loop loop;
    private final Runnable release;
    private long offeredNanos;
    private long heldSinceNanos;
    private long restUntilNanos;
    private boolean isHolding;
    private boolean isDue;
    private int credit;

    /** What the connections of one loop share. */
    public static final class Loop {
        private final LongSupplier nanoTime;
        private final Consumer<Runnable> afterHold;
        private DeliveryPace lastDense;
        private long severalDenseNanos;

        /** @param afterHold runs a task on the loop after {@link #HOLD_NANOS}; null when nothing is ever held */
        public Loop(LongSupplier nanoTime, Consumer<Runnable> afterHold) {
            this.nanoTime = nanoTime;
            this.afterHold = afterHold;
            this.severalDenseNanos = nanoTime.getAsLong() - REST_NANOS;
        }

        /** Records a dense stream, and returns whether there is another. A single one costs one write a turn. */
        private boolean hasOtherThan(DeliveryPace dense, long nowNanos) {
            if (lastDense != null && lastDense != dense && nowNanos - lastDense.offeredNanos < HOLD_NANOS) {
                severalDenseNanos = nowNanos;
            }
            lastDense = dense;
            return nowNanos - severalDenseNanos < HOLD_NANOS;
        }
    }

    /** @param release told when what is held is due; {@link #holds} then answers false */
    public DeliveryPace(Loop loop, Runnable release) {
        this.loop = loop;
        this.release = release;
        this.restUntilNanos = loop.nanoTime.getAsLong();
        this.offeredNanos = restUntilNanos - HOLD_NANOS;
    }

    /** Whether output that consists of deliveries alone waits for more. Otherwise the caller sends it. */
    public boolean holds(int bytes) {
        if (isDue || bytes >= WORTHWHILE_BYTES || loop.afterHold == null) return false;
        long now = loop.nanoTime.getAsLong();
        boolean isOneOfSeveral = now - offeredNanos < HOLD_NANOS && loop.hasOtherThan(this, now);
        offeredNanos = now;
        if (isHolding) return true;
        if (!isOneOfSeveral || now - restUntilNanos < 0) return false;
        isHolding = true;
        heldSinceNanos = now;
        loop.afterHold.accept(this::holdEnds);
        return true;
    }

    /** Records that the connection's output has left, for whatever reason. */
    public void sent() {
        isDue = false;
    }

    private void holdEnds() {
        isHolding = false;
        isDue = true;
        boolean wentOn = offeredNanos - heldSinceNanos >= HOLD_NANOS / 2;
        credit = Math.max(0, Math.min(MAX_CREDIT, credit + (wentOn ? 1 : -MISS_COST)));
        if (credit == 0) restUntilNanos = loop.nanoTime.getAsLong() + REST_NANOS;
        release.run();
    }
}
