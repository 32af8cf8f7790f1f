package org.larchmq.protocol.mqtt.retained;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.loop.ShardLoop;
import org.larchmq.broker.session.RecordStore;
import org.larchmq.broker.session.Retainer;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.mqtt.message.TopicFilter;

class RetainedMessagesTest {

    private final MemoryStore store = new MemoryStore();
    private final Timers timers = new Timers();
    private long nowMillis = 1000;
    private RetainedMessages retained = load(RetainedLimits.DEFAULT);

    @Test
    void aCursorFindsExactlyWhatItsFilterMatches() {
        Random random = new Random(1);
        TreeSet<String> topics = new TreeSet<>();
        while (topics.size() < 600) topics.add(path(random, "", "a", "a-", "a0", "ab", "b", "!", "$x", "é"));
        topics.forEach(topic -> set(topic, 1, 0));

        for (int i = 0; i < 500; i++) {
            String filter = i == 0
                    ? "#"
                    : path(random, "", "a", "a-", "a0", "aa", "b", "$x", "+", "+") + (random.nextBoolean() ? "/#" : "");
            assertThat(drain(retained.match(filter)))
                    .as(filter)
                    .isEqualTo(topics.stream()
                            .filter(TopicFilter.parse(filter)::matches)
                            .toList());
        }
    }

    @Test
    void aCursorSkipsWhatCannotMatchAndYieldsOtherwise() {
        for (int i = 0; i < 10_000; i++) set("site" + i % 10 + "/device" + i + "/state", 1, 0);

        assertThat(retained.match("+/device9999/#").next().topic()).isEqualTo("site9/device9999/state");
        RetainedMessages.Cursor fruitless = retained.match("+/+/other");
        assertThat(fruitless.next()).isNull();
        assertThat(fruitless.isDone()).isFalse();
    }

    @Test
    void aCursorSeesChangesAndResumes() {
        for (String topic : List.of("a", "b", "c")) set(topic, 1, 0);
        RetainedMessages.Cursor cursor = retained.match("#");
        cursor.next();
        retained.clear("b");
        set("c", 2, 0);

        assertThat(cursor.next().message()).hasSize(2);
        assertThat(drain(retained.match("#", "a"))).containsExactly("c");
    }

    @Test
    void reservationsCountUntilTheyEnd() {
        retained = load(new RetainedLimits(2, 100));
        set("a", 60, 0);
        var replacement = retained.reserve("a", new byte[70], 0);
        retained.clear("a");
        assertThatThrownBy(() -> set("b", 31, 0)).hasMessageContaining("(mqtt.maxRetainedSize)");
        var refusedLater = retained.reserve("b", new byte[30], 0);
        assertThatThrownBy(() -> set("c", 0, 0)).hasMessageContaining("(mqtt.maxRetained)");
        assertThat(drain(retained.match("#"))).isEmpty();

        refusedLater.cancel();
        replacement.commit();
        replacement.cancel();

        assertThat(retained.count()).isOne();
        assertThat(retained.bytes()).isEqualTo(70);
    }

    @Test
    void lowerLimitsKeepMessagesAndAllowReplacingThem() {
        set("a", 60, 0);
        set("b", 60, 0);
        retained = load(new RetainedLimits(1, 10));

        set("a", 60, 0);

        assertThatThrownBy(() -> set("a", 61, 0)).isInstanceOf(ProtocolException.class);
        assertThat(drain(retained.match("#"))).containsExactly("a", "b");
    }

    @Test
    void aRefusedWriteKeepsTheOldMessage() {
        set("a", 1, 0);
        var reservation = retained.reserve("a", new byte[9], 0);
        store.isFull = true;

        assertThatThrownBy(reservation::commit).isInstanceOf(ProtocolException.class);
        assertThatThrownBy(() -> retained.clear("a")).isInstanceOf(ProtocolException.class);

        assertThat(retained.get("a").message()).hasSize(1);
        assertThat(retained.bytes()).isOne();
    }

    @Test
    void expiredMessagesAreHiddenAtOnceAndDeletedWhenTheLogHasRoom() {
        for (int i = 0; i < 300; i++) set("t" + i, 1, 2000);
        set("t7", 1, 0);
        retained.close();
        retained = load(RetainedLimits.DEFAULT);
        nowMillis = 2000;
        store.isFull = true;
        timers.run();
        assertThat(drain(retained.match("#"))).containsExactly("t7");

        store.isFull = false;
        timers.run();
        timers.run();

        assertThat(store.records).containsOnlyKeys("retained/t7");
        assertThat(timers.tasks).isEmpty();
    }

    private RetainedMessages load(RetainedLimits limits) {
        var loaded = new RetainedMessages(store, limits, () -> nowMillis, timers);
        store.load(() -> {});
        return loaded;
    }

    private void set(String topic, int bytes, long expirationMillis) {
        retained.reserve(topic, new byte[bytes], expirationMillis).commit();
    }

    private static String path(Random random, String... levels) {
        String path = random.ints(1 + random.nextInt(4), 0, levels.length)
                .mapToObj(i -> levels[i])
                .collect(Collectors.joining("/"));
        return path.isEmpty() ? "/" : path;
    }

    private static List<String> drain(RetainedMessages.Cursor cursor) {
        List<String> topics = new ArrayList<>();
        while (!cursor.isDone()) {
            RetainedMessage next = cursor.next();
            if (next != null) topics.add(next.topic());
        }
        return topics;
    }

    private static final class Timers implements ShardLoop {
        final Queue<Runnable> tasks = new ArrayDeque<>();

        void run() {
            for (int left = tasks.size(); left > 0; left--) tasks.remove().run();
        }

        @Override
        public void execute(Runnable task) {
            tasks.add(task);
        }

        @Override
        public void executeLater(Runnable task, long delayMillis) {
            tasks.add(task);
        }
    }

    private static final class MemoryStore implements RecordStore {
        final Map<String, byte[]> records = new TreeMap<>();
        Listener listener;
        boolean isFull;

        @Override
        public void watch(String prefix, Listener owner) {
            listener = owner;
        }

        @Override
        public void retainWith(Retainer retainer) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void load(Runnable done) {
            records.forEach(listener::found);
        }

        @Override
        public byte[] get(String key) {
            return records.get(key);
        }

        @Override
        public void checkPut(String key, int valueBytes) {
            if (isFull) throw new ProtocolException(ErrorCode.DISK_FULL, "the disk is full");
        }

        @Override
        public void put(String key, byte[] value) {
            checkPut(key, value.length);
            records.put(key, value);
        }

        @Override
        public void delete(String key) {
            checkPut(key, 0);
            records.remove(key);
        }

        @Override
        public void whenDurable(Runnable task) {
            task.run();
        }
    }
}
