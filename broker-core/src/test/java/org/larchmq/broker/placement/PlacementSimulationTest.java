package org.larchmq.broker.placement;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.ToIntBiFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code -Dsimulation.first} names the first seed, and {@code -Dsimulation.seeds} their number. */
@Tag("slow")
class PlacementSimulationTest {
    @Test
    void placementChangesLoseDuplicateAndReorderNothing() {
        simulate(PlacementRun::check, 2);
    }

    @Test
    void positionsKeepTheirMessagesAndAnOrderlyGroupItsOrder() {
        simulate(PlacementRun::checkPositions, 3);
    }

    @Test
    void movesLoseDuplicateAndReorderNothing() {
        simulate(PlacementRun::checkMoves, 4);
    }

    @Test
    void reversedChangesLoseDuplicateAndReorderNothing() {
        simulate(PlacementRun::checkReversals, 2);
    }

    private static void simulate(ToIntBiFunction<Long, Long> check, int defaultSeeds) {
        long seeds = Long.getLong("simulation.seeds", Boolean.getBoolean("soak") ? 1_000 : defaultSeeds);
        int switches = check.applyAsInt(Long.getLong("simulation.first", 1), seeds);
        System.out.println(seeds + " seeds, " + switches + " placement changes");
        assertThat(switches).isGreaterThanOrEqualTo((int) seeds);
    }
}
