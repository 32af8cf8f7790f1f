package org.larchmq.broker.find;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.session.Found;
import org.larchmq.broker.shard.OrdersQueue;
import org.larchmq.broker.shard.Worker;
import org.larchmq.message.MessageKeys;
import org.larchmq.store.io.DiskFile;
import org.larchmq.store.log.LogIndex;

/** Whatever happens to the index files, find returns exactly the messages that were sent with a key. */
class IndexedFindTest extends OrdersQueue {
    private static final int MESSAGES = 2_000;
    private static final int KEYS = 7;

    @BeforeEach
    void retainSeveralSegments() {
        set("retention.time", "1d");
        for (int number = 1; number <= MESSAGES; number++) {
            post(message().bodyBytes(2_000).property(MessageKeys.PROPERTY, "key" + number % KEYS));
            if (number % 100 == 0) broker.run();
        }
        Worker worker = worker(PLENTY);
        succeed(then -> worker.client.acknowledge(true, then, worker.everything()));
        worker.disconnect();
    }

    private List<String> indexFiles() {
        return disk.paths().stream()
                .filter(path -> path.startsWith(LogIndex.DIRECTORY + "/"))
                .toList();
    }

    private void assertFindsAll() {
        List<String> expected = numbers(1, MESSAGES).stream()
                .filter(number -> number % KEYS == 3)
                .map(number -> "ID:7-" + number)
                .toList();
        assertThat(Searches.find(broker, "key3"))
                .allMatch(found -> found.state() == Found.MessageState.RETAINED)
                .extracting(Found::id)
                .containsExactlyInAnyOrderElementsOf(expected);
        for (int number = 1; number <= MESSAGES; number += 97)
            assertThat(Searches.find(broker, "ID:7-" + number)).hasSize(1);
    }

    @Test
    void indexIsBuiltAfterAMinuteAndDeletedWithItsSegments() {
        pass(50_000);
        assertThat(indexFiles()).isEmpty();
        pass(100_000);
        assertThat(indexFiles()).hasSizeGreaterThanOrEqualTo(3);
        assertFindsAll();
        set("retention.time", "none");
        pass(20_000);
        assertThat(indexFiles()).isEmpty();
        assertThat(Searches.find(broker, "key3")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"blocks", "header", "truncated", "deleted", "power loss"})
    void corruptIndexIsBypassedAndRebuilt(String fault) {
        pass(150_000);
        List<String> files = indexFiles();
        byte[] intact = contents(files.get(0));
        for (String path : files) {
            if (fault.equals("header")) disk.flipBit(path, 20 * Byte.SIZE);
            if (fault.equals("deleted")) disk.delete(path);
            if (fault.equals("truncated")) disk.open(path, false).truncate(500);
            for (long at = 50; fault.equals("blocks") && at < disk.sizeOf(path); at += 500)
                disk.flipBit(path, at * Byte.SIZE);
        }
        if (fault.equals("header")) restart();
        if (fault.equals("power loss")) losePower();
        assertFindsAll();
        assertThat(contents(files.get(0))).isEqualTo(intact);
    }

    private byte[] contents(String path) {
        ByteBuffer bytes = ByteBuffer.allocate((int) disk.sizeOf(path));
        try (DiskFile file = disk.open(path, false)) {
            file.read(bytes, 0);
        }
        return bytes.array();
    }

    @Test
    void indexOfAnotherLogIsIgnored() {
        IndexedFindTest other = new IndexedFindTest();
        other.send(1_000, message().bodyBytes(3_000));
        other.pass(150_000);
        assertThat(other.indexFiles()).isNotEmpty();
        disk.createDirectories(LogIndex.DIRECTORY);
        for (String path : other.indexFiles()) disk.open(path, true).write(ByteBuffer.wrap(other.contents(path)), 0);
        restart();
        assertFindsAll();
    }

    @Test
    void findWorksOnAFullDisk() {
        fillTheLog();
        assertFindsAll();
    }

    @Test
    void relocatedMessagesAreFoundOnce() {
        long end = broker.shard.log().endOffset();
        Worker busy = workerOf("busy", PLENTY, "");
        for (int i = 0; i < 1_000 && broker.shard.log().startOffset() < end; i++) {
            producer.send(producer.queue("busy"), message().bodyBytes(180_000).encode(0, 0), code -> {});
            broker.run();
            busy.acknowledge(0);
            broker.loop.advance(400); // the search runs between the steps of checkpoint and relocation
            assertThat(Searches.find(broker, "ID:7-" + (1 + i * 131 % MESSAGES)))
                    .hasSize(1);
        }
        assertThat(broker.shard.log().startOffset()).isGreaterThanOrEqualTo(end);
        assertFindsAll();
    }

    @Test
    void indexingLeavesASlowDiskIdleMostOfTheTime() {
        List<Runnable> steps = new ArrayList<>();
        Indexer indexer = new Indexer(broker.shard.log(), 1 << 20, broker.loop, steps::add, clock);
        indexer.safeUpTo(broker.shard.log().flushedOffset());
        indexer.buildNow();
        clock.advanceMillis(100);
        steps.remove(0).run();
        broker.run();

        broker.advance(299);
        assertThat(steps).isEmpty();
        broker.advance(1);
        assertThat(steps).hasSize(1);
    }
}
