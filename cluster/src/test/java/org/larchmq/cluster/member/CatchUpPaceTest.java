package org.larchmq.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.cluster.quorum.ReplicaId;

class CatchUpPaceTest {
    private static final long MIB = 1 << 20, MILLI = 1_000_000;
    private static final ReplicaId REPLICA = new ReplicaId(1);

    private final CatchUpPace pace = new CatchUpPace(10 * MIB);

    /** Lets a replica that needs 1 ms for each MiB gain 100 MiB, and returns the time when it has. */
    private static long millisAfterCatchingUp(CatchUpPace of, long fromMillis, long addedMebibytesPerSecond) {
        long millis = fromMillis;
        for (long behind = CatchUpPace.NEAR_BYTES + 100 * MIB; behind > CatchUpPace.NEAR_BYTES; ) {
            long took = 1 + of.delayMillis(REPLICA, behind, millis * MILLI);
            millis += took;
            behind += took * addedMebibytesPerSecond * MIB / 1_000 - MIB;
        }
        return millis;
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 5, 50, 200})
    void aReplicaGainsAtTheRateWhateverClientsAdd(long addedMebibytesPerSecond) {
        assertThat(millisAfterCatchingUp(pace, 0, addedMebibytesPerSecond)).isBetween(9_000L, 11_000L);
    }

    @Test
    void aLongPauseEarnsNoBurst() {
        pace.delayMillis(REPLICA, CatchUpPace.NEAR_BYTES + 100 * MIB, 0);
        assertThat(millisAfterCatchingUp(pace, 60_000, 0)).isGreaterThan(68_000);
    }

    @Test
    void withoutARateNobodyWaits() {
        assertThat(millisAfterCatchingUp(new CatchUpPace(0), 0, 0)).isEqualTo(100);
    }

    @Test
    void aReplicaThatIsNearDoesNotWait() {
        pace.delayMillis(REPLICA, CatchUpPace.NEAR_BYTES + MIB, 0);
        assertThat(pace.delayMillis(REPLICA, CatchUpPace.NEAR_BYTES, 0)).isZero();
    }

    @Test
    void aJumpToTheLeadersFirstSegmentCostsOneShortDelay() {
        pace.delayMillis(REPLICA, Long.MAX_VALUE, 0);
        assertThat(pace.delayMillis(REPLICA, 100 * MIB, 0)).isEqualTo(200);
        assertThat(pace.delayMillis(REPLICA, 100 * MIB, 200 * MILLI)).isZero();
    }
}
