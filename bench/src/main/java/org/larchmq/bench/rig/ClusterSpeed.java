package org.larchmq.bench.rig;

import jakarta.jms.JMSException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import org.larchmq.bench.perf.Traffic;
import org.larchmq.bench.rig.ClusterProcesses.Node;
import org.larchmq.bench.rig.Goals.Goal;
import org.larchmq.bench.support.DurationConverter;
import org.larchmq.bench.support.Jndi;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "cluster-speed",
        description = "Compare throughput and CPU time of a standalone broker and a cluster of three.")
final class ClusterSpeed extends Rig {
    private static final int BROKERS = 3;
    private static final int LEAST_ASYNC_PER_SECOND = 80_000;
    private static final double LEAST_SHARE_OF_8 = 0.5, LEAST_SHARE_OF_1 = 0.4;
    private static final double MOST_FOLLOWER_SHARE = 0.6, MOST_IDLE_PERCENT = 2;
    /** A steady load that falls below this part of its rate was not the load that was asked for. */
    static final double LEAST_SHARE_OF_RATE = 0.98;

    enum Part {
        ASYNC,
        BLOCKING_8,
        BLOCKING_1,
        STEADY,
        IDLE
    }

    @Option(names = "--parts", split = ",", description = "${COMPLETION-CANDIDATES}")
    private List<Part> parts = List.of(Part.values());

    @Option(names = "--rounds", defaultValue = "5", description = "of each part but IDLE; the median counts")
    private int rounds;

    @Option(
            names = "--first-warm-up",
            defaultValue = "30s",
            converter = DurationConverter.class,
            description = "unmeasured time before the first round of a part")
    private Duration firstWarmUp;

    @Option(
            names = "--warm-up",
            defaultValue = "2s",
            converter = DurationConverter.class,
            description = "unmeasured time before the other rounds")
    private Duration warmUp;

    @Option(
            names = "--time",
            defaultValue = "10s",
            converter = DurationConverter.class,
            description = "of one measurement")
    private Duration time;

    @Option(names = "--producers", defaultValue = "2", description = "of ASYNC and STEADY")
    private int producers;

    @Option(names = "--window", defaultValue = "1000", description = "sends in flight per asynchronous producer")
    private int window;

    @Option(names = "--consumers", defaultValue = "2", description = "that drain the queue; with 0 it fills the disk")
    private int consumers;

    @Option(names = "--rate", defaultValue = "20000", description = "messages/s of STEADY")
    private int rate;

    @Option(names = "--idle", defaultValue = "5000", description = "connections of IDLE")
    private int idle;

    @Option(
            names = "--idle-time",
            defaultValue = "60s",
            converter = DurationConverter.class,
            description = "of the measurement of IDLE; the default has two heartbeats of each connection")
    private Duration idleTime;

    @Mixin
    private final Goals goals = new Goals();

    private ClusterProcesses cluster;
    private BrokerProcess alone;

    /** @param processorMicros per message, of each broker: the leader first, then the busier follower */
    private record Measured(double perSecond, List<Double> processorMicros) {
        static Measured median(List<Measured> all) {
            List<Double> micros = IntStream.range(0, all.get(0).processorMicros.size())
                    .mapToObj(broker -> medianOf(all, each -> each.processorMicros.get(broker)))
                    .toList();
            return new Measured(medianOf(all, Measured::perSecond), micros);
        }

        @Override
        public String toString() {
            List<String> micros = processorMicros.stream()
                    .map(each -> String.format(Locale.ROOT, "%.1f", each))
                    .toList();
            return String.format(Locale.ROOT, "%,7.0f/s at %s µs", perSecond, String.join(" + ", micros));
        }
    }

    private static double medianOf(List<Measured> all, ToDoubleFunction<Measured> figure) {
        return Goals.median(all.stream().map(figure::applyAsDouble).toList());
    }

    @Override
    void run() throws Exception {
        cluster = new ClusterProcesses(this, BROKERS, null, false);
        cluster.start();
        say("µs are processor time per message; of a cluster: leader + busier follower + other follower");
        for (Part part : parts) {
            progress(parts.indexOf(part), parts.size());
            switch (part) {
                case ASYNC -> async();
                case BLOCKING_8 -> blocking(part, 8, LEAST_SHARE_OF_8);
                case BLOCKING_1 -> blocking(part, 1, LEAST_SHARE_OF_1);
                case STEADY -> steady();
                case IDLE -> idle();
            }
        }
        if (alone != null) alone.stop(STOP_LIMIT);
        cluster.compareAndStop();
    }

    private void async() throws InterruptedException, JMSException {
        double perSecond = inTurn(Part.ASYNC, new Traffic.Shape(producers, consumers, window, 0))
                .replicatedPerSecond();
        String text = "%,.0f asynchronous sends/s are replicated; at least %,d";
        goals.judge(this, Goal.of(perSecond >= LEAST_ASYNC_PER_SECOND, text, perSecond, LEAST_ASYNC_PER_SECOND));
    }

    private void blocking(Part part, int senders, double leastShare) throws InterruptedException, JMSException {
        double share = inTurn(part, new Traffic.Shape(senders, consumers, 0, 0)).share();
        String text = "%s has %.2f of the rate of a broker alone; at least %.1f";
        goals.judge(this, Goal.of(share >= leastShare, text, part, share, leastShare));
    }

    /** @param share the median of the rounds' ratios, in which a machine that changes from minute to minute cancels out */
    private record Compared(double replicatedPerSecond, double share) {}

    private Compared inTurn(Part part, Traffic.Shape shape) throws InterruptedException, JMSException {
        if (alone == null) alone = startBroker(broker(work.resolve("alone")).at(cluster.freePort()));
        List<Measured> single = new ArrayList<>();
        List<Measured> replicated = new ArrayList<>();
        List<Double> shares = new ArrayList<>();
        for (int round = 1; round <= rounds; round++) {
            Measured one = measure(alone.spec().url(), List.of(alone), shape, round);
            Measured three = measureCluster(shape, round);
            single.add(one);
            replicated.add(three);
            shares.add(three.perSecond / one.perSecond);
            say("%-10s round %d   alone %s   cluster %s", part, round, one, three);
        }
        Measured median = Measured.median(replicated);
        double share = Goals.median(shares);
        say("%-10s median    alone %s   cluster %s   ratio %.2f", part, Measured.median(single), median, share);
        return new Compared(median.perSecond, share);
    }

    private void steady() throws InterruptedException, JMSException {
        List<Measured> all = new ArrayList<>();
        for (int round = 1; round <= rounds; round++) {
            all.add(measureCluster(new Traffic.Shape(producers, consumers, window, rate), round));
            say("%-10s round %d   cluster %s", Part.STEADY, round, all.get(round - 1));
        }
        Measured median = Measured.median(all);
        say("%-10s median    cluster %s", Part.STEADY, median);
        double share = medianOf(all, each -> each.processorMicros.get(1) / each.processorMicros.get(0));
        boolean isMet = share <= MOST_FOLLOWER_SHARE && median.perSecond >= LEAST_SHARE_OF_RATE * rate;
        String text =
                "the busier follower uses %.2f of its leader's processor time at %,.0f messages/s; at most %.1f at %,d";
        goals.judge(this, Goal.of(isMet, text, share, median.perSecond, MOST_FOLLOWER_SHARE, rate));
    }

    /** Returns when both followers are in step again, so that none takes processor time from the next measurement. */
    private Measured measureCluster(Traffic.Shape shape, int round) throws InterruptedException, JMSException {
        Node leader = cluster.awaitLeader();
        Measured measured = measure(leader.url(), leaderFirst(leader), shape, round);
        cluster.awaitInStep();
        return measured;
    }

    private List<BrokerProcess> leaderFirst(Node leader) {
        return cluster.nodes().stream()
                .sorted(Comparator.comparing(node -> node != leader))
                .map(node -> node.process)
                .toList();
    }

    /** The URL does not fail over, so that an election in the middle fails the rig. */
    private Measured measure(String url, List<BrokerProcess> brokers, Traffic.Shape shape, int round)
            throws InterruptedException, JMSException {
        try (var traffic = new Traffic(Jndi.connectionFactory(jndiFactory, url, "ConnectionFactory"), shape)) {
            Thread.sleep((round == 1 ? firstWarmUp : warmUp).toMillis());
            traffic.take();
            List<Double> seconds = processorSecondsWithin(time, brokers);
            Traffic.Interval interval = traffic.take();
            String wrong = traffic.finish();
            if (!wrong.isEmpty()) throw new RigException("the load on " + url + " has failed: " + wrong);
            List<Double> micros =
                    seconds.stream().map(each -> each * 1e6 / interval.sent()).toList();
            return new Measured(interval.sentPerSecond(), micros);
        }
    }

    /** Returns the time of the first broker, and then those of the others, the longest first. */
    private static List<Double> processorSecondsWithin(Duration duration, List<BrokerProcess> brokers)
            throws InterruptedException {
        List<Duration> before =
                brokers.stream().map(BrokerProcess::processorTime).toList();
        Thread.sleep(duration.toMillis());
        List<Double> seconds = new ArrayList<>();
        for (int i = 0; i < brokers.size(); i++)
            seconds.add(brokers.get(i).processorTime().minus(before.get(i)).toNanos() / 1e9);
        seconds.subList(1, seconds.size()).sort(Comparator.reverseOrder());
        return seconds;
    }

    private void idle() throws InterruptedException {
        Node leader = cluster.awaitLeader();
        try (IdleConnections.Elsewhere connections = IdleConnections.elsewhere(jndiFactory, leader.url(), idle)) {
            atEnd(connections::close);
            Thread.sleep(firstWarmUp.toMillis());
            List<Double> percent = processorSecondsWithin(idleTime, leaderFirst(leader)).stream()
                    .map(seconds -> 100 * seconds * 1e9 / idleTime.toNanos())
                    .toList();
            if (cluster.awaitLeader() != leader) throw new RigException("the idle cluster has changed its leader");
            double sum = percent.stream().mapToDouble(Double::doubleValue).sum();
            say("%-10s %.2f + %.2f + %.2f %% of a core", Part.IDLE, percent.get(0), percent.get(1), percent.get(2));
            String text = "three brokers with %,d idle connections use %.2f %% of a core together; below %.0f %%";
            goals.judge(this, Goal.of(sum < MOST_IDLE_PERCENT, text, idle, sum, MOST_IDLE_PERCENT));
        }
    }
}
