package org.larchmq.broker.promotion;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.ownership.PlacementUpdate;
import org.larchmq.broker.ownership.SubscriptionDefinition;
import org.larchmq.broker.settings.PlacementCommands;
import org.larchmq.broker.sharding.ShardInfo;
import org.larchmq.broker.sharding.ShardRecords;
import org.larchmq.broker.subscription.SubscriptionInventory;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.routing.FormerOwners;
import org.larchmq.routing.PlacementRule;
import org.larchmq.routing.Routes;
import org.larchmq.routing.ShardRoute;
import org.larchmq.routing.SlotTable;

/**
 * Amends the newest metadata so that it leads to all messages of the promoted stores. Their logs can be older than a prune, or than
 * the deletion of a subscription, which main has long taken for complete.
 */
@NullMarked
final class PlacementReconciler {
    private final StoreCensus census;
    private final PromotionReport report;
    private final Map<String, byte[]> newest;
    private final Map<String, byte[]> changes = new TreeMap<>();
    private final List<ShardRoute> shards;
    private final Routes newestRoutes;
    private Routes amended;

    PlacementReconciler(StoreCensus census, PromotionReport report) {
        this.census = census;
        this.report = report;
        this.newest = census.newest().records();
        this.shards = Stream.concat(census.members().keySet().stream(), census.missing().keySet().stream())
                .map(name -> new ShardRoute(name, new UUID(0, 0), List.of(), List.of()))
                .toList();
        this.newestRoutes = routesIn(newest);
        this.amended = newestRoutes;
    }

    /** Returns the changes of the metadata. */
    Map<String, byte[]> reconcile() {
        for (String key : newest.keySet())
            if (key.startsWith(SubscriptionInventory.REPLACED)) changes.put(key, new byte[0]);
        for (StoreStatus store : census.promotedStores()) {
            Routes earlier = routesIn(store.metadata().records());
            keepReading(store.name(), earlier);
            for (String taker : store.takers()) if (amended.shard(taker).isPresent()) keepReading(taker, earlier);
            if (isAncestor(store)) repeatDeletions(store.metadata().records());
        }
        for (SubscriptionDefinition each : SubscriptionInventory.listedIn(newest)) {
            if (SubscriptionDefinition.find(newest, each.name()).isEmpty() && !each.isOnlyOnMain(amended))
                changes.put(SubscriptionDefinition.keyOf(each.name()), each.toBytes());
        }
        return changes;
    }

    private Routes routesIn(Map<String, byte[]> records) {
        List<PlacementRule> rules = records.entrySet().stream()
                .filter(record -> record.getKey().startsWith(PlacementUpdate.RULES))
                .map(record -> PlacementRule.decode(new ByteReader(ByteBuffer.wrap(record.getValue()))))
                .toList();
        return new Routes(0, shards, rules, Set.of());
    }

    /** Makes a shard a former owner wherever consumers have stopped reading it since. */
    private void keepReading(String shard, Routes earlier) {
        Set<String> patterns = new TreeSet<>();
        Stream.concat(earlier.rules().stream(), amended.rules().stream()).forEach(rule -> patterns.add(rule.pattern()));
        for (String pattern : patterns) {
            PlacementRule before = earlier.ruleFor(pattern);
            if (before.equals(newestRoutes.ruleFor(pattern))
                    || amended.ruleFor(pattern).keepsReader(shard, pattern, before)) continue;
            PlacementRule stored = amended.rule(pattern).orElseGet(() -> unset(pattern));
            PlacementRule rule = stored.withFormer(stored.former().with(shard));
            ByteWriter out = new ByteWriter(128);
            rule.encode(out);
            changes.put(PlacementUpdate.RULES + pattern, out.toByteArray());
            amended = amended.with(List.of(rule));
            report.addNote("Shard '" + shard + "' may have messages under '" + pattern
                    + "' again, and is read as a former owner. When they are consumed, run: "
                    + PlacementCommands.prune(pattern));
        }
    }

    private PlacementRule unset(String pattern) {
        SlotTable table = amended.ruleFor(pattern).to();
        return new PlacementRule(
                pattern, 0, 0, PlacementRule.Phase.UNSET, PlacementRule.Intent.REMOVE, table, table, FormerOwners.NONE);
    }

    /** Only then does a difference prove that somebody has asked for a deletion. */
    private boolean isAncestor(StoreStatus store) {
        return store.metadata().version() < census.newest().version()
                && mainStoreIn(store.metadata().records()).equals(mainStoreIn(newest));
    }

    private static Optional<Long> mainStoreIn(Map<String, byte[]> records) {
        return ShardRecords.shards(records).stream().findFirst().map(ShardInfo::storeId);
    }

    private void repeatDeletions(Map<String, byte[]> earlier) {
        for (SubscriptionDefinition before : SubscriptionInventory.listedIn(earlier)) {
            Optional<SubscriptionDefinition> now = SubscriptionInventory.find(newest, before.name());
            if (now.isEmpty())
                changes.put(
                        SubscriptionDefinition.keyOf(before.name()),
                        before.deleting("it was deleted before the promotion").toBytes());
            else if (!now.get().matches(before))
                changes.put(SubscriptionInventory.REPLACED + before.name().key(), new byte[] {1});
        }
    }
}
