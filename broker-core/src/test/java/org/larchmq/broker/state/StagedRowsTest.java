package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StagedRowsTest {
    private final StagedRows rows = new StagedRows();

    /** Negative numbers are real: hashes, and the ids of temporary destinations. */
    private static StagedMessage message(Random random, boolean isDelayed) {
        return new StagedMessage(
                random.nextInt(),
                random.nextInt(10),
                random.nextBoolean(),
                random.nextBoolean(),
                random.nextLong(Long.MAX_VALUE),
                random.nextInt(Integer.MAX_VALUE),
                random.nextInt(),
                random.nextInt(),
                isDelayed ? random.nextLong() | 1 : 0,
                isDelayed ? random.nextLong() : 0,
                isDelayed ? random.nextLong() : 0);
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3})
    void reusedRowsAgreeWithAPlainList(long seed) {
        Random random = new Random(seed);
        for (int steps : new int[] {3, 400, 20, 100}) {
            rows.clear();
            List<StagedMessage> model = new ArrayList<>();
            for (int step = 0; step < steps; step++) {
                StagedMessage message = message(random, random.nextInt(8) == 0);
                int index = random.nextInt(3 * model.size() + 1);
                if (index < model.size()) assertThat(rows.set(index, message)).isEqualTo(model.set(index, message));
                else assertThat(rows.add(message)).isEqualTo(model.add(message));
                assertThat(model.stream()
                                .mapToLong(StagedMessage::physicalOffset)
                                .min())
                        .hasValue(rows.oldestOffset());
            }
            assertThat(rows).isEqualTo(model);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 15, 16, 63, 64})
    void theFirstDelayMayComeJustAsTheRowsGrow(int position) {
        Random random = new Random(position);
        List<StagedMessage> messages = IntStream.range(0, 70)
                .mapToObj(i -> message(random, i == position))
                .toList();
        rows.addAll(messages);
        assertThat(rows).isEqualTo(messages);
    }

    @Test
    void aClearedRowIsUnreachableAndKeepsNoLog() {
        StagedMessage message = message(new Random(1), true);
        rows.add(message);
        rows.clear();
        assertThat(rows.oldestOffset()).isEqualTo(Long.MAX_VALUE);
        assertThatThrownBy(() -> rows.get(0)).isInstanceOf(IndexOutOfBoundsException.class);
        assertThatThrownBy(() -> rows.set(0, message)).isInstanceOf(IndexOutOfBoundsException.class);
    }
}
