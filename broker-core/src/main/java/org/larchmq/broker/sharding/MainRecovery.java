package org.larchmq.broker.sharding;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.commit.Foundation;
import org.larchmq.broker.journal.FeatureLevel;
import org.larchmq.broker.state.MetadataRecords;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.store.io.StoreException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Brings a restored main up to date from the copies that the other shards hold. Confined to the shard's event loop. */
@NullMarked
final class MainRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(MainRecovery.class);

    private final Foundation core;
    private final MetadataRecords records;
    private final ShardNetwork network;
    private final ShardCalls calls;
    private final ClusterMetadata metadata;

    MainRecovery(Foundation core, ShardNetwork network, ShardCalls calls, ClusterMetadata metadata) {
        this.core = core;
        this.records = core.state().metadata();
        this.network = network;
        this.calls = calls;
        this.metadata = metadata;
    }

    /** Adopts the copy of a shard that is ahead, as after a rollback of main's disk. The next poll repeats a failed attempt. */
    void catchUpWith(ShardInfo shard) {
        calls.call(
                shard.name(), shard.storeId(), ShardService.METADATA, new MetadataRequest.Fetch().encode(), result -> {
                    long before = metadata.version();
                    try {
                        if (result instanceof CallResult.Answered answer)
                            metadata.install(MetadataCopy.decode(answer.payload()));
                    } catch (StoreException e) {
                        if (!e.error().isPassing()) throw e;
                    }
                    if (metadata.version() == before) return;
                    LOG.warn(
                            "LMQ531 Shard 'main' had metadata version {} and has adopted version {} from shard '{}': its data directory is an older copy",
                            before,
                            metadata.version(),
                            shard.name());
                });
    }

    /** Adopts the newest copy and retires the store that it names as main, in one entry. */
    CompletableFuture<Void> takeOver(long ownStoreId, boolean force) {
        core.journal().require(FeatureLevel.V2, "sharding");
        Set<String> shards = new TreeSet<>(network.reachableShards());
        ShardRecords.shards(records).forEach(shard -> shards.add(shard.name()));
        shards.remove(ShardInfo.MAIN);
        if (shards.isEmpty())
            throw refusal("no other shard is known; start this broker with --seed and a broker of another shard");
        CompletableFuture<Void> done = new CompletableFuture<>();
        Map<String, CallResult> replies = new TreeMap<>();
        for (String shard : shards) {
            calls.call(
                    shard,
                    ShardNetwork.ANY_STORE,
                    ShardService.METADATA,
                    new MetadataRequest.Fetch().encode(),
                    result -> {
                        replies.put(shard, result);
                        if (replies.size() < shards.size()) return;
                        try {
                            adoptNewest(replies, ownStoreId, force);
                            calls.whenDurable(() -> done.complete(null));
                        } catch (ProtocolException e) {
                            done.completeExceptionally(e);
                        } catch (StoreException e) {
                            done.completeExceptionally(new ProtocolException(ErrorCode.DISK_FULL, e.getMessage()));
                            if (!e.error().isPassing()) throw e;
                        }
                    });
        }
        return done;
    }

    private void adoptNewest(Map<String, CallResult> replies, long ownStoreId, boolean force) {
        MetadataCopy newest = newest(replies);
        List<ShardInfo> shards = ShardRecords.shards(newest.content().records());
        if (shards.isEmpty() || shards.get(0).storeId() == ownStoreId)
            throw refusal("this store is shard 'main' already");
        ShardInfo former = shards.get(0);
        Optional<ShardLeader> rival = network.leader(ShardInfo.MAIN, former.storeId());
        if (rival.isPresent())
            throw refusal("the previous store is still running at "
                    + rival.get().broker().clusterAddress() + "; stop its brokers first");
        List<String> missing = shards.stream()
                .skip(1)
                .map(ShardInfo::name)
                .filter(name -> !(replies.get(name) instanceof CallResult.Answered))
                .toList();
        if (!missing.isEmpty() && !force) {
            throw refusal("these shards are unreachable and may have newer metadata: " + String.join(", ", missing)
                    + "; start them, or add --force");
        }
        Map<String, byte[]> changes = new TreeMap<>(newest.entryFor(records).records());
        changes.putAll(ShardRecords.retire(former));
        metadata.writeAfter(newest.content().version(), changes);
    }

    private MetadataCopy newest(Map<String, CallResult> replies) {
        List<MetadataCopy> copies = new ArrayList<>();
        if (ShardRecords.shards(records).size() > 1) copies.add(MetadataCopy.full(records));
        for (CallResult reply : replies.values()) {
            if (reply instanceof CallResult.Answered answer) copies.add(MetadataCopy.decode(answer.payload()));
        }
        long clusters = copies.stream()
                .map(copy -> copy.content().records().get(ShardRecords.CLUSTER))
                .filter(Objects::nonNull)
                .map(ByteBuffer::wrap)
                .distinct()
                .count();
        if (clusters > 1)
            throw refusal("the shards belong to different clusters of one name; check the backup and the seeds");
        return copies.stream()
                .max(Comparator.comparingLong(copy -> copy.content().version()))
                .orElseThrow(() -> refusal("no other shard answers"));
    }

    private static ProtocolException refusal(String reason) {
        return new ProtocolException(ErrorCode.ILLEGAL_STATE, "shard 'main' cannot be replaced: " + reason);
    }
}
