package org.larchmq.cluster.quorum.core;

import java.util.Random;
import java.util.function.Supplier;
import org.larchmq.cluster.quorum.ReplicaId;
import org.larchmq.cluster.quorum.VoterSet;

/**
 * Gives a simulated cluster faults, in a mix that is drawn per seed: how often each kind comes and how long it lasts. Faults
 * that are all equally likely do not find the hard cases. When it ends everything is well again, and must soon be in order.
 */
class Storm {
    static final double NEVER = Double.POSITIVE_INFINITY;

    final SimulatedCluster cluster;
    final Random random;
    private final double outMillis; // how long a replica stays down
    private final double cutMillis;
    boolean over;

    /** On logs that are as quick as numbers. */
    static Storm ofNumbers(long seed, int voters, Supplier<Rules> rules) {
        return new Storm(clusterOfNumbers(seed, voters, rules));
    }

    static SimulatedCluster clusterOfNumbers(long seed, int voters, Supplier<Rules> rules) {
        Random random = new Random(seed);
        int mostAtOnce = pick(new Random(seed * 31), 1, 3, 10, 100).intValue();
        return new SimulatedCluster(voters, random, rules, () -> new SimulatedLog(mostAtOnce, random), 0.01);
    }

    Storm(SimulatedCluster cluster) {
        this(cluster, true);
    }

    /** @param hasFaults false leaves only writes, a bad network and slow flushes */
    Storm(SimulatedCluster cluster, boolean hasFaults) {
        this.cluster = cluster;
        random = cluster.random;
        Random mix = new Random(random.nextLong());
        outMillis = pick(mix, 5, 100, 1000, 4000);
        cutMillis = pick(mix, 100, 1000, 4000, 9000);
        double lost = pick(mix, 0, 0, 0.02, 0.1);
        double late = pick(mix, 0, 0.01, 0.1);
        cluster.repeated = pick(mix, 0, 0, 0.02);
        cluster.messageMillis = () -> {
            double chance = random.nextDouble();
            return chance < lost ? -1 : chance > 1 - late ? random.nextDouble() * 3000 : 0.1 + random.nextDouble() * 3;
        };
        double slow = pick(mix, 0, 0.02, 0.2);
        cluster.flushMillis = () -> random.nextDouble() < slow ? random.nextDouble() * 500 : random.nextDouble() * 2;

        every(pick(mix, 3, 10, 50, 300), () -> cluster.write(cluster.leader()));
        if (hasFaults) planFaults(mix);
    }

    private void planFaults(Random mix) {
        every(pick(mix, NEVER, 9000, 2000, 400), () -> kill(any()));
        every(pick(mix, NEVER, 9000, 2000), this::cutSomebody);
        every(pick(mix, NEVER, 9000, 2000), () -> pause(any()));
        every(pick(mix, NEVER, 1000, 100, 30), this::suspectSomebody);
        every(pick(mix, NEVER, 5000), () -> hang(any()));
        every(pick(mix, NEVER, 2000), this::damageSomebody);
        every(pick(mix, NEVER, 3000), () -> fill(any()));
        every(pick(mix, NEVER, NEVER, 3000, 300), this::changeVoters);
        every(pick(mix, NEVER, NEVER, 1000), this::handOver);
        every(pick(mix, NEVER, 700), this::deleteOldEntries);
        double newLeadersKilled = pick(mix, 0, 0, 0.5, 0.9);
        cluster.elected = () -> {
            if (over || random.nextDouble() >= newLeadersKilled) return;
            SimulatedReplica elected = cluster.leader();
            cluster.in(pick(random, 3, 10, 40, 200, 800), () -> kill(elected));
        };
    }

    static Double pick(Random random, double... values) {
        return values[random.nextInt(values.length)];
    }

    void every(double meanMillis, Runnable fault) {
        if (meanMillis == NEVER) return;
        cluster.in(-Math.log(1 - random.nextDouble()) * meanMillis, () -> {
            if (over) return;
            fault.run();
            every(meanMillis, fault);
        });
    }

    SimulatedReplica any() {
        return cluster.replicas.get(random.nextInt(cluster.replicas.size()));
    }

    private void kill(SimulatedReplica replica) {
        if (over || replica == null || !replica.isUp()) return;
        stop(replica);
        cluster.in(random.nextDouble() * 2 * outMillis, () -> cluster.start(replica));
    }

    /** Ends a replica's process, or takes its power. */
    void stop(SimulatedReplica replica) {
        cluster.kill(replica, random.nextBoolean());
    }

    private void cutSomebody() {
        SimulatedReplica alone = any();
        if (random.nextInt(3) == 0) { // from one other only
            SimulatedReplica other = any();
            cluster.cut(alone, other);
            if (random.nextBoolean()) cluster.cut(other, alone);
            cluster.in(random.nextDouble() * 2 * cutMillis, cluster::heal);
            return;
        }
        double in = random.nextInt(3) == 0 ? 0 : 0.9;
        double out = random.nextInt(3) == 0 ? 0 : 0.9;
        for (SimulatedReplica other : cluster.replicas) {
            if (other == alone) continue;
            if (random.nextDouble() < in) cluster.cut(other, alone);
            if (random.nextDouble() < out) cluster.cut(alone, other);
        }
        cluster.in(random.nextDouble() * 2 * cutMillis, cluster::heal);
    }

    private void pause(SimulatedReplica replica) {
        replica.paused = replica.isUp();
        cluster.in(random.nextDouble() * 5000, () -> replica.paused = false);
    }

    private void hang(SimulatedReplica replica) {
        replica.hangs = replica.isUp();
        cluster.in(random.nextDouble() * 6000, () -> replica.hangs = false);
    }

    private void fill(SimulatedReplica replica) {
        replica.log.fill(true);
        cluster.in(random.nextDouble() * 6000, () -> replica.log.fill(false));
    }

    private void suspectSomebody() {
        SimulatedReplica replica = any();
        if (!replica.isUp() || replica.paused) return;
        cluster.step(replica, () -> replica.quorum.suspect(any().id, cluster.clock(replica)));
    }

    /**
     * Whether all others but some have everything: then a majority can make up for what one more loses. A disk that is gone
     * for good counts until an operator has taken its replica off the voters, and two voters cannot spare one.
     */
    private boolean othersAreWhole(SimulatedReplica replica, int butFor) {
        int whole = 0;
        long start = cluster.replicas.stream()
                .mapToLong(each -> each.log.startOffset())
                .max()
                .orElseThrow();
        for (SimulatedReplica other : cluster.replicas) {
            VoterSet voters = other.log.voters();
            if (voters.size() == 2 || !voters.ids().stream().allMatch(cluster::exists)) return false;
            boolean isWhole =
                    !other.damaged && !other.ballot.repairing() && other.log.flushedOffset() >= cluster.committedEnd;
            // a log that ends where the leader's starts cannot be compared with it, and is copied again
            boolean overlaps = start == 0 || other.log.flushedOffset() > start;
            if (other != replica && isWhole && overlaps) whole++;
        }
        return whole >= cluster.replicas.size() - 1 - butFor;
    }

    void damageSomebody() {
        SimulatedReplica replica = any();
        if (!othersAreWhole(replica, 0)) return;
        cluster.kill(replica, random.nextBoolean());
        if (random.nextInt(4) == 0) cluster.empty(replica);
        else cluster.damage(replica);
        cluster.in(random.nextDouble() * outMillis, () -> cluster.start(replica));
    }

    /** An operator adds and removes replicas, in any state; first of all those whose disk is gone. Much of it is refused. */
    private void changeVoters() {
        for (int tries = random.nextInt(3); tries >= 0; tries--) changeVoters(cluster.leader());
    }

    private void changeVoters(SimulatedReplica leader) {
        if (leader == null || leader.paused) return;
        VoterSet voters = leader.log.voters();
        ReplicaId chosen = voters.ids().stream()
                .filter(id -> !cluster.exists(id))
                .findFirst()
                .orElseGet(() -> any().id);
        boolean removes = voters.contains(chosen);
        if (removes && voters.size() <= 2) return;
        VoterSet next = removes ? voters.without(chosen) : voters.with(chosen);
        cluster.step(leader, () -> leader.quorum.changeVoters(next, cluster.clock(leader)));
        tellWhoLeads(leader);
    }

    void tellWhoLeads(SimulatedReplica leader) {
        if (!leader.isUp() || !leader.quorum.isLeader()) return;
        int epoch = leader.quorum.epoch();
        for (SimulatedReplica replica : cluster.replicas) {
            if (replica == leader || !replica.isUp() || replica.paused) continue;
            cluster.step(replica, () -> replica.quorum.hear(epoch, leader.id, cluster.clock(replica)));
        }
    }

    private void handOver() {
        SimulatedReplica leader = cluster.leader();
        if (leader == null || leader.paused) return;
        cluster.step(leader, () -> leader.quorum.handOver(any().id, cluster.clock(leader)));
    }

    private void deleteOldEntries() {
        SimulatedReplica leader = cluster.leader();
        if (leader == null || !othersAreWhole(leader, 1)) return;
        leader.log.deleteBefore(leader.quorum.mark(), random);
    }

    /** Lets the storm rage, then ends it; a leader must serve, and all must have the same log. */
    Storm run(double millis) {
        cluster.run(millis);
        over = true;
        cluster.heal();
        cluster.repeated = 0;
        cluster.messageMillis = () -> 0.1 + random.nextDouble() * 3;
        cluster.flushMillis = () -> random.nextDouble() * 2;
        for (SimulatedReplica replica : cluster.replicas) {
            replica.paused = replica.hangs = false;
            replica.log.hurry();
            replica.log.fill(false);
            cluster.start(replica);
        }
        cluster.runUntil("a leader serves", 15_000, () -> cluster.serving() != null);
        SimulatedReplica leader = cluster.serving();
        tellWhoLeads(leader);
        long before = cluster.committedEnd;
        cluster.runUntil("what is written then is committed", 3_000, () -> {
            cluster.write(cluster.serving());
            return cluster.committedEnd > before;
        });
        cluster.runUntil("all replicas are in step", 10_000, this::areEqual);
        return this;
    }

    private boolean areEqual() {
        long end = cluster.replicas.get(0).log.flushedOffset();
        for (SimulatedReplica replica : cluster.replicas) {
            boolean inStep =
                    replica.log.flushedOffset() == end && replica.log.endOffset() == end && !replica.ballot.repairing();
            if (!inStep) return false;
        }
        return true;
    }
}
