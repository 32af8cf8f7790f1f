package org.larchmq.peerbench.load;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Cumulative CPU time and disk flushes. They reveal a busy machine, or a "sync" broker that does not flush. */
@NullMarked
record ResourceUsage(double brokerSeconds, double clientSeconds, double machineSeconds, long flushes, long atNanos) {
    private static final double TICKS_PER_SECOND = 100;
    private static final int FLUSHES_COLUMN = 18;

    /** In /proc/stat: user, nice, system, irq, softirq and steal. */
    private static final List<Integer> BUSY_COLUMNS = List.of(1, 2, 3, 6, 7, 8);

    static ResourceUsage sample(List<Long> brokerPids) throws IOException {
        double broker = brokerPids.stream()
                .flatMap(pid -> ProcessHandle.of(pid).stream())
                .mapToDouble(ResourceUsage::cpuSeconds)
                .sum();
        String[] ticks = table("/proc/stat").get(0);
        long busyTicks = BUSY_COLUMNS.stream()
                .mapToLong(column -> Long.parseLong(ticks[column]))
                .sum();
        long flushes = table("/proc/diskstats").stream()
                .filter(disk -> disk.length > FLUSHES_COLUMN && Files.exists(Path.of("/sys/block", disk[2], "device")))
                .mapToLong(disk -> Long.parseLong(disk[FLUSHES_COLUMN]))
                .sum();
        return new ResourceUsage(
                broker, cpuSeconds(ProcessHandle.current()), busyTicks / TICKS_PER_SECOND, flushes, System.nanoTime());
    }

    double secondsAgo() {
        return (System.nanoTime() - atNanos) / 1e9;
    }

    Map<Metric, Double> since(ResourceUsage start, long messages) {
        double seconds = (atNanos - start.atNanos) / 1e9;
        double broker = brokerSeconds - start.brokerSeconds;
        double client = clientSeconds - start.clientSeconds;
        return Map.of(
                Metric.BROKER_CPU, broker * 1e6 / Math.max(1, messages),
                Metric.CLIENT_CPU, client * 1e6 / Math.max(1, messages),
                Metric.OTHER_CORES, (machineSeconds - start.machineSeconds - broker - client) / seconds,
                Metric.FLUSHES, (flushes - start.flushes) / seconds);
    }

    private static double cpuSeconds(ProcessHandle process) {
        return process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos() / 1e9;
    }

    private static List<String[]> table(String file) throws IOException {
        return Files.readAllLines(Path.of(file)).stream()
                .map(line -> line.strip().split(" +"))
                .toList();
    }
}
