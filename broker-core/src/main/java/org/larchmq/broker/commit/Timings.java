package org.larchmq.broker.commit;

import java.util.Arrays;
import java.util.function.LongSupplier;
import org.larchmq.broker.session.SessionOutput;
import org.larchmq.broker.session.Views;
import org.larchmq.broker.session.Views.Buckets;
import org.larchmq.store.io.Clock;

/** Measures flushes and a sample of sends, without reading the clock for each message. Shard thread only. */
public final class Timings {
    private static final long FIRST_BOUND_NANOS = 62_500;
    private static final long FIRST_BOUND_BYTES = 256;
    private static final int SAMPLED_SENDS = 64;

    private final Clock clock;
    private final Histogram flushNanos = new Histogram(FIRST_BOUND_NANOS);
    private final Histogram flushBytes = new Histogram(FIRST_BOUND_BYTES);
    private final Histogram sendNanos = new Histogram(FIRST_BOUND_NANOS);
    private int sends;

    public Timings(Clock clock) {
        this.clock = clock;
    }

    /** Returns a flusher that measures another one. */
    public Flusher measuring(Flusher flusher, LongSupplier unflushedBytes) {
        return (force, done) -> {
            long began = clock.nanoTime();
            flushBytes.add(unflushedBytes.getAsLong());
            flusher.flush(force, failure -> {
                flushNanos.add(clock.nanoTime() - began);
                done.accept(failure);
            });
        };
    }

    /** Notes that a message waits for its confirmation; one in 64 is timed. */
    public void sent(CommitCycle cycle, SessionOutput sender) {
        if ((sends++ & SAMPLED_SENDS - 1) != 0) return;
        long began = clock.nanoTime();
        cycle.whenCommitted(sender, () -> sendNanos.add(clock.nanoTime() - began));
    }

    public Views.Latencies snapshot() {
        return new Views.Latencies(flushNanos.snapshot(), flushBytes.snapshot(), sendNanos.snapshot());
    }

    private static final class Histogram {
        private final long firstBound;
        private final long[] counts = new long[17];
        private long sum;

        Histogram(long firstBound) {
            this.firstBound = firstBound;
        }

        void add(long value) {
            int bucket = 0;
            while (bucket < counts.length - 1 && value > firstBound << bucket) bucket++;
            counts[bucket]++;
            sum += value;
        }

        Buckets snapshot() {
            return new Buckets(firstBound, Arrays.stream(counts).boxed().toList(), sum);
        }
    }
}
