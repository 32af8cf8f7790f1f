package org.larchmq.protocol.edge;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PatienceTest {
    private static final long SECOND = 1_000_000_000;

    private final Patience patience = new Patience();

    @Test
    void outputIsStuckFiveSecondsAfterTheClientLastTookSome() {
        assertThat(patience.isOutputStuck(10, 500, 0, SECOND)).isFalse();
        assertThat(patience.isOutputStuck(20, 490, 0, 7 * SECOND)).isFalse();
        assertThat(patience.isOutputStuck(20, 490, 0, 12 * SECOND)).isFalse();
        assertThat(patience.isOutputStuck(20, 490, 0, 12 * SECOND + 1)).isTrue();
    }

    @Test
    void theTimeInWhichNothingWaitedDoesNotCountAsStuck() {
        assertThat(patience.isOutputStuck(10, 0, 0, SECOND)).isFalse();
        assertThat(patience.isOutputStuck(10, 500, 60 * SECOND, 61 * SECOND)).isFalse();
        assertThat(patience.isOutputStuck(10, 500, 60 * SECOND, 66 * SECOND)).isTrue();
    }
}
