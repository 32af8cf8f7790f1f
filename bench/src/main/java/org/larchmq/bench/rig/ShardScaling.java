package org.larchmq.bench.rig;

import static org.larchmq.bench.rig.ShardProcesses.MAIN;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.larchmq.bench.support.DurationConverter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@NullMarked
@Command(
        name = "shard-scaling",
        description =
                "Measures one partitioned queue on 1, 2 and 4 single-replica shards, with and without an equal bandwidth cap"
                        + " per shard. Run it under 'unshare -rn'. It fails only if a message is lost, duplicated or reordered.")
final class ShardScaling extends Rig {
    private static final int WINDOW_PER_SHARD = 256;

    @Option(names = "--cap", defaultValue = "8", description = "Mbit/s per shard and direction")
    private int capMegabits;

    @Option(
            names = "--duration",
            defaultValue = "6s",
            converter = DurationConverter.class,
            description = "of each measurement")
    private Duration duration;

    @Option(
            names = "--warm-up",
            defaultValue = "8s",
            converter = DurationConverter.class,
            description = "uncapped load after shards are added")
    private Duration warmUp;

    private record Result(double perSecond, double cpuMicros, double bytesBetweenShardsPerSecond) {}

    @Override
    void checkMachine() throws InterruptedException {
        ClusterNetwork.checkMachine();
        if (Shell.find("tc").isEmpty()) throw new RigSkipped("tc is not installed");
    }

    @Override
    void run() throws Exception {
        var network = new ClusterNetwork(this, 4);
        var cluster = new ShardProcesses(this, network);
        List<Result> uncapped = new ArrayList<>();
        List<Result> capped = new ArrayList<>();
        Duration settling = duration.dividedBy(3);
        say("%-34s %9s %6s %14s %6s %18s", "", "msg/s", "ratio", "broker us/msg", "ratio", "B/s between shards");
        for (int shards : List.of(1, 2, 4)) {
            while (cluster.names().size() < shards) cluster.add(1);
            String queue = "partitioned" + shards;
            if (shards > 1) cluster.partition(queue, cluster.names());
            report(shards + " uncapped", measure(cluster, MAIN, queue, shards, warmUp), uncapped);
            network.cap(capMegabits);
            report(shards + " capped", measure(cluster, MAIN, queue, shards, settling), capped);
            network.removeCap();
        }
        network.cap(capMegabits);
        report("4 capped, unpartitioned (control)", measure(cluster, MAIN, "whole", 1, settling), capped);
        growUnderLoad(cluster);

        cluster.partition("others", List.of("b", "c", "d"));
        report("3 capped, main idle", measure(cluster, "b", "others", 3, settling), capped);
        cluster.kill(MAIN);
        report("3 capped, main down", measure(cluster, "b", "others", 3, settling), capped);
    }

    private Result measure(ShardProcesses cluster, String entry, String queue, int shards, Duration unmeasured)
            throws IOException, InterruptedException {
        var load = new WindowedLoad(cluster.client(entry), queue, WINDOW_PER_SHARD * shards);
        Thread.sleep(unmeasured.toMillis());
        long cpuBefore = cluster.cpuNanos();
        long bytesBefore = ClusterNetwork.bytesBetweenBrokers();
        long receivedBefore = load.received();
        long began = System.nanoTime();
        Thread.sleep(duration.toMillis());
        long messages = load.received() - receivedBefore;
        double seconds = (System.nanoTime() - began) / 1e9;
        var result = new Result(
                messages / seconds,
                (cluster.cpuNanos() - cpuBefore) / 1e3 / messages,
                (ClusterNetwork.bytesBetweenBrokers() - bytesBefore) / seconds);
        load.finish();
        return result;
    }

    /** Adds a result to a series, and prints it relative to the first. */
    private void report(String label, Result result, List<Result> series) {
        series.add(result);
        Result base = series.get(0);
        say(
                "%-34s %,9.0f %6.2f %14.1f %6.2f %,18.0f",
                label,
                result.perSecond(),
                result.perSecond() / base.perSecond(),
                result.cpuMicros(),
                result.cpuMicros() / base.cpuMicros(),
                result.bytesBetweenShardsPerSecond());
    }

    private void growUnderLoad(ShardProcesses cluster) throws Exception {
        var load = new WindowedLoad(cluster.client(MAIN), "growing", WINDOW_PER_SHARD);
        long seconds = Math.max(3, 2 * duration.toSeconds());
        var change = new FutureTask<>(() -> {
            TimeUnit.SECONDS.sleep(seconds / 3);
            say("  placement set growing --shards main,b --by key");
            cluster.partition("growing", List.of(MAIN, "b"));
            return true;
        });
        new Thread(change, "placement").start();
        for (int second = 1; second <= seconds || !change.isDone(); second++) {
            long before = load.received();
            TimeUnit.SECONDS.sleep(1);
            say(
                    "  second %2d: %,6d messages, longest send %,5d ms",
                    second, load.received() - before, load.takeLongestSendMillis());
        }
        change.get();
        load.finish();
    }
}
