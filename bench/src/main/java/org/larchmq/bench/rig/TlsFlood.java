package org.larchmq.bench.rig;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.HdrHistogram.Histogram;
import org.larchmq.bench.support.Jndi;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures what a peer that abuses TLS costs honest clients, in turns with and without it. */
@Command(
        name = "tls-flood",
        description = "Measure the p99 of 8 TLS clients during floods of key updates and 1,000 half-open handshakes.")
final class TlsFlood extends Rig {
    private static final int HONEST = 8;
    private static final int PER_SECOND = 50;
    private static final double FACTOR = 2;
    private static final Duration WARM_UP = Duration.ofSeconds(15);

    @Option(names = "--turns", defaultValue = "8", description = "attacks of 8 s, each after a rest as long")
    private int turns;

    /** The p99 of each attack over that of the rest before it. One stall of the machine would decide a p99 of all turns. */
    private final List<Double> ratios = new ArrayList<>();

    @Override
    void run() throws Exception {
        Path files = work.resolve("certificates");
        Path certificate = files.resolve("certificate.pem");
        larchmq("tls", "self-signed", files.toString(), "--name", "localhost");
        int tlsPort = port + 3;
        BrokerProcess broker = startBroker(
                broker(work.resolve("data"), "tls.certificate=" + certificate, "tls.key=" + files.resolve("key.pem")));
        String url = "tls://localhost:" + tlsPort + "?trust=" + certificate;
        try (var clients =
                new HonestClients(Jndi.connectionFactory(jndiFactory, url, "ConnectionFactory"), HONEST, PER_SECOND)) {
            Thread.sleep(WARM_UP.toMillis());
            attack(clients, tlsPort, certificate);
            for (String trouble : clients.troubles()) failed("an honest client had trouble: %s", trouble);
        }
        double ratio = Watched.median(ratios);
        say("p99 beside an attack / alone, median of %d pairs: %.2f", ratios.size(), ratio);
        if (ratio >= FACTOR) say("goal missed: p99 of the honest clients is %.2f times that alone", ratio);
        checkAndStop(broker);
    }

    private void attack(HonestClients clients, int tlsPort, Path certificate) throws IOException, InterruptedException {
        List<String> command = OtherMachine.java("tls-attacker", "" + tlsPort, certificate.toString(), "" + turns);
        Process attacker = new ProcessBuilder(command).redirectErrorStream(true).start();
        atEnd(attacker::destroyForcibly);
        clients.takeLatencies();
        double aloneMicros = Double.NaN;
        try (BufferedReader lines = attacker.inputReader()) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                Histogram turn = clients.takeLatencies();
                if (line.equals(TlsAttacker.RESTED)) aloneMicros = turn.getValueAtPercentile(99);
                else ratios.add(turn.getValueAtPercentile(99) / aloneMicros);
                say("%s: p99 %,d µs, longest %,d µs", line, turn.getValueAtPercentile(99), turn.getMaxValue());
            }
        }
        if (attacker.waitFor() != 0) throw new RigException("the hostile process has failed; see its lines above");
    }
}
