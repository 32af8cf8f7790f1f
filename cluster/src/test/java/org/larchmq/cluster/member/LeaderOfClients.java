package org.larchmq.cluster.member;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.larchmq.broker.shard.LoadedBroker;
import org.larchmq.broker.shard.Shard;
import org.larchmq.broker.shard.ShardRuntime;
import org.larchmq.broker.shard.SimulatedClient;

/**
 * One leader in one epoch as its clients have it. Whenever they wait, the whole cluster runs. They stay with a leader that is
 * cut off or paused until it gives up, or until another one has served for a while; whatever it tells them then is a violation.
 */
final class LeaderOfClients implements LoadedBroker {
    /** Longer than any storm. */
    private static final long LONGEST_WAIT_MILLIS = 60_000;

    private static final long QUIET_MILLIS = 50;
    private static final int MOST_PATIENCE_MILLIS = 2_000;

    final SimulatedMember member;
    final int epoch;
    /** Whether {@link #run} also waits for deliveries that nobody has asked for. */
    boolean waitsUntilQuiet;
    /** Runs when a planned move is about to end the connections. */
    Runnable sentOn = () -> {};

    private final BrokerCluster cluster;
    private final ShardRuntime runtime;
    private final List<SimulatedClient> clients = new ArrayList<>();
    private long givesUpAtNanos = Long.MAX_VALUE;
    private long toldAtNanos;
    private int connections;
    private boolean wasSentOn;

    /** The clients have lost their broker. */
    static final class Lost extends RuntimeException {
        private static final long serialVersionUID = 1;

        Lost() {
            super("the clients have lost their broker");
        }
    }

    LeaderOfClients(BrokerCluster cluster, SimulatedMember member) {
        this.cluster = cluster;
        this.member = member;
        this.runtime = member.shard();
        this.epoch = member.quorum().epoch();
        member.sendsClientsOn = () -> {
            if (member.life().shard() != runtime) return;
            wasSentOn = true;
            sentOn.run();
            disconnectAll();
        };
    }

    boolean wasSentOn() {
        return wasSentOn;
    }

    /** When the broker last told a client something, by the true time. */
    long toldAtNanos() {
        return toldAtNanos;
    }

    void disconnectAll() {
        for (SimulatedClient client : clients) if (!client.isGone()) client.disconnect();
    }

    @Override
    public Shard shard() {
        return runtime.shard();
    }

    @Override
    public RuntimeException failure() {
        return member.failure();
    }

    @Override
    public SimulatedClient connectAs(String user) {
        String name = "client " + connections++ + " of epoch " + epoch;
        SimulatedClient client = new SimulatedClient(shard(), name, user, "");
        client.whileTold = this::told;
        clients.removeIf(SimulatedClient::isGone);
        clients.add(client);
        return client;
    }

    private void told() {
        toldAtNanos = member.machine.nowNanos();
        if (cluster.watch.lastServingEpoch() > epoch)
            throw cluster.watch.violation(member.name + " tells clients something after another broker has served");
    }

    @Override
    public long position() {
        long position = shard().door().position();
        if (position > cluster.watch.committedEnd())
            throw cluster.watch.violation(member.name + " tells clients a position that is not committed: " + position);
        return position;
    }

    @Override
    public boolean answersInNoTime() {
        return false;
    }

    @Override
    public void run() {
        runUntil(this::hasAnswered);
        if (!waitsUntilQuiet) return;
        long before;
        do {
            before = toldAtNanos;
            advance(QUIET_MILLIS);
        } while (toldAtNanos != before || position() < member.store().log().endOffset()); // the disk may be slow
    }

    private boolean hasAnswered() {
        for (SimulatedClient client : clients) if (client.isWaiting()) return false;
        return member.machine.isIdle();
    }

    @Override
    public void runOne() {
        cluster.time.runOne();
        runUntil(() -> true);
    }

    @Override
    public void advance(long millis) {
        boolean[] hasPassed = {false};
        cluster.time.in(millis, () -> hasPassed[0] = true);
        runUntil(() -> hasPassed[0]);
    }

    /** Returns when something holds and the broker can take a request. */
    private void runUntil(BooleanSupplier holds) {
        long lastNanos = cluster.time.after(LONGEST_WAIT_MILLIS);
        while (true) {
            if (isLost()) throw new Lost();
            if (member.isReady() && holds.getAsBoolean()) return;
            if (cluster.time.nowNanos() > lastNanos) throw cluster.watch.violation("clients wait for ever");
            cluster.time.runOne();
        }
    }

    private boolean isLost() {
        if (givesUpAtNanos == Long.MAX_VALUE && cluster.watch.lastServingEpoch() > epoch)
            givesUpAtNanos = cluster.time.after(cluster.random.nextInt(MOST_PATIENCE_MILLIS));
        return member.shard() != runtime || cluster.time.nowNanos() >= givesUpAtNanos;
    }
}
