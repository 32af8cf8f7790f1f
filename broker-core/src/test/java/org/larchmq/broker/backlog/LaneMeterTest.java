package org.larchmq.broker.backlog;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.shard.Draft;
import org.larchmq.broker.shard.OrdersQueue;
import org.larchmq.broker.shard.Worker;

/** The estimate of a lane's bytes, compared with the sizes of the messages that were sent. */
class LaneMeterTest extends OrdersQueue {
    private static final int HEAD_BYTES = message().bodyBytes(0).encode(0, 0).length;

    private static Draft ofSize(int bytes) {
        return message().bodyBytes(bytes - HEAD_BYTES);
    }

    private LaneMeter meter(boolean persistent, long limitBytes) {
        return new LaneMeter(orders().lane(4), !persistent, broker.shard.log(), broker.shard.state(), limitBytes, 0);
    }

    private long bytesFrom(long queueOffset, LaneMeter meter) {
        return meter.bytes(subscription(), queueOffset, meter.end());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aQueueConsumedInOrderIsOffByOneStretchAtMost(boolean persistent) {
        int limit = 128_000;
        Random random = new Random(1);
        Worker worker = worker(PLENTY);
        TreeMap<Integer, Integer> sizes = new TreeMap<>(Map.of(post(ofSize(100).persistent(persistent)), 100));
        LaneMeter meter = meter(persistent, limit);
        for (int step = 0; step < 1_500; step++) {
            broker.run();
            if (random.nextInt(100) < sizes.size()) {
                worker.acknowledge(sizes.pollFirstEntry().getKey());
            } else {
                int size = 100 + random.nextInt(1 << random.nextInt(14));
                sizes.put(post(ofSize(size).persistent(persistent)), size);
            }
            assertThat(meter.catchUp(broker.delivery().feeds()::sweepOf)).isTrue();
            long exact = sizes.values().stream().mapToLong(size -> size).sum();
            assertThat(bytesFrom(0, meter)).as("step %d", step).isBetween(exact - limit / 64, exact + limit / 64);
        }
    }

    @Test
    void farOverTheLimitTheSumAndTheNewestStayExact() {
        int[] sizes = new Random(1).ints(900, 100, 1_000).toArray();
        for (int size : sizes) post(ofSize(size));
        LaneMeter meter = meter(true, 1_000);
        meter.catchUp(broker.delivery().feeds()::sweepOf);
        for (int from : new int[] {0, 750, 899}) {
            assertThat(bytesFrom(from, meter))
                    .isEqualTo(IntStream.of(sizes).skip(from).sum());
        }
    }

    @ParameterizedTest
    @CsvSource({"1500,100", "15,100000"})
    void aDeepLaneIsGuessedUntilItIsMeasured(int messages, int size) {
        send(messages, ofSize(size));
        send(ofSize(size + 500));
        LaneMeter meter = meter(true, 1 << 30);
        assertThat(meter.catchUp(broker.delivery().feeds()::sweepOf)).isFalse();
        assertThat(bytesFrom(0, meter)).isEqualTo((messages + 1L) * size);
        assertThat(meter.catchUp(broker.delivery().feeds()::sweepOf)).isTrue();
        assertThat(bytesFrom(0, meter)).isEqualTo((messages + 1L) * size + 500);
    }

    @Test
    void aDamagedMessageDoesNotStopTheMeasuring() {
        send(3, ofSize(1_000));
        restartWithDamageAt(1);
        LaneMeter meter = meter(true, 10_000);
        assertThat(meter.catchUp(broker.delivery().feeds()::sweepOf)).isTrue();
        assertThat(bytesFrom(0, meter)).isEqualTo(2_000);
    }

    @Test
    void moreArrivalTimesThanAreKeptMakeNoMessageOlder() {
        Draft misdated = message().persistent(false).stampedAhead(86_400_000);
        long began = clock.currentTimeMillis();
        post(misdated);
        LaneMeter meter = meter(false, 1_000);
        for (int offset = 0; offset < 400; offset++) {
            meter.noteEnd(began + offset, 1);
            broker.advance(1);
            post(misdated);
        }
        assertThat(meter.head(subscription(), 0).sinceMillis()).isEqualTo(began);
        for (int offset = 0; offset < 400; offset++) {
            assertThat(meter.head(subscription(), offset).sinceMillis()).isBetween(began + offset, began + 400);
        }
    }
}
