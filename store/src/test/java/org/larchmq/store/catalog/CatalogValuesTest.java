package org.larchmq.store.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The values that go in and out of a catalog, and the id of a store. */
class CatalogValuesTest {
    private static final CatalogKey KEY = new CatalogKey("queue", 1);

    @Test
    void aSectionHasOneTo64Characters() {
        assertThat(new CatalogKey("ö".repeat(64), -1).section()).hasSize(64);
        for (String section : new String[] {"", "x".repeat(65)}) {
            assertThatThrownBy(() -> new CatalogKey(section, 1)).isInstanceOf(IllegalArgumentException.class);
        }
        assertThatThrownBy(() -> new CatalogKey(null, 1)).isInstanceOf(NullPointerException.class);
    }

    /** Immutable maps probe linearly, so a long run of taken slots makes copying them quadratic. */
    @Test
    void consecutiveIdsDoNotCrowdAHashTable() {
        int slots = 200_000;
        BitSet taken = new BitSet(slots);
        for (int id = 0; id < slots / 2; id++) taken.set(Math.floorMod(new CatalogKey("queue", id).hashCode(), slots));

        assertThat(taken.cardinality()).isGreaterThan(slots / 3);
        assertThat(taken.stream()
                        .map(slot -> taken.nextClearBit(slot) - slot)
                        .max()
                        .orElseThrow())
                .isLessThan(50);
    }

    @Test
    void anUpdateIsPossibleInItselfAndStaysAsItIs() {
        assertThatThrownBy(() -> new CatalogUpdate(-1, Map.of(), Set.of()))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new CatalogUpdate(1, Map.of(KEY, new byte[1]), Set.of(KEY)))
                .hasMessageContaining("put and deleted at once");
        Map<CatalogKey, byte[]> puts = new HashMap<>(Map.of(KEY, new byte[1]));
        CatalogUpdate update = new CatalogUpdate(1, puts, Set.of());
        puts.clear();
        assertThat(update.puts()).containsOnlyKeys(KEY);
    }

    @Test
    void contentsStandAtAPlaceInTheLog() {
        assertThatThrownBy(() -> new CatalogContents(-8, Map.of())).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new CatalogContents(0, Map.of()).records().clear())
                .isInstanceOf(UnsupportedOperationException.class);
    }

    @Test
    void aStoreIdIsTheSameAsBytesAndAsText() {
        Random random = new Random(1);
        for (int i = 0; i < 100; i++) {
            StoreId id = StoreId.random(random::nextLong);
            assertThat(StoreId.of(id.toBytes())).isEqualTo(id);
            assertThat(id.toString()).hasSize(32).isEqualTo("%016x%016x".formatted(id.high(), id.low()));
        }
        for (int bytes : new int[] {0, 15, 17}) {
            assertThatThrownBy(() -> StoreId.of(new byte[bytes])).hasMessageContaining("16 bytes, not " + bytes);
        }
    }
}
