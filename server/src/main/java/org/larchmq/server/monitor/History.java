package org.larchmq.server.monitor;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import org.larchmq.broker.administration.Administrator;
import org.larchmq.broker.session.Views.Counts;
import org.larchmq.broker.session.Views.DestinationView;
import org.larchmq.broker.session.Views.Figures;

/**
 * Keeps the last hour of figures for charts: of the broker, and of the destinations whose charts were asked for most recently.
 * That takes less than 8 MiB, however many destinations there are. Any thread.
 */
public final class History {
    public static final int SAMPLE_SECONDS = 5;
    static final int MOST_SAMPLES = 3600 / SAMPLE_SECONDS;
    static final int MOST_DESTINATIONS = 100;

    private final Series total = new Series();
    private final LinkedHashMap<Address, Series> watched = new LinkedHashMap<>();

    /** The rates are averages since the sample before. */
    public record Sample(Instant at, double inPerSecond, double outPerSecond, long unsettled) {}

    public synchronized List<Sample> ofBroker() {
        return List.copyOf(total.samples);
    }

    /** Returns the samples of a destination, which is sampled from now on. */
    public synchronized List<Sample> watch(Address address, DestinationView now) {
        Series series = watched.remove(address);
        if (series == null) {
            series = new Series();
            series.add(now.counts(), now.unsettled());
        }
        watched.put(address, series);
        if (watched.size() > MOST_DESTINATIONS)
            watched.remove(watched.keySet().iterator().next());
        return List.copyOf(series.samples);
    }

    /** Takes the next samples. @throws AdminException when the broker does not answer */
    public void sample(Node node) {
        Figures figures = node.ask(Administrator::figures);
        for (Address address : addTotal(figures.counts(), figures.backlog().unsettled())) {
            try {
                add(address, node.read(shard -> shard.listings().destination(address.isTopic(), address.name())));
            } catch (AdminException e) {
                if (e.error() != AdminError.NOT_FOUND) throw e;
                forget(address);
            }
        }
    }

    /** Returns the destinations to sample. */
    synchronized List<Address> addTotal(Counts counts, long unsettled) {
        total.add(counts, unsettled);
        return List.copyOf(watched.keySet());
    }

    private synchronized void add(Address address, DestinationView now) {
        if (watched.containsKey(address)) watched.get(address).add(now.counts(), now.unsettled());
    }

    private synchronized void forget(Address address) {
        watched.remove(address);
    }

    private static final class Series {
        private final ArrayDeque<Sample> samples = new ArrayDeque<>();
        private Counts before;
        private long beforeNanos;

        void add(Counts now, long unsettled) {
            long nanos = System.nanoTime();
            if (before != null) {
                if (samples.size() == MOST_SAMPLES) samples.remove();
                samples.add(new Sample(
                        Instant.ofEpochMilli(System.currentTimeMillis()),
                        rate(now.in() - before.in(), nanos),
                        rate(now.out() - before.out(), nanos),
                        unsettled));
            }
            before = now;
            beforeNanos = nanos;
        }

        /** Counters begin again when the broker is elected again. */
        private double rate(long messages, long nanos) {
            return Math.round(Math.max(0, messages) * 1e10 / Math.max(1, nanos - beforeNanos)) / 10.0;
        }
    }
}
