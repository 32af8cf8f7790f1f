package org.larchmq.broker.settings;

/**
 * What the event loops trade for throughput.
 *
 * @param poll             whether they stay awake for up to 50 µs while requests follow each other closely
 * @param gatherDeliveries whether deliveries wait for up to 500 µs for more, while several connections get dense streams
 */
public record LoopTuning(boolean poll, boolean gatherDeliveries) {
    public static final LoopTuning DEFAULT = new LoopTuning(true, true);
}
