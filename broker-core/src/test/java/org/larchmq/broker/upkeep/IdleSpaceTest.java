package org.larchmq.broker.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.retention.RetainedOrders;
import org.larchmq.broker.shard.Worker;
import org.larchmq.broker.state.SpaceUsage;
import org.larchmq.store.log.CommitLog;

/** The log returns to its bound while nothing is sent. */
class IdleSpaceTest extends RetainedOrders {
    private static final long SEGMENT_BYTES = 1 << 20;
    private static final int LARGE_MESSAGES = 40;
    private static final int LARGE_BYTES = 400_000;

    private void sendToWaiting(int messages, int bodyBytes) {
        for (int i = 0; i < messages; i++) {
            byte[] message = message().bodyBytes(bodyBytes).encode(i, 0);
            broker.receipt(then -> producer.send(producer.queue("waiting"), message, then));
        }
    }

    private void deadLetterLargeMessages(Runnable beforeTheyFail) {
        set("redelivery.maxDeliveries", 1);
        for (int i = 1; i <= LARGE_MESSAGES; i++) {
            byte[] message = message().bodyBytes(LARGE_BYTES).encode(i, 0);
            broker.receipt(then -> producer.sendLarge(0, orders().id(), message, then));
        }
        beforeTheyFail.run();
        Worker failing = worker(0);
        for (int i = 1; i <= LARGE_MESSAGES; i++) {
            failing.credit(1);
            failing.fail(i);
        }
    }

    private void assertReturnsToItsBoundAndRests() {
        pass(60_000);
        List<SpaceUsage> usage = new ArrayList<>();
        broker.shard.countSpace(usage::add);
        broker.run();
        CommitLog log = broker.shard.log();
        long end = log.endOffset();
        assertThat(end).isGreaterThan(10 * SEGMENT_BYTES);
        assertThat(end - log.startOffset()).isLessThan(2 * usage.get(0).unsettledBytes() + 4 * SEGMENT_BYTES);
        pass(60_000);
        assertThat(log.endOffset()).isEqualTo(end);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 100})
    void afterLargeDeadLettersAreDeletedBehindWaitingMessages(int waiting) {
        deadLetterLargeMessages(() -> sendToWaiting(waiting, 40_000));
        pass(10_000);
        deleteDeadLettersFrom(0);

        assertReturnsToItsBoundAndRests();
        crashAndLoseCatalog();
        assertThat(numbersIn("waiting")).isEqualTo(numbers(0, waiting - 1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void whileALargeDeadLetterWithAnOldBodyWaits(boolean isRestarted) {
        deadLetterLargeMessages(() -> {});
        deleteDeadLettersFrom(1);
        if (isRestarted) losePower();

        assertReturnsToItsBoundAndRests();
        crashAndLoseCatalog();
        assertThat(deliveriesFrom("DLQ"))
                .singleElement()
                .satisfies(letter -> assertThat(letter.body()).hasSize(LARGE_BYTES));
    }

    private void deleteDeadLettersFrom(int first) {
        for (int place = first; place < LARGE_MESSAGES; place++) admin("change purge 1\t4L" + place + "\tDLQ\t\t");
    }

    /** No entry tells of the end of a non-durable subscription. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void afterASlowSubscriberHasLeft(int waiting) {
        restartWithLittleMemory();
        sendToWaiting(waiting, 10);
        Worker slow = subscriber("", 0, 0, "");
        for (int i = 0; i < 300; i++) send(message().persistent(false).bodyBytes(50_000));
        pass(60_000);
        slow.disconnect();

        assertReturnsToItsBoundAndRests();
    }
}
