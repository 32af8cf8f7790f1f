package org.larchmq.broker.placement;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.ToIntBiFunction;
import org.junit.jupiter.api.Test;

/** {@code -Dsimulation.first} names the first seed, and {@code -Dsimulation.seeds} their number. */
class PlacementSimulationTest {
    @Test
    void placementChangesLoseDuplicateAndReorderNothing() {
        simulate(PlacementRun::check);
    }

    @Test
    void positionsKeepTheirMessagesAndAnOrderlyGroupItsOrder() {
        simulate(PlacementRun::checkPositions);
    }

    private static void simulate(ToIntBiFunction<Long, Long> check) {
        long seeds = Long.getLong("simulation.seeds", Boolean.getBoolean("soak") ? 1_000 : 2);
        int switches = check.applyAsInt(Long.getLong("simulation.first", 1), seeds);
        System.out.println(seeds + " seeds, " + switches + " placement changes");
        assertThat(switches).isGreaterThanOrEqualTo((int) seeds);
    }
}
