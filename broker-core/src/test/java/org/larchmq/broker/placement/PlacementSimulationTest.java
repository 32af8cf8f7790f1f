package org.larchmq.broker.placement;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** {@code -Dlarchmq.seed} names the first seed, and {@code -Dlarchmq.seeds} their number. */
class PlacementSimulationTest {
    @Test
    void placementChangesLoseDuplicateAndReorderNothing() {
        long seeds = Long.getLong("larchmq.seeds", Boolean.getBoolean("soak") ? 1_000 : 5);
        int switches = PlacementRun.check(Long.getLong("larchmq.seed", 1), seeds);
        System.out.println(seeds + " seeds, " + switches + " placement changes");
        assertThat(switches).isGreaterThanOrEqualTo((int) seeds);
    }
}
