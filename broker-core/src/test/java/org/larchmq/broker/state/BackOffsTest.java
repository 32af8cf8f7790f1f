package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.journal.OffsetRanges;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;

class BackOffsTest {
    private static Map<Long, Long> all(BackOffs backOffs) {
        Map<Long, Long> all = new HashMap<>();
        backOffs.forEach(all::put);
        return all;
    }

    private static void add(BackOffs backOffs, long from, long count, long readyAt) {
        OffsetRanges offsets = new OffsetRanges();
        offsets.add(from, count);
        backOffs.add(offsets, readyAt);
    }

    private static BackOffs restored(BackOffs backOffs) {
        ByteWriter out = new ByteWriter(1024);
        backOffs.encode(out);
        BackOffs restored = new BackOffs();
        restored.decode(new ByteReader(ByteBuffer.wrap(out.toByteArray())));
        return restored;
    }

    @Test
    void theLastTimeOfEachMessageCountsUntilItIsSettled() {
        for (int seed = 0; seed < 10; seed++) {
            Random random = new Random(seed);
            BackOffs backOffs = new BackOffs();
            Map<Long, Long> plain = new HashMap<>();
            for (int i = 0; i < 500; i++) {
                long from = random.nextInt(60);
                long end = from + 1 + random.nextInt(5);
                long readyAt = 1 + random.nextInt(BackOffs.MOST_TIMES);
                boolean isSettled = random.nextInt(4) == 0;
                if (isSettled) backOffs.forget(from, end - from);
                else add(backOffs, from, end - from, readyAt);
                for (long offset = from; offset < end; offset++) {
                    if (isSettled) plain.remove(offset);
                    else plain.put(offset, readyAt);
                }
                if (i % 100 == 0) backOffs = restored(backOffs);
                assertThat(all(backOffs)).as("seed %d", seed).isEqualTo(plain);
            }
        }
    }

    @Test
    @Tag("slow")
    void manyTimesTakeLittleRoomAndNoMessageComesEarly() {
        BackOffs backOffs = new BackOffs();
        long lastMillis = 60_000;
        for (long offset = 0; offset <= lastMillis; offset++) add(backOffs, offset, 1, offset);
        Map<Long, Long> all = all(backOffs);
        assertThat(all).hasSize((int) lastMillis + 1);
        assertThat(all.values().stream().distinct().count()).isLessThanOrEqualTo(BackOffs.MOST_TIMES);
        long longest = lastMillis / BackOffs.MOST_TIMES * 4;
        assertThat(all.entrySet())
                .noneMatch(ready -> ready.getValue() < ready.getKey() || ready.getValue() > ready.getKey() + longest);
        ByteWriter out = new ByteWriter(1024);
        backOffs.encode(out);
        assertThat(out.size()).isLessThan(20_000);
    }
}
