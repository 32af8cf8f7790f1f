package org.larchmq.peerbench;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;
import org.larchmq.peerbench.load.Durability;
import org.larchmq.peerbench.load.Metric;
import org.larchmq.peerbench.load.Workload;

/**
 * A published comparison: what to run, and which results become bars.
 *
 * @param workloads in running order, with the latency-bound ones late, when the JVMs are warm
 */
@NullMarked
record Chart(String name, String title, List<String> targets, List<Workload> workloads, List<Chart.Group> groups) {
    record Group(Workload workload, Metric metric, String title) {}

    private static final Chart FLUSHED = new Chart(
            "flushed",
            "Persistent messages with fsync before the confirmation",
            List.of("larchmq", "artemis", "classic", "rocketmq", "kafka"),
            List.of(Workload.W3, Workload.W2, Workload.W5, Workload.W1),
            List.of(
                    new Group(Workload.W1, Metric.SENT, "1 blocking producer and 1 consumer"),
                    new Group(Workload.W2, Metric.SENT, "8 blocking producers and 4 consumers"),
                    new Group(Workload.W3, Metric.SENT, "2 asynchronous producers and 2 consumers"),
                    new Group(Workload.W5, Metric.SENT, "Transactions of 100 messages")));

    private static final Chart EXTENSIONS = new Chart(
            "extensions",
            "Extensions without fsync",
            List.of("larchmq", "artemis", "rocketmq"),
            List.of(Workload.W7, Workload.W11, Workload.W13, Workload.W12X8, Workload.W12X1, Workload.W10),
            List.of(
                    new Group(Workload.W7, Metric.SENT, "Tags: sent to a topic whose subscriber selects 1 of 10"),
                    new Group(Workload.W11, Metric.RECEIVED, "Ordering: 1000 message groups and 4 consumers"),
                    new Group(Workload.W12X1, Metric.RECEIVED, "Transactional messages: 1 producer"),
                    new Group(Workload.W12X8, Metric.RECEIVED, "Transactional messages: 8 producers"),
                    new Group(Workload.W13, Metric.SENT, "Batches of 100")));

    static Chart of(Durability durability) {
        return durability == Durability.SYNC ? FLUSHED : EXTENSIONS;
    }

    /** The input of {@code bench/charts/DrawCharts.java}. */
    static String figures(Report report) {
        StringBuilder csv = new StringBuilder("chart,title,unit,group,broker,median,lowest,highest\n");
        for (Durability durability : Durability.values()) {
            Chart chart = of(durability);
            for (Group group : chart.groups) {
                for (String target : report.targets()) {
                    report.spread(target, durability, group.workload, group.metric)
                            .ifPresent(spread -> csv.append(chart.bar(group, target, spread)));
                }
            }
        }
        return csv.toString();
    }

    private String bar(Group group, String target, Report.Spread spread) {
        return String.format(
                Locale.ROOT,
                "%s,%s,messages per second; higher is better,%s,%s,%.1f,%.1f,%.1f\n",
                name,
                title,
                group.title,
                target,
                spread.median(),
                spread.lowest(),
                spread.highest());
    }
}
