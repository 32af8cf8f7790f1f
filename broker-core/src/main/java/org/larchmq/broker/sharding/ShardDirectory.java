package org.larchmq.broker.sharding;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.journal.Sites;
import org.larchmq.broker.state.MetadataRecords;

/** The shards of the cluster and their leaders. Confined to the shard's event loop. */
@NullMarked
public final class ShardDirectory {
    private final MetadataRecords records;
    private final Supplier<Sites> sites;
    private final ShardNetwork network;
    private final ShardInfo self;
    private final List<Runnable> listeners = new ArrayList<>();
    private List<ShardInfo> shards;
    /** The last shard that has expected another store as main. */
    private @Nullable ShardInfo orphan;

    ShardDirectory(MetadataRecords records, Supplier<Sites> sites, ShardNetwork network) {
        this.sites = sites;
        this.records = records;
        this.network = network;
        this.self = network.self(List.of());
        this.shards = read();
    }

    private List<ShardInfo> read() {
        List<ShardInfo> recorded = ShardRecords.shards(records);
        boolean isAlone = self.storeId() == ShardNetwork.ANY_STORE || (isMain() && recorded.size() == 1);
        return isAlone || recorded.isEmpty() ? List.of(self) : recorded;
    }

    /** The name of the local shard. */
    public String self() {
        return self.name();
    }

    public boolean isMain() {
        return self.name().equals(ShardInfo.MAIN);
    }

    /** Whether there are several shards. False on a standalone broker, also if it runs on a shard's backup. */
    public boolean isSharded() {
        return shards.size() > 1 || !shards.get(0).name().equals(self()); // a removed shard is not the whole cluster
    }

    /** Whether a standalone broker runs on a shard's data, so that the other shards exist but are not listed. */
    public boolean isDetached() {
        return !isSharded() && ShardRecords.shards(records).size() > 1;
    }

    /** Main first, then by name. Never empty. */
    public List<ShardInfo> shards() {
        return shards;
    }

    public Optional<ShardInfo> shard(String name) {
        for (ShardInfo shard : shards) {
            if (shard.name().equals(name)) return Optional.of(shard);
        }
        return Optional.empty();
    }

    /** Empty if no leader is reachable from here. */
    public Optional<ShardLeader> leader(String shard) {
        return shard(shard).flatMap(known -> network.leader(shard, known.storeId()));
    }

    /** Whether a shard is this one, or has a leader that can be reached from here. */
    public boolean isReachable(String shard) {
        return shard.equals(self.name()) || leader(shard).isPresent();
    }

    /** What an operator can do about a shard other than main that has no reachable leader. */
    public static String remedyForUnreachable(String shard) {
        return "start shard '" + shard
                + "', or if it is lost for good and has no backup, abandon its messages with 'larchmq shard remove "
                + shard
                + " --force'";
    }

    /** Adds a listener for changes of shards, addresses and leaders. */
    public void onChange(Runnable listener) {
        listeners.add(listener);
    }

    /** Whether a shard was removed, and has reported that all its commit decisions had reached their participants. */
    public boolean isRemovedAndSettled(String name) {
        return shard(name).isEmpty() && ShardRecords.isSettled(records, name);
    }

    /** Whether the local shard has been removed or replaced. */
    public boolean isRetired() {
        return ShardRecords.isRetired(records, self.storeId());
    }

    /**
     * Whether the cluster knows this shard by another store, so that the local placement may be outdated. A main without shards
     * of its own can tell only while it reaches a shard that says so.
     */
    public boolean awaitsReplacement() {
        return isSharded() ? !isRegistered(self(), storeId()) : hasOrphan();
    }

    /** Whether this store stems from a promotion that the local metadata does not know. A restore clears the former ids. */
    public boolean hasUnacceptedPromotion() {
        return !sites.get().formerStoreIds().isEmpty()
                && sites.get().promotion().atMillis()
                        > AcceptedPromotion.of(records, self()).atMillis();
    }

    /** Whether the shard must leave its transactions and moves as they are, until main has compared it with the others. */
    public boolean awaitsReconciliation() {
        return awaitsReplacement() && hasUnacceptedPromotion();
    }

    /** Describes a shard that {@link #awaitsReconciliation}, with the remedy. */
    public String reconciliationNotice() {
        return "shard '" + self()
                + "' was promoted, and has yet to be reconciled with the other shards; run 'larchmq site promote "
                + sites.get().active() + " --accept-loss'";
    }

    /** The store under whose id receivers know a batch of this shard. An inherited batch may have reached them already. */
    public long storeIdOfBatch(long batchId) {
        long registered = shard(self()).orElse(self).storeId();
        AcceptedPromotion last = AcceptedPromotion.of(records, self());
        if (last.storeId() == registered && last.batchId() == batchId) return last.batchStoreId();
        return hasUnacceptedPromotion() ? registered : storeId();
    }

    boolean hasOrphan() {
        return orphan != null && network.leader(orphan.name(), orphan.storeId()).isPresent();
    }

    void setOrphan(@Nullable ShardInfo shard) {
        boolean before = hasOrphan();
        orphan = shard;
        if (hasOrphan() != before) notifyListeners();
    }

    public long storeId() {
        return self.storeId();
    }

    /** The local shard as it should be recorded now. */
    public ShardInfo current() {
        return network.self(shard(self()).map(ShardInfo::brokers).orElse(List.of()));
    }

    boolean isRegistered(String name, long storeId) {
        return shard(name).filter(shard -> shard.storeId() == storeId).isPresent();
    }

    /**
     * Whether some store of a shard is led from an address of this cluster. An unknown store may retire this one only then;
     * elsewhere it may be the rehearsal of a restore.
     */
    boolean isAtKnownAddress(String shard) {
        return network.leader(shard, ShardNetwork.ANY_STORE)
                .filter(leader -> shards.stream()
                        .flatMap(known -> known.brokers().stream())
                        .anyMatch(broker ->
                                broker.clusterAddress().equals(leader.broker().clusterAddress())))
                .isPresent();
    }

    /** Reads the records again, and returns whether the shards have changed. */
    boolean refresh() {
        List<ShardInfo> before = shards;
        shards = read();
        return !shards.equals(before);
    }

    void notifyListeners() {
        listeners.forEach(Runnable::run);
    }
}
