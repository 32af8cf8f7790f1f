package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.journal.SettingEntry.AccessChanged;
import org.larchmq.broker.journal.ShardEntry.EpochStarted;
import org.larchmq.store.catalog.CatalogKey;

/** Users and roles survive as they were, and one that was removed never comes back. */
class AccessRecordsTest {
    private final TestState shard = new TestState();

    private static Map<String, String> all(ShardState state) {
        return state.settings().access().under("");
    }

    @Test
    void everyKindOfRestartFindsTheLastValues() {
        Random random = new Random(1);
        Map<String, String> model = new TreeMap<>();
        shard.apply(new EpochStarted(1));
        shard.beginSegment();
        for (int step = 0; step < 200; step++) {
            String key = "user/" + random.nextInt(3);
            String value = random.nextBoolean() ? "" : "verifier " + step;
            shard.apply(new AccessChanged(key, value));
            if (value.isEmpty()) model.remove(key);
            else model.put(key, value);
            if (random.nextInt(3) == 0) shard.checkpoint();
            if (random.nextInt(5) == 0) shard.beginSegment();
            for (ShardState each : List.of(shard.state, shard.replayed(), shard.restored(), shard.rebuilt())) {
                assertThat(all(each)).as("step %d", step).isEqualTo(model);
            }
        }
    }

    @Test
    void aPrefixFindsItsOwnKeysOnly() {
        for (String key : List.of("user", "user/", "user/ann", "user/\u4e2d", "user0", "role/ann")) {
            shard.apply(new AccessChanged(key, "value"));
        }
        assertThat(shard.state.settings().access().under("user/")).containsOnlyKeys("user/", "user/ann", "user/\u4e2d");
    }

    @Test
    void aCheckpointWritesThemOnlyAfterAChange() {
        CatalogKey record = new CatalogKey("access", 0);
        shard.apply(new AccessChanged("user/ann", "verifier"));
        assertThat(shard.checkpoint()).containsKey(record);
        assertThat(shard.checkpoint()).doesNotContainKey(record);
        assertThat(shard.restored().drainChanged().puts()).doesNotContainKey(record);
    }

    /** Repair has given up the first head and the entry that removed the user; the next head knows better. */
    @Test
    void aUserThatTheHeadLacksIsRemoved() {
        shard.apply(new EpochStarted(1));
        shard.apply(new AccessChanged("user/bob", "verifier"));
        shard.beginSegment();
        TestState repaired = new TestState();
        repaired.apply(new AccessChanged("user/ann", "verifier"));
        shard.head().forEach(repaired::apply);
        assertThat(all(repaired.state)).containsOnlyKeys("user/bob");
    }
}
