package org.larchmq.server.monitor;

import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.*;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.larchmq.broker.session.Views.Buckets;

/** Collects the series of one scrape, and writes them in the text format of Prometheus. Not thread safe. */
public final class Exposition {
    private final Map<String, GaugeSnapshot.Builder> gauges = new HashMap<>();
    private final Map<String, CounterSnapshot.Builder> counters = new HashMap<>();
    private final MetricSnapshots.Builder all = MetricSnapshots.builder();
    private final Labels common;

    /** @param shard labels every series, if the cluster has several */
    public Exposition(Optional<String> shard) {
        common = shard.map(name -> Labels.of("shard", name)).orElse(Labels.EMPTY);
    }

    /** @param labels names and values in turn */
    public void gauge(String name, String help, double value, String... labels) {
        gauges.computeIfAbsent(
                        name, absent -> GaugeSnapshot.builder().name(name).help(help))
                .dataPoint(GaugeSnapshot.GaugeDataPointSnapshot.builder()
                        .value(value)
                        .labels(common.merge(Labels.of(labels)))
                        .build());
    }

    /** @param name without "_total" */
    public void counter(String name, String help, double value, String... labels) {
        counters.computeIfAbsent(
                        name, absent -> CounterSnapshot.builder().name(name).help(help))
                .dataPoint(CounterSnapshot.CounterDataPointSnapshot.builder()
                        .value(Math.max(0, value))
                        .labels(common.merge(Labels.of(labels)))
                        .build());
    }

    /** @param perUnit how many of the buckets' units make one unit of the metric */
    void histogram(String name, String help, Buckets buckets, double perUnit) {
        long[] counts = buckets.counts().stream().mapToLong(Long::longValue).toArray();
        double[] bounds = new double[counts.length];
        Arrays.setAll(
                bounds, i -> i == counts.length - 1 ? Double.POSITIVE_INFINITY : (buckets.firstBound() << i) / perUnit);
        var point = HistogramSnapshot.HistogramDataPointSnapshot.builder()
                .classicHistogramBuckets(ClassicHistogramBuckets.of(bounds, counts))
                .labels(common)
                .sum(buckets.sum() / perUnit);
        all.metricSnapshot(HistogramSnapshot.builder()
                .name(name)
                .help(help)
                .dataPoint(point.build())
                .build());
    }

    public byte[] text() throws IOException {
        gauges.values().forEach(gauge -> all.metricSnapshot(gauge.build()));
        counters.values().forEach(counter -> all.metricSnapshot(counter.build()));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PrometheusTextFormatWriter.create().write(out, all.build());
        return out.toByteArray();
    }
}
