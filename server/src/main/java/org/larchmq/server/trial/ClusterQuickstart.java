package org.larchmq.server.trial;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Runs three brokers as a cluster, kills the one that leads while a program sends orders, and checks that each order comes
 * once and in order, and that the killed broker has the same log as the others when it is back.
 */
public final class ClusterQuickstart {
    private static final int FIRST_ORDERS = 20, RECEIVED_BEFORE = 8, ORDERS = 520;
    /** The leader is killed when the program has sent so many. */
    private static final int SENT_BEFORE_KILL = 120;

    private final Path home;
    private final PrintWriter out;
    private int step;

    /** @param home the distribution */
    public ClusterQuickstart(Path home, PrintWriter out) {
        this.home = home;
        this.out = out;
    }

    /** @throws TrialException when it does not come out as it should */
    public void run() throws InterruptedException {
        try (Sandbox sandbox = new Sandbox(home, "quickstart")) {
            run(sandbox);
        }
    }

    private void run(Sandbox sandbox) throws InterruptedException {
        out.println("What happens to orders when the leader of a cluster is killed:\n");
        out.flush();

        List<ClusterBroker> brokers = start(sandbox);
        ClusterBroker a = brokers.get(0);
        tell("Three brokers a, b and c run as the cluster 'quickstart', and "
                + leader(brokers).name()
                + " is the leader.\nAn order is on at least two disks before its send() returns.");

        String url = "failover:(" + a.url() + ")";
        sandbox.sample("SendOrders", url, FIRST_ORDERS);
        List<ReceivedOrder> received =
                new ArrayList<>(ReceivedOrder.receive(sandbox, url, RECEIVED_BEFORE, RECEIVED_BEFORE));
        tell("SendOrders sent " + FIRST_ORDERS + " orders to " + url + ",\nand ReceiveOrders received orders 1 to "
                + RECEIVED_BEFORE + ".");

        ClusterBroker killed = leader(brokers);
        ChildProcess sending = sandbox.startSample(
                "SendOrders", url, String.valueOf(ORDERS - FIRST_ORDERS), String.valueOf(FIRST_ORDERS + 1));
        sending.awaitLine("sent order " + SENT_BEFORE_KILL, Sandbox.PATIENCE_SECONDS);
        killed.process().kill();
        long killedAt = System.nanoTime();
        tell("Broker " + killed.name() + ", the leader, was killed (kill -9) while SendOrders was sending orders "
                + (FIRST_ORDERS + 1) + " to " + ORDERS + ".");

        List<ClusterBroker> left =
                brokers.stream().filter(broker -> broker != killed).toList();
        ClusterBroker next = leader(left);
        long electedMillis = millisSince(killedAt);
        sending.awaitSuccess(Sandbox.PATIENCE_SECONDS);
        tell("Broker " + next.name() + " became the leader after " + electedMillis
                + " ms. SendOrders saw no error and continued; its longest send() took " + sending.longestPauseMillis()
                + " ms.");

        received.addAll(ReceivedOrder.receive(sandbox, url(left), ORDERS - received.size(), ORDERS));
        check(received);
        tell("ReceiveOrders, run again, received orders " + (RECEIVED_BEFORE + 1) + " to " + ORDERS
                + ": in order, none missing, none twice.");

        long startedAt = System.nanoTime();
        killed.startAgain(sandbox, next);
        ClusterBroker.awaitInStep(brokers);
        long backMillis = millisSince(startedAt);
        long equal = SameLogs.awaitEqual(killed.data(), next.data());
        tell("Broker " + killed.name() + " was restarted, and was in sync after " + backMillis
                + " ms, JVM included. Its log and that of " + next.name() + "\nare the same, byte by byte, up to "
                + equal + ".");

        for (ClusterBroker broker : brokers) broker.process().kill();
        out.println("\nAll " + ORDERS + " orders arrived. Next: docs/operate/cluster.md.");
        out.flush();
    }

    private static List<ClusterBroker> start(Sandbox sandbox) throws InterruptedException {
        ClusterBroker a = ClusterBroker.bootstrap(sandbox, "a");
        List<ClusterBroker> all = List.of(a, ClusterBroker.join(sandbox, "b", a), ClusterBroker.join(sandbox, "c", a));
        for (ClusterBroker broker : all) broker.awaitReady();
        ClusterBroker.awaitInStep(all);
        return all;
    }

    /** Waits until one of them leads. */
    static ClusterBroker leader(List<ClusterBroker> brokers) throws InterruptedException {
        String address = ClusterBroker.awaitLeader(brokers.get(0), brokers);
        return brokers.stream()
                .filter(broker -> broker.address().equals(address))
                .findFirst()
                .orElseThrow();
    }

    private static String url(List<ClusterBroker> brokers) {
        return "failover:("
                + String.join(",", brokers.stream().map(ClusterBroker::url).toList()) + ")";
    }

    private static long millisSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
    }

    private static void check(List<ReceivedOrder> orders) {
        List<Integer> expected = IntStream.rangeClosed(1, ORDERS).boxed().toList();
        List<Integer> received = orders.stream().map(ReceivedOrder::number).toList();
        if (received.equals(expected)) return;
        int same = 0;
        while (same < received.size() && same < ORDERS && received.get(same).equals(expected.get(same))) same++;
        throw new TrialException(
                "orders 1 to " + ORDERS + " should have come, each once and in order; " + received.size()
                        + " came, and after the first " + same + " these: "
                        + received.subList(same, Math.min(received.size(), same + 10)));
    }

    private void tell(String text) {
        out.println(++step + ". " + text.replace("\n", "\n   "));
        out.flush();
    }
}
