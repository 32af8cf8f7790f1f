package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Slots are found by a hash, whatever was added and taken out before, and no chain of them grows without end. */
class SlotIndexTest {
    private static final int LONGEST_CHAIN = 64;

    private final SlotIndex index = new SlotIndex();

    private Set<Integer> find(int hash) {
        Set<Integer> found = new HashSet<>();
        for (int slot = index.first(hash); slot != SlotIndex.NONE; slot = index.after(slot)) {
            assertThat(found.add(slot)).as("found once").isTrue();
        }
        return found;
    }

    /** Several slots have the same hash; the buckets grow from 1024 to some thousand meanwhile. */
    @Test
    void findsWhatAMapFindsThroughAnyChanges() {
        for (long seed = 1; seed <= 5; seed++) {
            Random random = new Random(seed);
            index.clear();
            Map<Integer, Integer> hashes = new HashMap<>();
            for (int step = 0; step < 20_000; step++) {
                int slot = random.nextInt(6_000);
                if (hashes.remove(slot) != null) {
                    assertThat(index.remove(slot)).isTrue();
                } else {
                    int hash = random.nextInt(4_000) * 0x01000193;
                    hashes.put(slot, hash);
                    assertThat(index.add(slot, hash)).isTrue();
                }
            }
            Map<Integer, Set<Integer>> byHash = new HashMap<>();
            hashes.forEach((slot, hash) ->
                    byHash.computeIfAbsent(hash, each -> new HashSet<>()).add(slot));
            for (int i = 0; i < 4_000; i++) {
                int hash = i * 0x01000193;
                assertThat(find(hash)).as("seed %d", seed).isEqualTo(byHash.getOrDefault(hash, Set.of()));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 1_024, 1_025, 3_000, 4_096, 70_000})
    void moreOrFewerSlotsThanExpectedAreFound(int expected) {
        index.expect(expected);
        for (int slot = 0; slot < 10_000; slot++) index.add(slot, slot * 0x01000193);
        for (int slot = 0; slot < 10_000; slot++)
            assertThat(find(slot * 0x01000193)).containsExactly(slot);
    }

    @Test
    void slotsThatAreThereCannotBeLostByExpectingMore() {
        index.add(3, 7);
        assertThatIllegalStateException().isThrownBy(() -> index.expect(5_000));
        assertThat(find(7)).containsExactly(3);
    }

    @Test
    void aLimitForOneHashDoesNotCountOthersInItsBucket() {
        int sameBucket = 5 + (1 << 20);
        assertThat(index.add(0, sameBucket)).isTrue();
        assertThat(index.add(1, 5, 2)).isTrue();
        assertThat(index.add(2, 5, 2)).isTrue();
        assertThat(index.add(3, 5, 2)).isFalse();
        assertThat(find(5)).containsExactlyInAnyOrder(1, 2);
    }

    @Test
    void anEmptyIndexFindsNothing() {
        assertThat(find(0)).isEmpty();
        index.add(3, 7);
        index.clear();
        assertThat(find(7)).isEmpty();
        index.add(3, 7);
        assertThat(find(7)).containsExactly(3);
    }

    @Test
    void moreSlotsWithOneHashThanAChainTakesAreRefusedAndDisturbNobody() {
        for (int slot = 0; slot < LONGEST_CHAIN; slot++)
            assertThat(index.add(slot, 5)).isTrue();
        assertThat(index.add(LONGEST_CHAIN, 5)).isFalse();
        assertThat(index.add(LONGEST_CHAIN + 1, 6)).isTrue();
        assertThat(find(5)).hasSize(LONGEST_CHAIN).doesNotContain(LONGEST_CHAIN);
        assertThat(index.remove(LONGEST_CHAIN)).as("it is in no chain").isFalse();
        assertThat(index.remove(7)).isTrue();
        assertThat(index.add(LONGEST_CHAIN, 5)).as("now there is room").isTrue();
        assertThat(find(5)).hasSize(LONGEST_CHAIN).contains(LONGEST_CHAIN).doesNotContain(7);
    }
}
