package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.message.ProtocolException;
import org.larchmq.store.catalog.CatalogKey;

class CheckpointCodecTest {
    private final TestState shard = FullState.of(1);
    private final Map<CatalogKey, byte[]> records = new HashMap<>(shard.checkpoint());

    static List<String> sections() {
        return List.of(
                "shard",
                "members",
                "transactions",
                "producers",
                "branches",
                "destination",
                "settings",
                "access",
                "large",
                "outcomes");
    }

    private void assertSameAsTheRun(ShardState restored) {
        assertThat(StateText.ofRecovered(restored)).isEqualTo(StateText.ofRecovered(shard.state));
        assertThat(restored.openTransactions().all())
                .isEqualTo(shard.state.openTransactions().all());
        assertThat(restored.settings().access().under("")).containsOnlyKeys("rules/whole");
        assertThat(restored.oldestNeeded(shard.logEnd())).isEqualTo(shard.state.oldestNeeded(shard.logEnd()));
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3})
    void theOrderOfTheRecordsDoesNotMatter(long seed) {
        List<CatalogKey> keys = new ArrayList<>(records.keySet());
        Collections.shuffle(keys, new Random(seed));
        Map<CatalogKey, byte[]> shuffled = new LinkedHashMap<>();
        keys.forEach(key -> shuffled.put(key, records.get(key)));
        assertSameAsTheRun(shard.restoredFrom(shuffled));
    }

    @Test
    void restartsInARowNeitherLoseNorPileUpRecords() {
        int before = records.size();
        for (int restart = 0; restart < 3; restart++) {
            CheckpointCodec.Changed changed = shard.restoredFrom(records).drainChanged();
            records.keySet().removeAll(changed.deletes());
            records.putAll(changed.puts());
        }
        assertThat(records).hasSize(before);
        assertSameAsTheRun(shard.restoredFrom(records));
    }

    @Test
    void anUnknownSectionIsRefusedBeforeAnythingIsRestored() {
        records.put(new CatalogKey("streams", 0), new byte[0]);
        ShardState empty = new TestState().state;
        byte[] before = FullState.head(empty);
        assertThatThrownBy(() -> CheckpointCodec.restore(empty, records)).hasMessageContaining("'streams'");
        assertThat(FullState.head(empty)).isEqualTo(before);
    }

    @ParameterizedTest
    @MethodSource("sections")
    void aRecordOfAnotherLengthIsRefused(String section) {
        for (int more : new int[] {-1, 1}) {
            Map<CatalogKey, byte[]> wrong = new HashMap<>(records);
            wrong.replaceAll(
                    (key, bytes) -> key.section().equals(section) ? Arrays.copyOf(bytes, bytes.length + more) : bytes);
            assertThatThrownBy(() -> shard.restoredFrom(wrong)).isInstanceOf(ProtocolException.class);
        }
    }

    @ParameterizedTest
    @CsvSource({"settings, 0", "access, 0", "large, 0", "producers, 8", "members, 12", "outcomes, 8"})
    void anImpossibleCountIsRefused(String section, int countAt) {
        for (int count : new int[] {-1, Integer.MAX_VALUE}) {
            ByteBuffer.wrap(records.get(new CatalogKey(section, 0))).putInt(countAt, count);
            assertThatThrownBy(() -> shard.restoredFrom(records)).isInstanceOf(ProtocolException.class);
        }
    }
}
