package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.larchmq.store.catalog.CatalogKey;

/** Rows outside the heap against a map, through checkpoints and restarts. */
class HalfRowsTest {
    private final Map<CatalogKey, byte[]> catalog = new HashMap<>();

    private static HalfMessage message(long place) {
        int value = (int) place;
        return new HalfMessage(
                place, -place, place, place + 1, place + 2, place + 3, ~place, value, -value, value % 7, 0, 0, 1, 2, 9,
                false);
    }

    private void checkpoint(HalfRows rows) {
        CheckpointCodec.Changed changed = new CheckpointCodec.Changed(new HashMap<>(), new HashSet<>());
        rows.checkpoint(changed);
        assertThat(changed.deletes()).noneMatch(changed.puts()::containsKey);
        catalog.keySet().removeAll(changed.deletes());
        catalog.putAll(changed.puts());
    }

    private HalfRows restarted(TreeMap<Integer, HalfMessage> expected) {
        HalfRows rows = new HalfRows();
        List<Integer> slots = new ArrayList<>();
        catalog.forEach((key, record) -> rows.restore((int) key.id(), record, slots::add));
        assertThat(slots.stream().sorted().toList()).isEqualTo(List.copyOf(expected.keySet()));
        return rows;
    }

    private static long oldest(TreeMap<Integer, HalfMessage> of) {
        return of.values().stream().mapToLong(HalfMessage::physicalOffset).min().orElse(Long.MAX_VALUE);
    }

    @Test
    void holdWhatAMapHoldsThroughAnyChangesAndRestarts() {
        for (long seed = 1; seed <= 4; seed++) {
            catalog.clear();
            Random random = new Random(seed);
            HalfRows rows = new HalfRows();
            TreeMap<Integer, HalfMessage> model = new TreeMap<>();
            for (long place = 1; place < 4_000; place++) {
                int dice = random.nextInt(100);
                boolean grows = place % 1_500 < 900;
                if (dice < (grows ? 70 : 25)) {
                    HalfMessage added = message(place);
                    int slot = rows.add(added);
                    assertThat(model.put(slot, added)).as("a slot in use").isNull();
                } else if (!model.isEmpty() && dice < 98) {
                    Integer slot = model.ceilingKey(random.nextInt(model.lastKey() + 1));
                    assertThat(rows.get(slot)).isEqualTo(model.remove(slot));
                    rows.remove(slot);
                } else if (dice == 98) {
                    checkpoint(rows);
                    rows = restarted(model);
                }
                assertThat(rows.size()).as("seed %d", seed).isEqualTo(model.size());
            }
            for (var each : model.entrySet())
                assertThat(rows.get(each.getKey())).isEqualTo(each.getValue());
            assertThat(rows.oldestPhysicalOffset()).isLessThanOrEqualTo(oldest(model));
        }
    }

    /** A follower moves rows as its leader says, and never looks for old ones. Its log is kept from this place on. */
    @Test
    void theOldestPlaceIsKnownAtOnceAfterManyRowsWereMovedOrRestored() {
        HalfRows rows = new HalfRows();
        int count = 40 * HalfRows.ROWS;
        TreeMap<Integer, HalfMessage> model = new TreeMap<>();
        for (int i = 0; i < count; i++) model.put(rows.add(message(i)), message(i));
        for (int slot = 0; slot < count; slot++) rows.moved(slot, 1_000_000 + slot, 55);
        assertThat(rows.oldestPhysicalOffset()).isEqualTo(1_000_000);
        checkpoint(rows);
        assertThat(restarted(model).oldestPhysicalOffset()).isEqualTo(1_000_000);
    }

    /** A block that is used again has no rows of those who were there before. */
    @Test
    void aBlockThatWasEmptyIsRestoredWithItsNewRowsOnly() {
        HalfRows rows = new HalfRows();
        for (int i = 0; i < HalfRows.ROWS; i++) rows.add(message(i));
        for (int slot = 0; slot < HalfRows.ROWS; slot++) rows.remove(slot);
        TreeMap<Integer, HalfMessage> model = new TreeMap<>(Map.of(rows.add(message(5)), message(5)));
        checkpoint(rows);
        assertThat(restarted(model).size()).isEqualTo(1);
    }

    @Test
    void aChangeOfARowIsWrittenAndItsSenderIsNot() {
        HalfRows rows = new HalfRows();
        int slot = rows.add(message(1));
        rows.checkAt(slot, 999, 3);
        rows.moved(slot, 777, 55);
        rows.sentBy(slot, 4);
        assertThat(rows.get(slot).sender()).isEqualTo(4);
        checkpoint(rows);
        HalfRows after = restarted(new TreeMap<>(Map.of(slot, message(1))));
        assertThat(after.get(slot).sender()).isZero();
        assertThat(after.get(slot).checkAtMillis()).isEqualTo(999);
        assertThat(after.get(slot).checks()).isEqualTo(3);
        assertThat(after.oldestPhysicalOffset()).isLessThanOrEqualTo(777);
        assertThat(after.before(778, 10)).extracting(HalfMessage::entryBytes).containsExactly(55);
        assertThat(after.before(777, 10)).isNull();
        assertThat(after.oldestPhysicalOffset()).isEqualTo(777);
    }

    @Test
    void nothingIsWrittenWhenNothingHasChanged() {
        HalfRows rows = new HalfRows();
        rows.add(message(1));
        checkpoint(rows);
        catalog.clear();
        checkpoint(rows);
        assertThat(catalog).isEmpty();
    }
}
