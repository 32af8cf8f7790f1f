package org.larchmq.store.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.larchmq.store.io.RecordingDisk;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.io.StoreError;
import org.larchmq.store.io.StoreException;

class ConsumeQueueStoreTest {
    private final SimulatedDisk simulated = new SimulatedDisk(1);
    private final RecordingDisk disk = new RecordingDisk(simulated);
    private final ConsumeQueueStore store = new ConsumeQueueStore(disk, "queues", 16, 4);
    private final Row row = new Row();

    @Test
    void twoQueuesCannotHaveOnePage() {
        ConsumeQueue queue = filled(1, 300);
        byte[] snapshot = queue.snapshot();
        ConsumeQueueStore next = new ConsumeQueueStore(disk, "queues", 16, 4);
        next.restore(1, snapshot);
        assertThatThrownBy(() -> next.restore(1, snapshot))
                .hasMessageContaining("DAMAGED_QUEUE_FILE")
                .hasMessageContaining("page 0 of queue 1 is taken");
    }

    /** What a snapshot says is checked before it is believed, whatever its bytes are. */
    @Test
    void anyBytesAreAQueueThatWorksOrAreRefused() {
        ConsumeQueue queue = filled(1, 900);
        queue.releaseBefore(250);
        byte[] good = queue.snapshot();
        Random random = new Random(11);
        int refused = 0;
        for (int i = 0; i < 5000; i++) {
            byte[] bad = good.clone();
            for (int change = random.nextInt(3); change >= 0; change--) {
                int at = random.nextInt(random.nextBoolean() ? 36 : bad.length);
                bad[at] = (byte) (random.nextBoolean() ? random.nextInt() : random.nextBoolean() ? 0 : -1);
            }
            if (bad[36] != 0 || bad[56] != 0 || bad[76] != 0 || bad[96] != 0) continue; // no disk has such pages
            ConsumeQueueStore next = new ConsumeQueueStore(disk, "queues", 16, 4);
            try {
                use(next.restore(1, bad));
            } catch (StoreException e) {
                assertThat(e.error()).isEqualTo(StoreError.DAMAGED_QUEUE_FILE);
                refused++;
            }
        }
        assertThat(refused).isGreaterThan(1000);
    }

    private void use(ConsumeQueue queue) {
        assertThat(queue.startOffset()).isBetween(0L, queue.endOffset());
        for (long offset = queue.startOffset();
                offset < Math.min(queue.endOffset(), queue.startOffset() + 900);
                offset++) {
            if (queue.hasRow(offset)) queue.read(offset, row);
        }
        queue.minPhysicalOffsetFrom(queue.startOffset());
        long end = queue.endOffset();
        if (end < Long.MAX_VALUE - 1000) assertThat(queue.append(1, 1, 1, 1)).isEqualTo(end);
        queue.delete();
    }

    @Test
    void aQueueInMemoryNeverTouchesTheDisk() {
        disk.forget();
        ConsumeQueue queue = store.createInMemory(5);
        for (int i = 0; i < 2000; i++) queue.append(i, 1, 0, 0);
        queue.update(3, 77);
        queue.releaseBefore(2);
        queue.read(3, row);
        assertThat(row.physicalOffset()).isEqualTo(77);
        queue.delete();
        assertThat(disk.changes()).isEmpty();
        assertThat(store.usedPages()).isZero();
    }

    @Test
    void millionsOfRowsAreAppendedReadAndReleased() {
        ConsumeQueue queue = store.createInMemory(1);
        int rows = 3_000_000;
        for (int i = 0; i < rows; i++) queue.append(i, 1, 0, 0);
        assertThat(queue.minPhysicalOffsetFrom(rows - 1)).isEqualTo(rows - 1);
        for (int i = 0; i < rows; i++) {
            if (i % 1000 == 0) {
                queue.read(i, row);
                if (row.physicalOffset() != i) throw new AssertionError("row " + i);
            }
            queue.releaseBefore(i + 1);
        }
        assertThat(queue.pageCount()).isZero();
        assertThat(queue.append(1, 1, 1, 1)).isEqualTo(rows);
    }

    @Test
    void placesWithoutAMessageCostNothingAndHaveNoRow() {
        ConsumeQueue queue = filled(1, 10);
        queue.skipTo(1_000_000_000_000L);
        assertThat(queue.hasRow(9)).isTrue();
        assertThat(queue.hasRow(500_000)).isFalse();
        assertThatThrownBy(() -> queue.read(500_000, row))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("queue 1 has no entry at queueOffset 500000");
        assertThatThrownBy(() -> queue.update(500_000, 1)).isInstanceOf(IllegalArgumentException.class);
        assertThat(queue.append(5, 1, 0, 0)).isEqualTo(1_000_000_000_000L);
        queue.skipTo(7); // long past
        assertThat(queue.endOffset()).isEqualTo(1_000_000_000_001L);
        assertThat(store.usedPages()).isEqualTo(1);
        assertThat(queue.minPhysicalOffsetFrom(10)).isEqualTo(5);
    }

    @Test
    void theFirstRowBeforeAPlaceIsFoundInPagesAndTail() {
        Random random = new Random(3);
        ConsumeQueue queue = store.create(1);
        List<Long> places = new ArrayList<>();
        for (int i = 0; i < 1000; i++) {
            places.add((long) random.nextInt(1 << 20));
            queue.append(places.get(i), 1, 0, 0);
        }
        for (int i = 0; i < 500; i++) {
            int from = random.nextInt(1001);
            long place = random.nextInt(random.nextBoolean() ? 1 << 20 : 2000);
            long expected = -1;
            for (int at = from; at < 1000 && expected < 0; at++) if (places.get(at) < place) expected = at;
            assertThat(queue.firstBefore(place, from, row)).isEqualTo(expected);
            if (expected >= 0) assertThat(row.physicalOffset()).isEqualTo(places.get((int) expected));
        }
    }

    @Test
    void aFailingDiskIsToldAndTheRowIsNotThere() {
        ConsumeQueue queue = filled(1, 203);
        disk.refuse("write", StoreError.IO_ERROR);
        assertThatThrownBy(() -> queue.append(203, 1, 0, 0)).hasMessageContaining("IO_ERROR");
        assertThat(queue.endOffset()).isEqualTo(203);
        assertThat(queue.append(203, 1, 0, 0)).isEqualTo(203);
        queue.read(202, row);
        assertThat(row.physicalOffset()).isEqualTo(202);
    }

    @Test
    void aStoreNeedsRoomForPagesInMemoryAndInFiles() {
        for (int[] sizes : new int[][] {{0, 4}, {16, 0}, {-1, 4}}) {
            assertThatThrownBy(() -> new ConsumeQueueStore(disk, "queues", sizes[0], sizes[1]))
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }

    private ConsumeQueue filled(long queueId, int rows) {
        ConsumeQueue queue = store.create(queueId);
        for (int i = 0; i < rows; i++) queue.append(i, 1, 0, 0);
        return queue;
    }
}
