package org.larchmq.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.checker.HistoryRecord;

/**
 * Three and five whole brokers in storms, with clients that fail over. {@code -Dsimulation.seeds=N} runs more seeds, and
 * {@code -Dsimulation.first=S} begins at one.
 */
class BrokersInStormsTest {
    private static final int SEEDS = Integer.getInteger("simulation.seeds", Boolean.getBoolean("soak") ? 10_000 : 100);
    private static final long FIRST = Long.getLong("simulation.first", 1);
    private static final int REPLAYED_SEEDS = Boolean.getBoolean("soak") ? 50 : 2;
    /** So many seeds meet everything that is counted. */
    private static final int ENOUGH_SEEDS = 100;

    @Test
    void noPromiseIsBrokenInASampleOfStorms() {
        BrokerSimulation.check(ENOUGH_SEEDS + 1, 8);
    }

    @Test
    @Tag("slow")
    void noPromiseIsBrokenWhoeverLeads() {
        BrokerSimulation simulation = new BrokerSimulation(FIRST, SEEDS);
        System.out.print(simulation);
        simulation.requireNoBadSeed();
        if (SEEDS >= ENOUGH_SEEDS) assertThat(simulation.counts.neverMet()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            longs = {
                438, 462, 915, 1451, 1486, 1627, 1970, 5444, 6607, 7807, 8706, 11279, 11709, 16963, 19858, 23690, 42954
            })
    @Tag("slow")
    void regressionSeedsPass(long seed) {
        BrokerSimulation.check(seed, 1);
    }

    @Test
    void theRegressionSeedOfAnAsyncMajorityPasses() {
        BrokerSimulation.quietly(
                () -> assertThat(new StormRun(104_250, BrokerStorm.Kind.ASYNC_MAJORITY, new StormCounts()).run())
                        .isNotEmpty());
    }

    /** The history has the time of everything that clients saw, and the CRC of every entry that a replica committed. */
    @Test
    @Tag("slow")
    void aSeedReplaysExactly() {
        BrokerSimulation.quietly(() -> {
            for (long seed = FIRST; seed < FIRST + REPLAYED_SEEDS; seed++) {
                List<HistoryRecord> first = new StormRun(seed, new StormCounts()).run();
                List<HistoryRecord> second = new StormRun(seed, new StormCounts()).run();
                assertThat(second.equals(first)).as("seed %d replays", seed).isTrue();
            }
        });
    }
}
