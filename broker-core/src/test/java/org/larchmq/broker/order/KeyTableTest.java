package org.larchmq.broker.order;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class KeyTableTest {
    @Test
    void anyHistoryAgreesWithASetOfHashes() {
        for (long seed = 0; seed < 30; seed++) {
            Random random = new Random(seed);
            KeyTable<Taker> tried = new KeyTable<>();
            Set<Integer> inUse = new HashSet<>();
            int hashes = 1 + random.nextInt(3_000);
            for (int step = 0; step < 10_000; step++) {
                int hash = 2 + random.nextInt(hashes);
                if (random.nextInt(4) < (step / 2_000 % 2 == 0 ? 3 : 1)) {
                    assertThat(tried.use(hash).hash).isEqualTo(hash);
                    inUse.add(hash);
                } else {
                    Key<Taker> key = tried.get(hash);
                    assertThat(key != null && !key.isFree).as("seed " + seed).isEqualTo(inUse.remove(hash));
                    if (key != null) tried.free(key);
                }
                assertThat(tried.size()).isEqualTo(inUse.size());
            }
            Set<Integer> all = new HashSet<>();
            tried.forEach(key -> all.add(key.hash));
            assertThat(all).as("seed " + seed).isEqualTo(inUse);
        }
    }

    @Test
    void aKeyThatWasFreeIsAsNew() {
        KeyTable<Taker> table = new KeyTable<>();
        Key<Taker> key = table.use(5);
        key.closed = true;
        key.retried = true;
        table.free(key);
        assertThat(table.size()).isZero();
        Key<Taker> again = table.use(5);
        assertThat(again.closed || again.retried).isFalse();
    }

    private static List<Integer> hashesInTheFirstSlots() {
        KeyTable<Taker> table = new KeyTable<>();
        for (int hash = 2; hash < 20_000; hash++) table.use(hash);
        List<Integer> bySlot = new ArrayList<>();
        table.forEach(key -> bySlot.add(key.hash));
        return bySlot.subList(0, 200);
    }

    /** A client chooses its keys. If all of them were neighbours, each would be found by a walk over the others. */
    @Test
    void nobodyCanTellWhichKeysWillBeNeighbours() {
        Set<Integer> neighboursTwice = new HashSet<>(hashesInTheFirstSlots());
        neighboursTwice.retainAll(hashesInTheFirstSlots());
        assertThat(neighboursTwice.size()).isLessThan(100);
    }
}
