package org.larchmq.broker.placement;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** {@code -Dsimulation.first} names the first seed, and {@code -Dsimulation.seeds} their number. */
@Tag("slow")
class RemedySimulationTest {
    static LongStream seeds() {
        if (System.getProperty("simulation.seeds") == null
                && System.getProperty("simulation.first") == null
                && !Boolean.getBoolean("soak"))
            return LongStream.of(1, 2, 3, 4, 6, 10, 12, 64, 252, 400, 418); // from 6 on, they have found faults
        long first = Long.getLong("simulation.first", 1);
        return LongStream.range(first, first + Long.getLong("simulation.seeds", Boolean.getBoolean("soak") ? 500 : 1));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void printedRemediesRemoveAllShardsAndLoseNothing(long seed) {
        RemedyRun run = new RemedyRun(seed);
        try {
            run.run();
        } catch (AssertionError | RuntimeException e) {
            run.transcript().forEach(line -> System.out.println("seed " + seed + ": " + line));
            throw e;
        }
    }
}
