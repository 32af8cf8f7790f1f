package org.larchmq.broker.sharding;

import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.state.MetadataRecords;
import org.larchmq.message.ByteReader;
import org.larchmq.routing.PlacementRule;

/**
 * A three-way merge of a former main's metadata into that of its replacement. Where both have changed a record, the
 * replacement's change is the later one, and stays.
 *
 * @param changes the records to write
 * @param superseded the keys whose changes by the former main are left out
 */
@NullMarked
record MetadataMerge(Map<String, byte[]> changes, Set<String> superseded) {
    private static final String PLACEMENT_RULES = "placement/rule/";

    static MetadataMerge of(MergeBase base, MetadataRecords local, MetadataCopy copy) {
        MetadataMerge merge = new MetadataMerge(new TreeMap<>(), new TreeSet<>());
        copy.entryFor(local).records().forEach((key, value) -> {
            if (base.had(key, value)) return;
            if (base.had(key, local.get(key))) merge.changes.put(key, value);
            else if (!ShardRecords.isBookkeeping(key)) merge.superseded.add(key);
        });
        merge.dropRulesOfRemovedShards(local);
        merge.keepShardsInUse(local);
        return merge;
    }

    private void dropRulesOfRemovedShards(MetadataRecords local) {
        changes.forEach((key, value) -> {
            if (!key.startsWith(PLACEMENT_RULES)) return;
            if (shardsOf(value).stream().anyMatch(shard -> merged(local, ShardRecords.key(shard)).length == 0))
                superseded.add(key);
        });
        changes.keySet().removeAll(superseded);
    }

    private void keepShardsInUse(MetadataRecords local) {
        Set<String> used = new HashSet<>();
        local.under(PLACEMENT_RULES).keySet().forEach(key -> used.addAll(shardsOf(merged(local, key))));
        for (ShardInfo shard : ShardRecords.shards(local)) {
            String key = ShardRecords.key(shard.name());
            if (!used.contains(shard.name()) || merged(local, key).length > 0) continue;
            changes.keySet().removeAll(ShardRecords.retire(shard).keySet());
            changes.keySet().removeAll(ShardRecords.settle(shard.storeId()).keySet());
            superseded.add(key);
        }
    }

    private byte[] merged(MetadataRecords local, String key) {
        return changes.getOrDefault(key, local.get(key));
    }

    private static Set<String> shardsOf(byte[] encodedRule) {
        if (encodedRule.length == 0) return Set.of();
        PlacementRule rule = PlacementRule.decode(new ByteReader(ByteBuffer.wrap(encodedRule)));
        Set<String> shards = new HashSet<>(rule.from().shards());
        shards.addAll(rule.to().shards());
        shards.addAll(rule.former().shards());
        return shards;
    }
}
