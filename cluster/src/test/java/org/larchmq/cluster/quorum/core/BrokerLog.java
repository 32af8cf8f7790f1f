package org.larchmq.cluster.quorum.core;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import org.larchmq.broker.commit.CommitPolicy;
import org.larchmq.broker.commit.Flusher;
import org.larchmq.broker.commit.SimulatedLoop;
import org.larchmq.broker.journal.SettingEntry.SettingChanged;
import org.larchmq.broker.journal.ShardEntry;
import org.larchmq.broker.journal.ShardEntry.ClusterChanged;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.broker.shard.Host;
import org.larchmq.broker.shard.ShardRuntime;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.broker.shard.Surroundings;
import org.larchmq.broker.state.StateText;
import org.larchmq.broker.upkeep.FollowerStore;
import org.larchmq.broker.upkeep.RecoveredStore;
import org.larchmq.broker.upkeep.StoreRecovery;
import org.larchmq.cluster.disk.StoreLog;
import org.larchmq.cluster.quorum.Entries;
import org.larchmq.cluster.quorum.LogEnd;
import org.larchmq.cluster.quorum.ReplicaId;
import org.larchmq.cluster.quorum.VoterSet;
import org.larchmq.message.ByteReader;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.store.catalog.Catalog;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.log.LogRange;
import org.larchmq.store.log.ReplicaLog;

/**
 * A whole broker as a replica: its store follows and applies what is committed; when the quorum has elected it and committed
 * something in its epoch, a shard takes clients. A client sends and consumes on whichever replica serves, and remembers what it
 * was told.
 */
final class BrokerLog implements DiskLog {
    private static final BrokerSettings SETTINGS = SimulatedBroker.SETTINGS
            .with(new BrokerSettings.Store(BrokerSettings.Flush.SYNC, 50, 1 << 20, 1 << 20, 1, 300, 1 << 20, 1 << 20))
            .with(DestinationSettings.MAX_DELIVERIES, "1000");

    /** What a broker may do against the quorum's word. */
    enum Fault {
        /** It tells clients what only its own disk has. */
        COMMITS_ALONE,
        /** As a follower it applies what may be taken back. */
        APPLIES_WHAT_IS_NOT_COMMITTED,
        /** As a follower it takes a setting for another one, as a bit that flips in memory does. */
        HAS_ANOTHER_STATE
    }

    /** What clients were told, by whatever broker. */
    static final class Told {
        final List<Long> confirmed = new ArrayList<>();
        final Set<Long> acknowledged = new HashSet<>();
        /** Acknowledged, with a confirmation or not: a broker that died may have taken it. */
        final Set<Long> maybeAcknowledged = new HashSet<>();

        long deliveries;
        Fault fault;
    }

    private final Random random;
    private final Told told;
    private final SimulatedClock clock = new SimulatedClock();
    private final SimulatedBroker.SmallLog sizes;
    private SimulatedDisk disk;
    private SimulatedLoop loop;
    private FollowerStore follower;
    private ReplicaLog log;
    private StoreLog quorumLog;
    private RecoveredStore leading;
    private ShardRuntime runtime;
    private SimulatedClient client;
    private Quorum quorum;
    private long clockNanos;
    private int mostBytes;
    private Runnable markAdvanced = () -> {};
    private RuntimeException failure;

    BrokerLog(Random random, Told told, int mostBytes) {
        this.random = random;
        this.told = told;
        this.mostBytes = mostBytes;
        this.sizes = new SimulatedBroker.SmallLog(1 << 20, random);
        this.disk = new SimulatedDisk(random.nextLong());
        open();
    }

    // ---- the process

    @Override
    public boolean open() {
        loop = new SimulatedLoop(clock);
        runtime = null;
        leading = null;
        client = null;
        follower = new StoreRecovery(SETTINGS, disk, clock, Runnable::run, sizes).open(new Catalog(disk, "catalog"));
        log = follower.log();
        quorumLog = new StoreLog(log, new Own(), votersOf(follower.state().cluster()), follower.appliedOffset());
        return follower.lostFlushed();
    }

    @Override
    public void die(boolean losesPower) {
        runtime = null;
        disk = losesPower ? disk.afterPowerLoss() : disk.afterProcessDeath();
    }

    @Override
    public void lives(Quorum now, long nanos) {
        long millis = (nanos - clockNanos) / 1_000_000;
        quorum = now;
        clockNanos += millis * 1_000_000;
        loop.advance(millis);
        if (leading == null) {
            boolean isFaulty = told.fault == Fault.APPLIES_WHAT_IS_NOT_COMMITTED;
            while (follower.apply(isFaulty ? log.endOffset() : quorum.mark())) {}
            if (follower.difference() != null) throw new AssertionError(follower.difference());
            if (told.fault == Fault.HAS_ANOTHER_STATE) spoil();
            return;
        }
        if (runtime == null && quorum.mayServe(nanos) && quorum.mark() >= log.endOffset()) serve();
        long written = log.writtenOffset();
        markAdvanced.run();
        loop.runAll();
        if (failure != null) throw failure;
        if (log.writtenOffset() == written) return;
        quorum.written(nanos);
        quorum.flushed(nanos);
    }

    private void spoil() {
        if (follower.state().settings().size() > 0) return;
        follower.state().apply(0, 0, new SettingChanged("orders", "redelivery.maxDeliveries", "7"));
    }

    /** Its state is that of the log, all of which is committed: now clients may come. */
    private void serve() {
        CommitPolicy policy = new CommitPolicy() {
            @Override
            public long committedOffset() {
                long mark = told.fault == Fault.COMMITS_ALONE ? log.flushedOffset() : quorum.mark();
                return mark >= log.writtenOffset() ? leading.log().writtenOffset() : mark;
            }

            @Override
            public boolean mayServe() {
                return quorum.mayServe(clockNanos);
            }

            @Override
            public void onAdvance(Runnable listener) {
                markAdvanced = listener;
            }
        };
        Host host = new Host() {
            @Override
            public void failed(RuntimeException cause) {
                failure = cause;
            }
        };
        var around = new Surroundings(disk, clock, loop, Flusher.inline(), Runnable::run, loop::execute);
        runtime = new ShardRuntime(SETTINGS, around, host, new ShardRuntime.Leading(leading, null, policy));
        loop.runAll();
        client = new SimulatedClient(runtime.shard(), "client", "", "");
        client.onDelivery = this::receive;
        client.consume(1, DestinationKind.QUEUE, "orders", "", 5, reply -> {});
    }

    private void receive(SimulatedClient.Delivery delivery) {
        long value = delivery.messageSequence();
        told.deliveries++;
        if (told.acknowledged.contains(value))
            throw new AssertionError("delivered after its acknowledgement: " + value);
        if (random.nextInt(4) == 0) return; // this client never acknowledges it
        SimulatedClient to = client;
        told.maybeAcknowledged.add(value);
        to.acknowledge(true, reply -> told.acknowledged.add(value), new long[] {1, delivery.sequence(), 1});
        to.credit(1, 1);
    }

    /** A message whose number is the value. */
    @Override
    public void write(int epoch, long value) {
        if (client == null || runtime == null) return;
        int bodyBytes = random.nextInt(10) == 0 ? 40_000 : random.nextInt(100); // so that there are some segments
        byte[] message = SimulatedClient.message(7, value, new byte[bodyBytes], true, 4, 0);
        Consumer<ErrorCode> receipt = code -> {
            if (code == ErrorCode.OK) told.confirmed.add(value);
        };
        client.send(client.queue("orders"), message, receipt);
    }

    /** What a broker that starts on this disk would have, and go on with. */
    String stateOnDisk() {
        SimulatedDisk copy = disk.copy();
        RecoveredStore store = new StoreRecovery(SETTINGS, copy, clock, Runnable::run, sizes)
                .open(new Catalog(copy, "catalog"))
                .lead(1000);
        return StateText.ofRecovered(store.state());
    }

    /** Delivers all that is left on a broker that stands alone with this disk; returns the numbers of the messages. */
    List<Long> rest() {
        SimulatedBroker alone = new SimulatedBroker(disk.copy(), clock, false, false, SETTINGS, sizes);
        List<Long> rest = new ArrayList<>();
        SimulatedClient last = alone.connect();
        last.onDelivery = delivery -> rest.add(delivery.messageSequence());
        last.consume(1, DestinationKind.QUEUE, "orders", "", 1_000_000, reply -> {});
        alone.run();
        return rest;
    }

    // ---- the disk

    @Override
    public void found(VoterSet voters, DiskLog first) {
        if (first == this) {
            startEpoch(1);
            quorumLog.changeVoters(voters);
            leading.log().force();
        } else {
            for (Entries more = first.read(0, 4096); more != null; more = first.read(endOffset(), 4096)) append(more);
            follower.force();
        }
        log.keepProof(endOffset());
        die(false);
        open();
    }

    /** Nothing: what lies before a checkpoint is looked at by the scrub only, and is not fetched from others yet. */
    @Override
    public boolean damage(Random chance) {
        return false;
    }

    @Override
    public void deleteBefore(long offset, Random chance) {}

    @Override
    public void beginFlush() {
        quorumLog.flushing(true);
    }

    @Override
    public void endFlush(long mark) {
        if (leading != null) leading.log().force();
        else follower.force();
        log.keepProof(mark);
        quorumLog.flushing(false);
    }

    @Override
    public long next(long offset) {
        return log.read(offset, 1).to();
    }

    @Override
    public Object entryAfter(long offset) {
        LogRange range = log.read(offset, 1);
        return range;
    }

    @Override
    public void hurry() {
        mostBytes = 1 << 16;
    }

    // ---- what the quorum does

    /** What the quorum has the broker write and read. */
    private final class Own implements StoreLog.OwnEntries {
        @Override
        public boolean startEpoch(int epoch) {
            leading = follower.lead(epoch);
            return true;
        }

        @Override
        public void changeVoters(VoterSet voters) {
            List<ClusterChanged.Voter> named = new ArrayList<>();
            for (ReplicaId id : voters.ids()) named.add(new ClusterChanged.Voter(id.bits(), ""));
            leading.journal().append(new ClusterChanged(SimulatedCluster.CLUSTER, 1, named, List.of()));
            leading.log().write();
        }

        @Override
        public void beginAt(long offset) {
            throw new UnsupportedOperationException("nothing is deleted here");
        }

        @Override
        public VoterSet votersOf(byte type, ByteBuffer payload) {
            if (type != ShardEntry.CLUSTER_CHANGED.number()) return null;
            return BrokerLog.votersOf(ClusterChanged.decode(new ByteReader(payload)));
        }
    }

    @Override
    public boolean startEpoch(int epoch) {
        return quorumLog.startEpoch(epoch);
    }

    @Override
    public void changeVoters(VoterSet voters) {
        quorumLog.changeVoters(voters);
    }

    private static VoterSet votersOf(ClusterChanged cluster) {
        if (cluster == null) return VoterSet.NONE;
        return VoterSet.of(cluster.voters().stream()
                .map(voter -> new ReplicaId(voter.replicaId()))
                .toList());
    }

    @Override
    public long startOffset() {
        return quorumLog.startOffset();
    }

    @Override
    public long endOffset() {
        return quorumLog.endOffset();
    }

    @Override
    public long flushedOffset() {
        return quorumLog.flushedOffset();
    }

    @Override
    public long committedOffset() {
        return quorumLog.committedOffset();
    }

    @Override
    public boolean isFlushing() {
        return quorumLog.isFlushing();
    }

    @Override
    public int epochBefore(long offset) {
        return quorumLog.epochBefore(offset);
    }

    @Override
    public boolean isPlace(long offset) {
        return quorumLog.isPlace(offset);
    }

    @Override
    public LogEnd endOf(int epoch) {
        return quorumLog.endOf(epoch);
    }

    @Override
    public VoterSet voters() {
        return quorumLog.voters();
    }

    @Override
    public long votersOffset() {
        return quorumLog.votersOffset();
    }

    @Override
    public Entries read(long from, int maxBytes) {
        return quorumLog.read(from, Math.min(maxBytes, mostBytes));
    }

    @Override
    public boolean append(Entries entries) {
        return quorumLog.append(entries);
    }

    @Override
    public void truncateTo(long offset) {
        quorumLog.truncateTo(offset);
    }

    @Override
    public void beginAt(long offset) {
        throw new UnsupportedOperationException("nothing is deleted here");
    }
}
