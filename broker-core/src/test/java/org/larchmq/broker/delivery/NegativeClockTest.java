package org.larchmq.broker.delivery;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.larchmq.broker.shard.OrdersQueue;
import org.larchmq.broker.shard.Worker;

/** The origin of {@link System#nanoTime} is arbitrary, and may lie in the future. */
class NegativeClockTest extends OrdersQueue {
    private Worker failOneAt(long nowMillis, String key) {
        clock.advanceMillis(nowMillis);
        losePower();
        Worker worker = worker(PLENTY);
        sendKeys(key);
        assertGot(worker, 1);
        worker.retryAfter(1, 1_000);
        return worker;
    }

    private void assertItComesAfterASecond(Worker worker) {
        broker.advance(999);
        assertGotNothing(worker);
        broker.advance(1);
        assertGot(worker, 1);
    }

    @ParameterizedTest
    @CsvSource({"-86400000,a", "-86400000,.", "-1000,a", "-1000,.", "-500,a"})
    void aBackOffLastsItsTime(long nowMillis, String key) {
        assertItComesAfterASecond(failOneAt(nowMillis, key));
    }

    @ParameterizedTest
    @CsvSource({"-86400000,a", "-1000,."})
    void aBackOffLastsItsTimeOverARestart(long nowMillis, String key) {
        failOneAt(nowMillis, key);
        restart();
        assertItComesAfterASecond(worker(PLENTY));
    }
}
