package org.larchmq.broker.promotion;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.commit.Foundation;
import org.larchmq.broker.journal.CrossShardEntry;
import org.larchmq.broker.ownership.Retries;
import org.larchmq.broker.sharding.ShardDirectory;
import org.larchmq.broker.sharding.ShardInfo;
import org.larchmq.broker.sharding.ShardRecords;
import org.larchmq.broker.sharding.Sharding;
import org.larchmq.broker.transaction.Verdict;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;

/**
 * One attempt to compare the shards and accept the promoted ones. It only reads until its last step, which writes the stores, the
 * verdicts, the amended placement and the report as one version of the metadata.
 */
@NullMarked
final class Reconciliation {
    /** What the pages of all shards may weigh together; see {@link TransactionScan.Request}. */
    private static final int MAX_WEIGHT = 200_000;
    /** Each page reads the logs again, and only the first is needed before the shards can serve. */
    private static final long LISTING_NANOS = TimeUnit.SECONDS.toNanos(15);

    private final Foundation core;
    private final Sharding sharding;
    private final PromotionClient client;
    private final StoreCensus census;
    private final Consumer<Optional<String>> ended;
    private final PromotionReport report = new PromotionReport();
    private final Set<UUID> unfinished = new LinkedHashSet<>();
    private final TransactionReconciler transactions;
    private final long startNanos;

    /** The callback gets the reason if the attempt has failed. */
    Reconciliation(
            Foundation core,
            Sharding sharding,
            PromotionClient client,
            StoreCensus census,
            Consumer<Optional<String>> ended) {
        this.core = core;
        this.sharding = sharding;
        this.client = client;
        this.census = census;
        this.ended = ended;
        this.transactions = new TransactionReconciler(census, unfinished, report);
        this.startNanos = core.clock().nanoTime();
    }

    void start() {
        askMembers(new ByteWriter(1).putByte(PromotionService.UNFINISHED), CrossShardEntry::decodeIds, ids -> {
            ids.values().forEach(unfinished::addAll);
            scan(Optional.empty());
        });
    }

    private void scan(Optional<UUID> after) {
        ByteWriter request = new ByteWriter(256).putByte(PromotionService.SCAN);
        new TransactionScan.Request(
                        startNanos,
                        transactions.scanSinceMillis(),
                        List.copyOf(unfinished),
                        after,
                        MAX_WEIGHT / census.members().size())
                .encode(request);
        askMembers(request, TransactionScan.Result::decode, pages -> {
            Optional<UUID> last = transactions.compare(pages);
            if (last.isPresent() && core.clock().nanoTime() - startNanos < LISTING_NANOS) {
                scan(last);
                return;
            }
            if (last.isPresent())
                report.addNote(
                        "The list of transactions may be incomplete: comparing all finished ones would have delayed the promotion.");
            ended.accept(Retries.attempt(this::accept)
                    .map(refusal -> "Shard 'main' cannot record the promotion: " + refusal.why() + "."));
        });
    }

    private <T> void askMembers(ByteWriter request, Function<ByteReader, T> decoder, Consumer<Map<String, T>> then) {
        client.ask(
                census.members().values().stream().map(StoreStatus::shard).toList(),
                request.toByteArray(),
                decoder,
                (replies, failures) -> {
                    Map<String, T> byName = new TreeMap<>();
                    replies.forEach((shard, reply) -> byName.put(shard.name(), reply));
                    if (failures.isEmpty()) then.accept(byName);
                    else ended.accept(Optional.of(failures.get(0)));
                });
    }

    private void accept() {
        // a main that was not promoted has gone on changing the metadata
        StoreCensus current = census.promoted().contains(ShardInfo.MAIN)
                ? census
                : new StoreCensus(
                        sharding.metadata().copy(),
                        census.members(),
                        census.promoted(),
                        census.missing(),
                        census.rivals());
        long nowMillis = core.clock().currentTimeMillis();
        Map<String, byte[]> changes = new TreeMap<>(transactions.finish());
        changes.putAll(recordStores(current.newest().records(), nowMillis));
        changes.putAll(new PlacementReconciler(current, report).reconcile());
        changes.put(PromotionReport.KEY, report.encode(census.promoted(), nowMillis, client.ownAddress()));
        sharding.registry().acceptPromoted(current.newest(), census.promoted(), changes);
    }

    private Map<String, byte[]> recordStores(Map<String, byte[]> newest, long nowMillis) {
        // as the only shard, main may have accepted its own promotion without retiring its predecessors
        Map<String, byte[]> changes = ShardRecords.replace(
                newest, sharding.directory().current(), core.state().sites().formerStoreIds());
        List<String> registered =
                ShardRecords.shards(newest).stream().map(ShardInfo::name).toList();
        for (StoreStatus store : census.promotedStores()) {
            String name = store.name();
            changes.putAll(
                    ShardRecords.replace(newest, store.shard(), store.sites().formerStoreIds()));
            changes.putAll(store.acceptance().toRecord(name));
            changes.put(Verdict.SKIPPED + name, new byte[0]);
            if (!registered.contains(name))
                report.addNote("Shard '" + name
                        + "' was no longer part of the cluster, and has joined again because it may have messages. To remove it, run 'larchmq shard drain "
                        + name + " --move' and 'larchmq shard remove " + name + "'.");
        }
        for (String name : census.missing().keySet()) {
            changes.put(
                    Verdict.SKIPPED + name,
                    new ByteWriter(Long.BYTES).putLong(nowMillis).toByteArray());
            report.addNote("The list of transactions may be incomplete: shard '" + name
                    + "' was left out. Repeat this command when it can be promoted, or "
                    + ShardDirectory.remedyForUnreachable(name)
                    + ". If placement rules use the shard, its removal first needs 'larchmq shard drain " + name
                    + " --no-wait'.");
        }
        return changes;
    }
}
