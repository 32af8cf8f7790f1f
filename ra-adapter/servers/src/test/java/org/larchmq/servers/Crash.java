package org.larchmq.servers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.larchmq.jms.LarchXAConnectionFactory;
import org.larchmq.servers.process.FrameGate;
import org.larchmq.servers.process.TestBed;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Kills the server, the broker or both while the broker has prepared a branch. */
final class Crash {
    /** {@code -Dkills=10} repeats each test. */
    static final int KILLS = Integer.getInteger("kills", 1);

    private static final Logger LOG = LoggerFactory.getLogger(Crash.class);
    static final Duration PATIENCE = Duration.ofSeconds(60);

    private Crash() {}

    /**
     * Places an order, and starts the server again when it is dead.
     *
     * @param branch which branch at the broker it is about, counted from 1
     */
    static void during(TestBed bed, OrderClient orders, String order, FrameGate.Moment moment, int branch)
            throws Exception {
        killServer(bed, orders, order, moment, branch);
        bed.server().start();
    }

    /** Kills the broker too, after the server's decision, and starts it only when the server has tried to recover without it. */
    static void ofBoth(TestBed bed, OrderClient orders, String order, int branch) throws Exception {
        killServer(bed, orders, order, FrameGate.Moment.DECIDED, branch);
        bed.broker().kill();
        bed.server().start();
        await().atMost(PATIENCE).until(bed.server()::hasMissedTheBroker);
        bed.broker().start();
    }

    private static void killServer(TestBed bed, OrderClient orders, String order, FrameGate.Moment moment, int branch)
            throws Exception {
        CompletableFuture<Integer> placed = placeUntil(bed, orders, order, moment, branch);
        bed.server().kill();
        placed.exceptionally(e -> 0)
                .get(PATIENCE.toSeconds(), TimeUnit.SECONDS); // the server has died before its answer
    }

    /** Kills and restarts only the broker. */
    static void ofBroker(TestBed bed, OrderClient orders, String order, FrameGate.Moment moment, int branch)
            throws Exception {
        CompletableFuture<Integer> placed = placeUntil(bed, orders, order, moment, branch);
        bed.broker().kill();
        bed.broker().start();
        placed.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    private static CompletableFuture<Integer> placeUntil(
            TestBed bed, OrderClient orders, String order, FrameGate.Moment moment, int branch)
            throws InterruptedException {
        CountDownLatch stopped = bed.gate().stopAt(moment, branch);
        CompletableFuture<Integer> placed = CompletableFuture.supplyAsync(() -> orders.place(order));
        assertThat(stopped.await(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
        await().atMost(PATIENCE).until(() -> inDoubt(bed) == 1);
        return placed;
    }

    /** Waits until nothing is in doubt any more, and says how long it took since the server runs. */
    static void awaitRecovery(TestBed bed, Callable<Boolean> isRecovered) {
        long begin = System.nanoTime();
        await().atMost(PATIENCE).until(isRecovered);
        LOG.info("{} has recovered after {} ms", bed.server(), (System.nanoTime() - begin) / 1_000_000);
    }

    /** Returns how many branches are prepared at the broker. */
    static int inDoubt(TestBed bed) throws XAException {
        XAResource broker = new LarchXAConnectionFactory(bed.broker().url())
                .createRecoveryResources()
                .get(0);
        return broker.recover(XAResource.TMSTARTRSCAN).length;
    }
}
