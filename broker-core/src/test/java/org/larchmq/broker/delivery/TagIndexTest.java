package org.larchmq.broker.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TagIndexTest {
    private static final int ROWS = 3 * TagIndex.ROWS_OF_A_BLOCK + 100;

    private final int[] tags = new int[ROWS];
    private final boolean[] isSettled = new boolean[ROWS];
    private int reads;
    private final TagIndex index = new TagIndex(() -> 1, this::nextWaiting, offset -> {
        assertThat(isSettled[(int) offset]).as("its row may be gone").isFalse();
        reads++;
        return tags[(int) offset];
    });

    private long nextWaiting(long from) {
        while (from < ROWS && isSettled[(int) from]) from++;
        return from;
    }

    /** Goes on from block to block. */
    private long find(int[] wanted, long from, long end) {
        long at = index.next(wanted, from, end);
        while (at < end && Arrays.binarySearch(wanted, tags[(int) at]) < 0) {
            assertThat(at % TagIndex.ROWS_OF_A_BLOCK).as("not wanted").isZero();
            at = index.next(wanted, at, end);
        }
        return at;
    }

    @Test
    void theNextMessageWithATagIsFoundWhateverCameMeanwhile() {
        for (int seed = 0; seed < 50; seed++) {
            Random random = new Random(seed);
            int kinds = 1 + random.nextInt(100);
            for (int i = 0; i < ROWS; i++) {
                tags[i] = (1 + random.nextInt(kinds)) * 1024; // many in one chain
                isSettled[i] = false;
            }
            TagIndexTest fresh = new TagIndexTest();
            System.arraycopy(tags, 0, fresh.tags, 0, ROWS);
            int[] wanted = IntStream.range(0, 1 + random.nextInt(seed % 2 == 0 ? 3 : 40))
                    .map(i -> (1 + random.nextInt(110)) * 1024)
                    .sorted()
                    .distinct()
                    .toArray();
            long end = 0;
            for (long at = 0; at < ROWS; ) {
                end = Math.min(ROWS, Math.max(end, at) + random.nextInt(500));
                long expected = at;
                while (expected < end && Arrays.binarySearch(wanted, tags[(int) expected]) < 0) expected++;
                long found = fresh.find(wanted, at, end);
                assertThat(found).as("seed %d from %d to %d", seed, at, end).isEqualTo(expected);
                at = found + (found < end ? 1 : 0);
            }
        }
    }

    @Test
    void aRowIsReadOnceForAllTags() {
        for (int i = 0; i < ROWS; i++) tags[i] = 1 + i % 1000;
        long found = 0;
        for (int tag = 1; tag <= 1000; tag++) {
            int[] wanted = {tag};
            for (long at = find(wanted, 0, ROWS); at < ROWS; at = find(wanted, at + 1, ROWS)) found++;
        }
        assertThat(found).isEqualTo(ROWS);
        assertThat(reads).isEqualTo(ROWS);
    }

    @Test
    void selectorsFarApartKeepTheirBlocksUntilTheyLeave() {
        int[] selectors = {200};
        TagIndex deep = new TagIndex(() -> selectors[0], from -> from, offset -> 5);
        Runnable allLook = () -> {
            for (long i = 0; i < 200; i++) deep.next(new int[] {5}, i * TagIndex.ROWS_OF_A_BLOCK, Long.MAX_VALUE);
        };
        allLook.run();
        deep.takeRowsRead();

        allLook.run();
        assertThat(deep.takeRowsRead()).isZero();

        selectors[0] = 0;
        deep.trim();
        deep.next(new int[] {5}, 0, Long.MAX_VALUE);
        assertThat(deep.takeRowsRead()).isEqualTo(TagIndex.ROWS_OF_A_BLOCK);
    }

    @Test
    void settledRowsAreNotRead() {
        Arrays.fill(tags, 5);
        Arrays.fill(isSettled, 10, ROWS - 10, true);
        assertThat(find(new int[] {5}, 9, ROWS)).isEqualTo(9);
        assertThat(index.next(new int[] {5}, nextWaiting(10), ROWS)).isEqualTo(ROWS - 10);
        assertThat(reads).isEqualTo(20);
    }

    @Test
    void blocksOfSettledMessagesAreNotKept() {
        long[] settledBelow = {0};
        TagIndex busy = new TagIndex(() -> 1, from -> Math.max(from, settledBelow[0]), offset -> 5);
        for (int i = 0; i < 10; i++) {
            settledBelow[0] = (long) i * TagIndex.ROWS_OF_A_BLOCK;
            busy.next(new int[] {5}, settledBelow[0], Long.MAX_VALUE);
        }
        busy.takeRowsRead();

        busy.next(new int[] {5}, 0, Long.MAX_VALUE);

        assertThat(busy.takeRowsRead()).isEqualTo(TagIndex.ROWS_OF_A_BLOCK);
    }
}
