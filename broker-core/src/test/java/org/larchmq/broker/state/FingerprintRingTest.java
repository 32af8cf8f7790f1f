package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.journal.Fingerprint;

class FingerprintRingTest {
    @Test
    void idsOfWhichOnlyTheNumbersAreKnownAreCopiedAsZeros() {
        var copy = new FingerprintRing(new IdHash(1), 5, 7).copy(5, 7);
        assertThat(copy.remaining()).isEqualTo(2 * Fingerprint.BYTES);
        assertThat(copy.array()).containsOnly(0);
    }

    @Test
    void containsExactlyItsRangeWhileItGrowsWrapsAndShrinks() {
        Random random = new Random(1);
        long start = (1L << 32) - 1000;
        FingerprintRing ring = new FingerprintRing(new IdHash(1), start, start);
        for (int step = 0; step < 20_000; step++) {
            ring.add(new Fingerprint(ring.next(), 1));
            if (random.nextInt(50) == 0) ring.keepNewest(random.nextInt(300));
            long number = ring.next() - random.nextInt(400);
            assertThat(ring.contains(new Fingerprint(number, 1)))
                    .isEqualTo(number >= ring.first() && number < ring.next());
        }
    }
}
