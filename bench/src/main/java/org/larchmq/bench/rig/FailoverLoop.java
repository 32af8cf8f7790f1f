package org.larchmq.bench.rig;

import java.time.Duration;
import java.util.TreeMap;
import org.larchmq.checker.HistoryRecord;
import org.larchmq.checker.HistoryWriter;
import org.larchmq.checker.Op;
import org.larchmq.checker.Phase;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "failover-loop",
        description = "Kill the broker under failover clients; verify J1-J8 and J10, and that no send is in doubt.")
final class FailoverLoop extends Rig {
    /** Nothing of a dead broker's is delivered after nothing was for this long. */
    private static final Duration IN_HAND = Duration.ofMillis(200);

    @Option(names = "--cycles", defaultValue = "50", description = "kills")
    private int cycles;

    @Option(names = "--producers", defaultValue = "8", description = "a quarter of them transacted")
    private int producers;

    @Option(names = "--rate", defaultValue = "150", description = "messages/s of each producer; 0: flat out")
    private int rate;

    @Option(names = "--size", defaultValue = "512", description = "bytes of a body")
    private int sizeBytes;

    @Option(names = "--up-min", defaultValue = "500", description = "shortest life of a broker in ms")
    private int upMinMillis;

    @Option(names = "--up-max", defaultValue = "2500", description = "longest life of a broker in ms")
    private int upMaxMillis;

    @Override
    void run() throws Exception {
        HistoryWriter history = openHistory("failover-loop");
        BrokerProcess.Spec broker = broker(work.resolve("data"), MixedLoad.WITHOUT_WAITS);
        String url = "failover:(" + broker.url() + ")?initialReconnectDelay=50ms&maxReconnectDelay=500ms";
        BrokerProcess running = startBroker(broker);
        var load = new SteadyLoad(
                new SteadyLoad.Settings(jndiFactory, url, producers, rate, sizeBytes), history, random.nextLong());
        load.startAndAwait();
        for (int cycle = 1; cycle <= cycles; cycle++) {
            progress(cycle - 1, cycles);
            int upMillis = upMinMillis + random.nextInt(Math.max(1, upMaxMillis - upMinMillis));
            if (running.awaitEnd(Duration.ofMillis(upMillis)))
                throw new RigException(
                        "the broker ended by itself with " + running.exitCode() + ":\n" + running.lastLines(15));
            history.write(HistoryRecord.of(Op.BROKER_KILL, Phase.INFO)
                    .note("cycle " + cycle)
                    .build());
            running.kill();
            Drain.awaitQuiet(history, IN_HAND); // what the clients had in their hands is the killed broker's
            history.write(HistoryRecord.of(Op.BROKER_START, Phase.INVOKE).build());
            running = startBroker(broker);
            history.write(HistoryRecord.of(Op.BROKER_START, Phase.OK).build());
            say(
                    "cycle %3d/%d   up %,5d ms   ready again in %.2f s   sends %,d   history %,d records",
                    cycle, cycles, upMillis, running.secondsToReady(), load.sends(), history.records());
            load.awaitMoving();
        }
        Drain.Result drained = load.finish(new Client(jndiFactory, broker.url(), history), quiet, figures(broker));
        running.stop(STOP_LIMIT);
        say("drained at the end: %s", new TreeMap<>(drained.messages()));
        load.conclude(this);
        conclude(cycles + " kills under failover", judge(history));
    }
}
