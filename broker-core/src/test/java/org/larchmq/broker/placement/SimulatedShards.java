package org.larchmq.broker.placement;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.larchmq.broker.journal.ShardEntry;
import org.larchmq.broker.journal.Sites;
import org.larchmq.broker.promotion.PromotedShards;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.shard.Shard;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.sharding.SimulatedShardNetwork;
import org.larchmq.routing.Routes;
import org.larchmq.store.io.DiskFile;
import org.larchmq.store.io.DiskWrapper;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;

/** Real shards on simulated disks, with one clock and a simulated network. A restart stands for a change of leader. */
public final class SimulatedShards {
    public final Random random;
    public final SimulatedShardNetwork network;
    public final List<String> names;
    public final SimulatedClock clock = new SimulatedClock();

    final Map<String, SimulatedStandby> standbys = new TreeMap<>();
    /** Replaces the common settings of a shard at its next start. */
    final Map<String, BrokerSettings> ownSettings = new TreeMap<>();

    private final BrokerSettings settings;
    private final Map<String, SimulatedDisk> disks = new TreeMap<>();
    private final Map<String, SimulatedBroker> running = new TreeMap<>();

    public SimulatedShards(long seed, BrokerSettings settings, String... names) {
        this.random = new Random(new SplittableRandom(seed).nextLong());
        this.network = new SimulatedShardNetwork(random);
        this.settings = settings;
        this.names = List.of(names);
        this.names.forEach(this::start);
        advance(500);
    }

    /** Null while the shard is down. */
    public SimulatedBroker broker(String shard) {
        return running.get(shard);
    }

    public SimulatedDisk disk(String shard) {
        return disks.computeIfAbsent(shard, absent -> new SimulatedDisk(random.nextLong()));
    }

    public void start(String shard) {
        if (running.containsKey(shard)) return;
        running.put(
                shard,
                new SimulatedBroker(
                        new DiskWrapper(disk(shard), this::slow),
                        clock,
                        true,
                        false,
                        ownSettings.getOrDefault(shard, settings),
                        new SimulatedBroker.SmallLog(64 << 10, random),
                        loop -> network.attach(shard, loop)));
        if (standbys.containsKey(shard)) broker(shard).standbyOffset = 0;
    }

    /** Only slow flushes run beside the event loop, where {@link SimulatedBroker#holdFlushes} can stall them. */
    private DiskFile slow(DiskFile file) {
        if (!file.path().contains("commitlog/")) return file;
        return new DiskWrapper.File(file) {
            @Override
            public void force(boolean metadata) {
                clock.advanceMillis(2);
                super.force(metadata);
            }
        };
    }

    /** Cuts the power, so that uncommitted entries may be lost. */
    public void crash(String shard) {
        if (running.remove(shard) == null) return;
        network.detach(shard);
        disks.put(shard, disk(shard).afterPowerLoss());
    }

    /** The next start creates an empty store with another id. */
    public void loseDisk(String shard) {
        crash(shard);
        disks.remove(shard);
        network.changeStoreId(shard);
    }

    /** Restarts a shard, and returns a copy of its disk. */
    public SimulatedDisk backUp(String shard) {
        advance(500);
        SimulatedDisk before = disk(shard);
        crash(shard);
        SimulatedDisk backup = before.afterPowerLoss();
        start(shard);
        advance(1_000);
        return backup;
    }

    /** Starts a shard on a backup, with another store id. */
    public void restore(String shard, SimulatedDisk backup) {
        loseDisk(shard);
        disks.put(shard, backup);
        start(shard);
        advance(1_000);
    }

    public void replace(String shard, boolean force) {
        await(broker(Routes.MAIN).shard.sharding().registry().replace(shard, force));
        advance(1_000);
    }

    /** Gives each shard a standby that is in sync. */
    void addStandbys() {
        names.forEach(shard -> standbys.put(shard, new SimulatedStandby()));
        running.values().forEach(broker -> broker.shard.sharding().calls().whenDurable(() -> {}));
        advance(500);
    }

    /** Starts a shard on what its standby has, as a new store. Returns the recovery point. */
    long promote(String shard, int awaitedReplicas) {
        SimulatedStandby.Copy copy = standbys.remove(shard).copy;
        loseDisk(shard);
        disks.put(shard, copy.disk());
        start(shard);
        Shard promoted = broker(shard).shard;
        List<Long> formerIds = new ArrayList<>(promoted.state().sites().formerStoreIds());
        formerIds.add(copy.storeId());
        var promotion = new Sites.Promotion(clock.currentTimeMillis(), copy.atMillis(), awaitedReplicas);
        broker(shard)
                .journal()
                .append(new ShardEntry.SitesChanged(
                        new Sites(promoted.sharding().directory().storeId(), "west", List.of(), formerIds, promotion)));
        promoted.log().write();
        promoted.log().force();
        return copy.atMillis();
    }

    /** Runs the last step of a promotion until it is done or refused. */
    PromotedShards.Progress reconcile(boolean force) {
        for (int i = 0; i < 600; i++) {
            PromotedShards.Progress progress =
                    broker(Routes.MAIN).shard.promotedShards().advance(force);
            if (progress.state() != PromotedShards.State.WAITING) return progress;
            advance(100);
        }
        throw new AssertionError("the reconciliation is stuck");
    }

    public void advance(long millis) {
        long left = millis;
        do {
            long slice = standbys.isEmpty() ? left : Math.min(left, 10);
            runFor(slice);
            standbys.forEach((shard, standby) -> {
                if (broker(shard) != null) standby.follow(broker(shard), disk(shard), clock.currentTimeMillis());
            });
            left -= slice;
        } while (left > 0);
    }

    private void runFor(long millis) {
        if (running.isEmpty()) clock.advanceMillis(millis);
        network.advance(millis);
        running.forEach((shard, broker) -> {
            if (broker.failure != null) throw new AssertionError("shard " + shard + " has failed", broker.failure);
        });
    }

    public <T> CompletableFuture<T> submit(Function<PlacementAdmin, CompletableFuture<T>> command) {
        return broker(Routes.MAIN)
                .shard
                .administrator()
                .submit(administrator -> command.apply(administrator.placement()));
    }

    public void set(String pattern, String setting, String value) {
        await(broker(Routes.MAIN)
                .shard
                .administrator()
                .submit(admin -> admin.changes().set(pattern, setting, value)));
        advance(100);
    }

    /** Lets time pass until the result is there. */
    public <T> T await(CompletableFuture<T> result) {
        for (int i = 0; i < 6_000 && !result.isDone(); i++) advance(10);
        assertThat(result).isDone();
        return result.join();
    }

    public Routes routes() {
        return broker(Routes.MAIN).shard.door().routes();
    }

    public <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    public boolean oneIn(int times) {
        return random.nextInt(times) == 0;
    }
}
