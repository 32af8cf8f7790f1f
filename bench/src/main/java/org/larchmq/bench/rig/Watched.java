package org.larchmq.bench.rig;

import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSContext;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.larchmq.bench.support.DurationConverter;
import org.larchmq.bench.support.Jndi;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures what administration costs senders. Turns without it alternate with turns in which a move runs, /metrics is scraped,
 * and the requests of two open console pages are made. The broker's own sampling for charts runs in both.
 */
@Command(
        name = "watched",
        description =
                "Throughput and p99 of 8 producers with and without console, scrapes and a move, beside 100,000 queues.")
final class Watched extends Rig {
    private static final int PRODUCERS = 8;
    private static final int TURN_SECONDS = 5;
    private static final int CONSOLE_SECONDS = 3;
    private static final double TOLERANCE = 0.1;
    private static final String PAGE = "destination/list?limit=50&sort=unsettled";

    @Option(names = "--queues", defaultValue = "100000", description = "each with one message")
    private int queues;

    @Option(names = "--moved", defaultValue = "100000", description = "messages of the move")
    private int moved;

    @Option(
            names = "--time",
            defaultValue = "80s",
            converter = DurationConverter.class,
            description = "of all turns; 30m shows whether memory is flat")
    private Duration time;

    private final Recorder sendMicros = new Recorder(3);
    private final Map<String, List<Double>> answerMillis = new TreeMap<>();
    private volatile boolean sending = true;
    private AdminApi api;
    private int watchedSeconds;

    @Override
    void run() throws Exception {
        BrokerProcess.Spec brokerSpec = broker(work.resolve("data"), "limits.maxDestinations=" + (queues + 100));
        BrokerProcess broker = startBroker(brokerSpec);
        ConnectionFactory factory = Jndi.connectionFactory(jndiFactory, brokerSpec.url(), "ConnectionFactory");
        api = new AdminApi(brokerSpec.data());
        api.post("destination/create", Map.of("destination", "there"));
        try (Numbered client = new Numbered(factory)) {
            client.fill(n -> "idle." + n, queues);
            client.fill(n -> "here", moved);
            underLoad(factory, broker);
            long shown = api.unsettled("here") + api.unsettled("there");
            int found = client.drain("here").size() + client.drain("there").size();
            say("of %d messages that were moved back and forth, %d were shown and %d drained", moved, shown, found);
            if (shown != moved || found != moved) failed("the figures differ from what a drain finds");
        }
        answerMillis.forEach(
                (path, all) -> say("%s: median %.0f ms, longest %.0f ms", path, median(all), Collections.max(all)));
        if (median(answerMillis.get("overview")) > 200) say("goal missed: the overview takes more than 200 ms");
        if (median(answerMillis.get(PAGE)) > 300) say("goal missed: a page of destinations takes more than 300 ms");
        broker.stop(STOP_LIMIT);
    }

    private void underLoad(ConnectionFactory factory, BrokerProcess broker) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(PRODUCERS);
        try (JMSContext consumer = factory.createContext(JMSContext.DUPS_OK_ACKNOWLEDGE)) {
            consumer.createConsumer(consumer.createQueue("load")).setMessageListener(message -> {});
            List<Future<?>> producers = new ArrayList<>();
            for (int i = 0; i < PRODUCERS; i++) producers.add(threads.submit(() -> produce(factory)));
            for (int warmUp = 0; warmUp < 4; warmUp++) turn(true);
            answerMillis.clear();
            double heapBefore = liveHeapMib(broker, "before");
            double heapHalfway = compareTurns(broker);
            double heapAfter = liveHeapMib(broker, "after");
            say("live heap: %.0f MiB before, %.0f MiB halfway, %.0f MiB after", heapBefore, heapHalfway, heapAfter);
            if (heapAfter > heapBefore * (1 + TOLERANCE) + 16) failed("the heap has grown");
            sending = false;
            for (Future<?> producer : producers) producer.get(1, TimeUnit.MINUTES);
        } finally {
            sending = false;
            threads.shutdown();
        }
    }

    private void produce(ConnectionFactory factory) {
        try (JMSContext context = factory.createContext()) {
            var producer = context.createProducer();
            var queue = context.createQueue("load");
            while (sending) {
                long began = System.nanoTime();
                producer.send(queue, new byte[1024]);
                sendMicros.recordValue((System.nanoTime() - began) / 1000);
            }
        }
    }

    /** Returns the live heap halfway in MiB, which tells caches that fill from memory that keeps growing. */
    private double compareTurns(BrokerProcess broker) throws Exception {
        double heapHalfway = 0;
        List<Double> rates = new ArrayList<>();
        List<Double> p99s = new ArrayList<>();
        for (long seconds = 0; seconds < time.toSeconds(); seconds += 2 * TURN_SECONDS) {
            Histogram alone = turn(false);
            Histogram watched = turn(true);
            say(
                    "alone %.0f/s, p99 %d us; watched %.0f/s, p99 %d us",
                    rate(alone), alone.getValueAtPercentile(99), rate(watched), watched.getValueAtPercentile(99));
            rates.add(rate(watched) / rate(alone));
            p99s.add((double) watched.getValueAtPercentile(99) / alone.getValueAtPercentile(99));
            boolean isPastHalf = 2 * (seconds + 2 * TURN_SECONDS) >= time.toSeconds();
            if (heapHalfway == 0 && isPastHalf) heapHalfway = liveHeapMib(broker, "halfway");
        }
        say(
                "watched / alone, medians of %d pairs: throughput %.2f, p99 %.2f",
                rates.size(), median(rates), median(p99s));
        if (median(rates) < 1 - TOLERANCE || median(p99s) > 1 + TOLERANCE)
            say("goal missed: administration costs senders more than a tenth");
        return heapHalfway;
    }

    private Histogram turn(boolean isWatched) throws Exception {
        long job = isWatched ? startMove() : 0;
        sendMicros.reset();
        long began = System.nanoTime();
        if (isWatched) ask("/metrics");
        for (int second = 1; second <= TURN_SECONDS; second++) {
            if (isWatched && watchedSeconds++ % CONSOLE_SECONDS == 0)
                for (String path : List.of("whoami", "overview", "history", PAGE)) ask(path);
            TimeUnit.NANOSECONDS.sleep(began + TimeUnit.SECONDS.toNanos(second) - System.nanoTime());
        }
        Histogram sends = sendMicros.getIntervalHistogram();
        if (isWatched) api.post("job/cancel", Map.of("id", job));
        return sends;
    }

    private long startMove() throws IOException, InterruptedException {
        boolean forth = api.unsettled("here") >= moved / 2;
        return AdminApi.number(
                api.post("message/move", Map.of("queue", forth ? "here" : "there", "target", forth ? "there" : "here")),
                "id");
    }

    private void ask(String path) throws IOException, InterruptedException {
        long began = System.nanoTime();
        api.get(path);
        answerMillis.computeIfAbsent(path, absent -> new ArrayList<>()).add((System.nanoTime() - began) / 1e6);
    }

    /** Leaves the sizes by class in the scratch directory. */
    private double liveHeapMib(BrokerProcess broker, String when) throws IOException, InterruptedException {
        String histogram = Shell.mustRun(
                        System.getProperty("java.home") + "/bin/jcmd", "" + broker.pid(), "GC.class_histogram")
                .strip();
        Files.writeString(work.resolve("heap-" + when + ".txt"), histogram);
        return Long.parseLong(histogram.substring(histogram.lastIndexOf(' ') + 1)) / (double) (1 << 20);
    }

    private static double rate(Histogram sends) {
        return sends.getTotalCount() * 1000.0 / (sends.getEndTimeStamp() - sends.getStartTimeStamp());
    }

    static double median(List<Double> values) {
        List<Double> sorted = values.stream().sorted().toList();
        return (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
    }
}
