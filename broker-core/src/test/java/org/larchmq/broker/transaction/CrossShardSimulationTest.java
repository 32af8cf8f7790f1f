package org.larchmq.broker.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.larchmq.broker.placement.PartitionConsumer;
import org.larchmq.broker.placement.PipelinedProducer;
import org.larchmq.broker.placement.PlacementRun;
import org.larchmq.broker.placement.SimulatedShards;
import org.larchmq.broker.shard.MutatedClasses;
import org.larchmq.message.DestinationKind;
import org.larchmq.routing.SlotTable;

/**
 * Cross-shard commits during placement changes, power losses and network partitions. Both targets of the {@link TransactedRelay}s must
 * get every message once and in order, so a half commit shows as a loss or a duplicate. {@code -Dlarchmq.seed} names the first seed,
 * and {@code -Dlarchmq.seeds} their number.
 */
@Tag("slow")
class CrossShardSimulationTest {
    /** Returns the number of cross-shard commits that their clients saw through. */
    static int check(long firstSeed, long seeds) {
        int commits = 0;
        for (long seed = firstSeed; seed < firstSeed + seeds; seed++) {
            try {
                commits += simulate(seed);
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        }
        return commits;
    }

    private static int simulate(long seed) {
        PlacementRun run = new PlacementRun(seed);
        SimulatedShards shards = run.shards;
        shards.await(shards.submit(admin -> admin.set("s.>", shards.names, SlotTable.By.KEY, false, false)));
        run.clients.add(new PipelinedProducer(shards, run.history, 1, DestinationKind.QUEUE, TransactedRelay.SOURCE));
        List<TransactedRelay> relays =
                List.of(new TransactedRelay(shards, 1), new TransactedRelay(shards, 2), new TransactedRelay(shards, 3));
        run.clients.addAll(relays);
        for (String target : TransactedRelay.TARGETS) {
            run.clients.add(
                    new PartitionConsumer(shards, run.history.reader(target, TransactedRelay.SOURCE), target, ""));
        }
        run.run();
        return relays.stream().mapToInt(relay -> relay.crossShardCommits).sum();
    }

    @Test
    void nothingIsHalfCommittedOrReordered() {
        long seeds = Long.getLong("larchmq.seeds", Boolean.getBoolean("soak") ? 300 : 2);
        int commits = check(Long.getLong("larchmq.seed", 1), seeds);
        System.out.println(seeds + " seeds, " + commits + " cross-shard commits");
        assertThat(commits).isGreaterThan((int) seeds);
    }

    enum Mutant {
        QUERY_LEAVES_IT_OPEN("transaction.CrossShardResolver", "ids.forEach(abortIfOpen);", ""),
        SILENCE_COUNTS_AS_ANSWER("transaction.CrossShardResolver", ": List.of()", ": ids"),
        DECISION_NOT_CHECKPOINTED("state.CrossShardDecisions", "if (!changed) return;", "if (true) return;"),
        VOTE_BEFORE_FLUSH(
                "transaction.CrossShardTransactions",
                "cycle.goOnWhenCommitted(client.output(), reply)",
                "client.output().answered(requestId, answer)"),
        RECEIVES_BEFORE_SENDS("transaction.CrossShardTransactions", "other.part() == Part.SENDS", "false");

        private final MutatedClasses.Mutation mutation;

        Mutant(String className, String original, String planted) {
            mutation = new MutatedClasses.Mutation("broker-core", "org.larchmq.broker." + className, original, planted);
        }
    }

    @ParameterizedTest
    @EnumSource
    void simulationCatches(Mutant mutant, @TempDir Path directory) throws Exception {
        Class<?> mutated = new MutatedClasses(mutant.mutation, directory).copyOf(CrossShardSimulationTest.class);
        assertThatThrownBy(() -> MutatedClasses.call(mutated, "check", 1L, 60L))
                .hasMessageFindingMatch("lost or |stored twice")
                .satisfies(caught -> System.out.println(mutant + ": " + caught.getMessage()));
    }
}
