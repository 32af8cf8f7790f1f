package org.larchmq.peerbench.load;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.peerbench.driver.Style;

/**
 * Counts and times the messages of one run. Thread-safe. Each body starts with:
 * <pre>
 * | bytes | field    | meaning                                                       |
 * |     8 | time     | nanoTime of the send; if delayed, the due time in epoch millis |
 * |     4 | stream   | if ordered: identifies producer and message group             |
 * |     4 | sequence | if ordered: position in that stream                           |
 * </pre>
 */
@NullMarked
final class Tally {
    private final Style style;
    private final LongAdder sent = new LongAdder();
    private final LongAdder received = new LongAdder();
    private final LongAdder sendErrors = new LongAdder();
    private final LongAdder violations = new LongAdder();
    private final LongAccumulator firstDeliveryNanos = new LongAccumulator(Math::min, Long.MAX_VALUE);
    private final LongAccumulator lastDeliveryNanos = new LongAccumulator(Math::max, Long.MIN_VALUE);
    private final Recorder sendNanos = new Recorder(3);
    private final Recorder deliveryNanos = new Recorder(3);
    private final List<BitSet> seenByStream;
    private volatile @Nullable Throwable failure;

    Tally(Workload workload) {
        style = workload.style;
        seenByStream = Stream.generate(BitSet::new)
                .limit(workload.producers * ProducerLoop.GROUPS)
                .toList();
    }

    void confirmed(int messages, long sentNanos) {
        sendNanos.recordValue(System.nanoTime() - sentNanos);
        sent.add(messages);
    }

    /** An asynchronous send failed, and the producer continues. */
    void sendFailed(Throwable cause) {
        if (sendErrors() == 0) cause.printStackTrace();
        sendErrors.increment();
    }

    long sendErrors() {
        return sendErrors.sum();
    }

    /** A producer stopped, which invalidates the run. */
    void failed(Throwable cause) {
        failure = cause;
    }

    void delivered(byte[] body) {
        long nowNanos = System.nanoTime();
        ByteBuffer header = ByteBuffer.wrap(body);
        long time = header.getLong();
        deliveryNanos.recordValue(Math.max(0, style == Style.DELAYED ? latenessNanos(time) : nowNanos - time));
        if (style == Style.ORDERED) checkOrder(seenByStream.get(header.getInt()), header.getInt());
        firstDeliveryNanos.accumulate(nowNanos);
        lastDeliveryNanos.accumulate(nowNanos);
        received.increment();
    }

    long sent() {
        return sent.sum();
    }

    long received() {
        return received.sum();
    }

    double receivingSeconds() {
        return (lastDeliveryNanos.get() - firstDeliveryNanos.get()) / 1e9;
    }

    void requireNoFailure() {
        if (failure != null) throw new IllegalStateException("a producer failed: " + failure, failure);
        if (sent() == 0) throw new IllegalStateException("no send was confirmed");
    }

    /** The latencies since the previous call. */
    Map<Metric, Double> takeLatencies() {
        Histogram send = sendNanos.getIntervalHistogram();
        Histogram delivery = deliveryNanos.getIntervalHistogram();
        Map<Metric, Double> millis = new EnumMap<>(Metric.class);
        if (send.getTotalCount() > 0) {
            millis.put(Metric.SEND_P50, send.getValueAtPercentile(50) / 1e6);
            millis.put(Metric.SEND_P99, send.getValueAtPercentile(99) / 1e6);
        }
        if (delivery.getTotalCount() > 0) {
            millis.put(Metric.DELIVERY_P50, delivery.getValueAtPercentile(50) / 1e6);
            millis.put(Metric.DELIVERY_P99, delivery.getValueAtPercentile(99) / 1e6);
            millis.put(Metric.DELIVERY_MAX, delivery.getMaxValue() / 1e6);
        }
        return millis;
    }

    Map<Metric, Double> violations() {
        return switch (style) {
            case DELAYED -> Map.of(Metric.EARLY, violations.doubleValue());
            case ORDERED -> Map.of(Metric.OUT_OF_ORDER, violations.doubleValue());
            default -> Map.of();
        };
    }

    private long latenessNanos(long dueMillis) {
        long nanos =
                Duration.between(Instant.ofEpochMilli(dueMillis), Instant.now()).toNanos();
        if (nanos < 0) violations.increment();
        return nanos;
    }

    /** A first delivery after a later message of its stream is a violation; a redelivery is not. */
    private void checkOrder(BitSet seen, int sequence) {
        synchronized (seen) {
            if (!seen.get(sequence) && sequence < seen.length()) violations.increment();
            seen.set(sequence);
        }
    }
}
