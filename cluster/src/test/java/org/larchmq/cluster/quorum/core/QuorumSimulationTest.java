package org.larchmq.cluster.quorum.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Clusters in storms of faults. {@code -Dsimulation.seeds=N} runs more seeds, {@code -Dsimulation.first=S} begins at one:
 * the same seed does the same again.
 */
class QuorumSimulationTest {
    private static final int SEEDS = Integer.getInteger("simulation.seeds", Boolean.getBoolean("soak") ? 10_000 : 90);
    private static final long FIRST = Long.getLong("simulation.first", 1);
    private static final double STORM_MILLIS = 30_000;

    @Test
    void threeReplicasLoseNothingAndGoOn() {
        run(3, SEEDS);
    }

    @Test
    void fiveReplicasLoseNothingAndGoOn() {
        run(5, SEEDS / 3);
    }

    @Test
    @Tag("slow")
    void whatOneVoterStillHasSurvivesAnyDamageOfTheOthers() {
        run(3, SEEDS, seed -> new CruelStorm(seed, 3, Rules::new));
        run(5, SEEDS / 3, seed -> new CruelStorm(seed, 5, Rules::new));
    }

    @Test
    @Tag("slow")
    void cruelStormsFindFaultsThatNeedDamageAndAChangeOfVoters() {
        List<Supplier<Rules>> mutants = List.of(MutantRules::forgetsLostVoters, MutantRules::passesOverRemovedVoter);
        for (Supplier<Rules> rules : mutants) {
            assertThat(firstFound(4000, seed -> new CruelStorm(seed, 3, rules))).isPositive();
        }
    }

    /** The commit log, its recovery and its proof of flushes under the same storms; each seed takes some tens of milliseconds. */
    @Test
    void theCommitLogItselfIsReplicated() {
        run(3, SEEDS / 10, seed -> {
            Random random = new Random(seed);
            int mostBytes = 200 << random.nextInt(6);
            Supplier<DiskLog> disks = () -> new StoredLog(random, mostBytes);
            SimulatedCluster cluster = new SimulatedCluster(3, random, Rules::new, disks, 0.01);
            cluster.sendsBytes = true;
            return new Storm(cluster);
        });
    }

    @Test
    @Tag("slow")
    void segmentsAndHeadsThatAreLargerThanUsualAreReplicated() {
        run(3, SEEDS / 10, seed -> {
            Random random = new Random(seed);
            int mostBytes = 200 << random.nextInt(6);
            Supplier<DiskLog> disks = () -> new StoredLog(random, mostBytes, true);
            SimulatedCluster cluster = new SimulatedCluster(3, random, Rules::new, disks, 0.01);
            cluster.sendsBytes = true;
            return new Storm(cluster);
        });
    }

    /** The storms are rough enough to find planted faults, too; {@code -Dsimulation.mutants=N} gives each so many seeds. */
    @Test
    @Tag("slow")
    void stormsFindPlantedFaults() {
        int seeds = Integer.getInteger("simulation.mutants", 60);
        List<String> found = new ArrayList<>();
        boolean triesAll = Boolean.getBoolean("soak") || System.getProperty("simulation.mutants") != null;
        mutants().forEach((name, storms) -> {
            if (!triesAll && found.size() > 2) return;
            long seed = firstFound(seeds, storms);
            System.out.println(name + ": " + (seed < 0 ? "not found in " + seeds + " seeds" : "seed " + seed));
            if (seed >= 0) found.add(name);
        });
        assertThat(found).hasSizeGreaterThan(2);
    }

    private static Map<String, LongFunction<Storm>> mutants() {
        Map<String, LongFunction<Storm>> all = new LinkedHashMap<>();
        MutantRules.all().forEach((name, rules) -> all.put(name, seed -> Storm.ofNumbers(seed, 3, rules)));
        all.put("forgets votes", with(cluster -> cluster.forgetsVotes = true));
        all.put("keeps the id of an emptied disk", with(cluster -> cluster.keepsIds = true));
        all.put("cuts no tail", with(cluster -> ((SimulatedLog) cluster.replicas.get(0).log).isNeverCut = true));
        return all;
    }

    private static LongFunction<Storm> with(Consumer<SimulatedCluster> fault) {
        return seed -> {
            Storm storm = Storm.ofNumbers(seed, 3, Rules::new);
            fault.accept(storm.cluster);
            return storm;
        };
    }

    private static long firstFound(int seeds, LongFunction<Storm> storms) {
        for (long seed = FIRST; seed < FIRST + seeds; seed++) {
            try {
                storms.apply(seed).run(STORM_MILLIS);
            } catch (AssertionError | RuntimeException e) {
                return seed;
            }
        }
        return -1;
    }

    private static void run(int voters, int seeds) {
        run(voters, seeds, seed -> Storm.ofNumbers(seed, voters, Rules::new));
    }

    private static void run(int voters, int seeds, LongFunction<Storm> storms) {
        long began = System.nanoTime();
        long elections = 0;
        long committed = 0;
        for (long seed = FIRST; seed < FIRST + seeds; seed++) {
            try {
                Storm storm = storms.apply(seed).run(STORM_MILLIS);
                elections += storm.cluster.elections;
                committed += storm.cluster.committedEntries;
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed + " with " + voters + " replicas: " + e.getMessage(), e);
            }
        }
        assertThat(elections).isGreaterThan(seeds);
        System.out.printf(
                "%d seeds with %d replicas: %d elections, %d entries committed, %d ms%n",
                seeds, voters, elections, committed, (System.nanoTime() - began) / 1_000_000);
    }
}
