package org.larchmq.broker.sharding;

import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.commit.Foundation;
import org.larchmq.broker.loop.Alarm;
import org.larchmq.store.io.StoreException;

/**
 * Retires a main that returns after a restored store has replaced it. Otherwise it would confirm messages that no client of the
 * cluster reads. It asks the reachable shards that do not poll it. Confined to the shard's event loop.
 */
@NullMarked
final class ReplacedMainDetector {
    private static final long INTERVAL_MILLIS = 2_000;

    private final ShardNetwork network;
    private final ShardDirectory directory;
    private final ShardCalls calls;
    private final ClusterMetadata metadata;
    private final Predicate<String> isPolling;
    private final Alarm alarm;

    ReplacedMainDetector(
            Foundation core,
            ShardNetwork network,
            ShardDirectory directory,
            ShardCalls calls,
            ClusterMetadata metadata,
            Predicate<String> isPolling) {
        this.network = network;
        this.directory = directory;
        this.calls = calls;
        this.metadata = metadata;
        this.isPolling = isPolling;
        this.alarm = new Alarm(core.loop(), core.clock()::nanoTime, 1, () -> calls.execute(this::check));
    }

    void start() {
        directory.onChange(this::check);
        check();
    }

    private void check() {
        if (!directory.isSharded() || directory.isRetired()) return;
        alarm.ringWithin(INTERVAL_MILLIS);
        byte[] request = new MetadataRequest.IsRetired(directory.storeId()).encode();
        for (String shard : network.reachableShards()) {
            if (shard.equals(ShardInfo.MAIN) || isPolling.test(shard)) continue;
            if (directory.leader(shard).isPresent()) calls.call(shard, ShardService.METADATA, request, this::replied);
            else if (directory.isAtKnownAddress(shard))
                calls.call(shard, ShardNetwork.ANY_STORE, ShardService.METADATA, request, this::replied);
        }
    }

    private void replied(CallResult result) {
        if (!MetadataRequest.isYes(result) || directory.isRetired()) return;
        try {
            metadata.writeAfter(metadata.version(), ShardRecords.retire(directory.current()));
        } catch (StoreException e) {
            if (!e.error().isPassing()) throw e; // otherwise the next check repeats it
        }
    }
}
