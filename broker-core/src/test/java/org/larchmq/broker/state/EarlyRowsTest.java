package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EarlyRowsTest {
    private record Kept(long queueOffset, long physicalOffset, int entryBytes, int tagHash, int flags) {}

    @ParameterizedTest
    @ValueSource(ints = {1, 3_000, 10_000_000})
    void theLastRowOfEachPlaceComesOutInOrder(int places) {
        Random random = new Random(places);
        EarlyRows rows = new EarlyRows();
        TreeMap<Long, Kept> plain = new TreeMap<>();
        for (int i = 0; i < 10_000; i++) {
            long place = (1L << 40) + random.nextInt(places);
            Kept row = new Kept(place, random.nextLong(), random.nextInt(), random.nextInt(), random.nextInt());
            rows.put(place, row.physicalOffset(), row.entryBytes(), row.tagHash(), row.flags());
            plain.put(place, row);
        }

        EarlyRows kept = rows.takeOnly(place -> place % 3 != 0);
        plain.keySet().removeIf(place -> place % 3 == 0);
        assertThat(kept.places().boxed().toList()).isEqualTo(List.copyOf(plain.keySet()));

        List<Kept> drained = new ArrayList<>();
        kept.drain((place, offset, bytes, tag, flags) -> drained.add(new Kept(place, offset, bytes, tag, flags)));
        assertThat(drained).isEqualTo(List.copyOf(plain.values()));
        assertThat(kept.isEmpty()).isTrue();
    }
}
