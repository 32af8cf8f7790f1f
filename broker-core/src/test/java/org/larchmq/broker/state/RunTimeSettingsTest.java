package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.journal.SettingEntry.SettingChanged;

/** What administrators have set survives as it was, and a value that is taken back leaves nothing. */
class RunTimeSettingsTest {
    private final TestState shard = new TestState();
    private final RunTimeSettings settings = shard.state.settings();

    private void set(String pattern, String setting, String value) {
        shard.apply(new SettingChanged(pattern, setting, value));
    }

    @Test
    void theLastValueCountsAndAnEmptyOneTakesItBack() {
        set("queue://a", "ordering", "none");
        set("queue://a", "ordering", "key");
        set("queue://a", "expiry.queue", "old");
        assertThat(settings.values()).isEqualTo(Map.of("queue://a", Map.of("ordering", "key", "expiry.queue", "old")));
        assertThat(settings.size()).isEqualTo(2);
        set("queue://a", "ordering", "");
        set("queue://a", "ordering", "");
        set("queue://b", "ordering", "");
        assertThat(settings.size()).isEqualTo(1);
        set("queue://a", "expiry.queue", "");
        assertThat(settings.values()).isEmpty();
    }

    @Test
    void whoAsksSeesThatSomethingHasChanged() {
        long before = settings.changes();
        set("queue://a", "ordering", "none");
        assertThat(settings.changes()).isGreaterThan(before);
    }

    @Test
    void anyChangesComeBackFromACheckpointASegmentsHeadAndTheLog() {
        Random random = new Random(1);
        Map<String, Map<String, String>> model = new TreeMap<>();
        for (int i = 0; i < 300; i++) {
            String pattern = "queue://größe." + random.nextInt(5);
            String setting = "setting " + random.nextInt(4);
            String value = random.nextInt(3) == 0 ? "" : "value " + i;
            set(pattern, setting, value);
            Map<String, String> own = model.computeIfAbsent(pattern, absent -> new TreeMap<>());
            if (value.isEmpty()) own.remove(setting);
            else own.put(setting, value);
            if (own.isEmpty()) model.remove(pattern);
            if (i == 100) shard.checkpoint();
            if (i == 200) shard.beginSegment();
        }
        for (ShardState each : new ShardState[] {shard.state, shard.replayed(), shard.restored(), shard.rebuilt()}) {
            assertThat(each.settings().values()).isEqualTo(model);
            assertThat(each.settings().size())
                    .isEqualTo(model.values().stream().mapToInt(Map::size).sum());
        }
    }

    @Test
    void aCheckpointWritesThemOnlyAfterAChange() {
        set("queue://a", "ordering", "none");
        assertThat(shard.checkpoint().keySet()).anyMatch(key -> key.section().equals("settings"));
        assertThat(shard.checkpoint().keySet()).noneMatch(key -> key.section().equals("settings"));
    }

    @Test
    void nobodyChangesThemWithoutAnEntry() {
        assertThatThrownBy(() -> settings.values().put("queue://a", Map.of()))
                .isInstanceOf(UnsupportedOperationException.class);
    }

    /** Repair has given up the first head and the entry that took the value back; the next head knows better. */
    @Test
    void aHeadWithoutValuesTakesEarlierOnesBack() {
        TestState whole = new TestState();
        whole.queue("orders");
        whole.beginSegment();
        set("queue://a", "ordering", "key");
        whole.head().forEach(shard::apply);
        assertThat(settings.values()).isEmpty();
        assertThat(settings.size()).isZero();
    }
}
