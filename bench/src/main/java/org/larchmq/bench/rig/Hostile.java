package org.larchmq.bench.rig;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.larchmq.bench.hostile.Attacker;
import org.larchmq.bench.hostile.Pings;
import org.larchmq.bench.rig.LatenciesBeside.Latencies;
import org.larchmq.bench.support.DurationConverter;
import org.larchmq.bench.support.Jndi;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "hostile",
        description = "Run a misbehaving client beside normal ones; verify their messages and measure their latency.")
final class Hostile extends Rig {
    @Option(
            names = "--time",
            defaultValue = "10m",
            converter = DurationConverter.class,
            description = "how long it is measured: alone, beside busy processors and beside an attack, in turn")
    private Duration time;

    @Option(
            names = "--each",
            defaultValue = "15s",
            converter = DurationConverter.class,
            description = "how long each attack lasts")
    private Duration each;

    @Option(
            names = "--alone",
            defaultValue = "4s",
            converter = DurationConverter.class,
            description = "how long the honest clients are alone before each attack")
    private Duration alone;

    @Option(
            names = "--control",
            defaultValue = "2s",
            converter = DurationConverter.class,
            description =
                    "how long they work beside a process that keeps its processor busy, as the hostile client may, and does"
                            + " not touch the broker, before each attack; 0s for not at all")
    private Duration control;

    @Option(
            names = "--warm-up",
            defaultValue = "20s",
            converter = DurationConverter.class,
            description = "how long the honest clients work before anything is measured")
    private Duration warmUp;

    @Option(
            names = "--only",
            defaultValue = "",
            description = "attacks whose name contains what this regular expression matches")
    private String only;

    @Option(names = "--honest", defaultValue = "8", description = "honest clients")
    private int honest;

    @Option(names = "--rate", defaultValue = "50", description = "round trips/s of each honest client")
    private int perSecond;

    @Option(
            names = "--factor",
            defaultValue = "2",
            description = "p99 of the honest clients may be so many times that alone")
    private double factor;

    private static final long MAX_MICROS = TimeUnit.MINUTES.toMicros(2);

    private final LatenciesBeside latencies = new LatenciesBeside();

    @Override
    void run() throws Exception {
        BrokerProcess broker = startBroker(broker(work.resolve("data")));
        var factory = Jndi.connectionFactory(jndiFactory, "tcp://127.0.0.1:" + port, "ConnectionFactory");
        say("the hostile client runs as if on another machine: %s", String.join(" ", OtherMachine.prefix()));
        try (HonestClients clients = new HonestClients(factory, honest, perSecond);
                Pings pings = new Pings(port)) {
            Thread.sleep(warmUp.toMillis());
            attack(broker, clients, pings);
            for (String trouble : clients.troubles()) failed("an honest client had trouble: %s", trouble);
            if (!pings.trouble().isEmpty()) failed("%s", pings.trouble());
        }
        report();
        if (!broker.isAlive()) throw new RigException("the broker ended:\n" + broker.lastLines(15));
        say("the broker's memory: at most %,d MiB", broker.peakResidentBytes() >> 20);
        figures(broker.spec()).afterConsumers(HonestClients.ownQueues(honest));
        checkAndStop(broker);
        if (broker.exitCode() != 0 && broker.exitCode() != 143)
            failed("the broker's exit code is %d", broker.exitCode());
    }

    private void attack(BrokerProcess broker, HonestClients clients, Pings pings) throws Exception {
        Process attacker =
                new ProcessBuilder(command()).redirectErrorStream(true).start();
        atEnd(attacker::destroyForcibly);
        clients.takeLatencies();
        pings.takeLatencies();
        try (var lines = new BufferedReader(new InputStreamReader(attacker.getInputStream(), StandardCharsets.UTF_8))) {
            String line;
            while ((line = lines.readLine()) != null) {
                Latencies now = new Latencies(clients.takeLatencies(), pings.takeLatencies());
                int end = line.indexOf(Attacker.SEPARATOR);
                if (end < 0) {
                    say("the hostile client says: %s", line);
                    continue;
                }
                latencies.add(line.substring(0, end), now);
                say("%s%n    %s", shortened(line), now);
                if (line.contains(Attacker.VIOLATION)) failed("%s", line);
                if (!broker.isAlive()) throw new RigException("the broker ended:\n" + broker.lastLines(15));
            }
        }
        if (!attacker.waitFor(30, TimeUnit.SECONDS)) throw new RigException("the hostile client does not end");
    }

    private void report() {
        Latencies before = latencies.beside(Attacker.NOTHING);
        long late = before == null ? MAX_MICROS : (long) (factor * before.p99Micros());
        say("by what went on beside %d honest clients; late is a round trip of more than %,d µs:", honest, late);
        latencies.lines(late).forEach(line -> say("%s", line));
        Latencies busy = latencies.beside(Attacker.BUSY);
        Latencies during = latencies.besideAllBut(List.of(Attacker.NOTHING, Attacker.BUSY));
        if (during == null) throw new RigException("there was no attack; is --only the name of one?");
        say("%-52s %s", "all attacks", during);
        if (before == null) return;
        if (busy != null) say("p99 beside busy processors is %.2f of that alone", ratio(busy, before));
        double ratio = ratio(during, before);
        say("p99 beside the attacks is %.2f of that alone", ratio);
        if (ratio > factor) say("goal missed: p99 of the honest clients is %.2f times that alone", ratio);
    }

    private static double ratio(Latencies some, Latencies before) {
        return (double) some.p99Micros() / before.p99Micros();
    }

    private static String shortened(String line) {
        return line.length() <= 200 ? line : line.substring(0, 197) + "...";
    }

    private List<String> command() {
        List<String> command = OtherMachine.java("attacker", "--port=" + port, "--seed=" + seed, "--only=" + only);
        command.addAll(List.of("--time=" + time.toMillis() + "ms", "--each=" + each.toMillis() + "ms"));
        command.addAll(List.of("--nothing=" + alone.toMillis() + "ms", "--busy=" + control.toMillis() + "ms"));
        return command;
    }
}
