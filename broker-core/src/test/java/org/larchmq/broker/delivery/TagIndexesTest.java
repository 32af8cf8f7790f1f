package org.larchmq.broker.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.shard.OrdersQueue;
import org.larchmq.broker.shard.Worker;

/** Consumers ask for tags in lanes that are deep enough to have an index. */
class TagIndexesTest extends OrdersQueue {
    private static final int DEEP = 300;

    private Worker askFor(String tag) {
        return worker(PLENTY, "JMS_LARCH_TAG = '" + tag + "'");
    }

    @Test
    void eachPriorityAndModeHasItsOwnTags() {
        Random random = new Random(1);
        Map<String, List<Integer>> expected = new TreeMap<>();
        for (int priority : new int[] {9, 4, 0}) {
            for (int i = 0; i < 3 * DEEP; i++) {
                String tag = "t" + random.nextInt(7);
                int number = post(message().tag(tag).priority(priority).persistent(random.nextBoolean()));
                expected.computeIfAbsent(tag, first -> new ArrayList<>()).add(number);
            }
        }
        broker.run();
        expected.forEach((tag, numbers) -> assertThat(askFor(tag).got()).as(tag).isEqualTo(numbers));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void messagesOnBothSidesOfABlocksEndAreFound(boolean persistent) {
        int block = TagIndex.ROWS_OF_A_BLOCK;
        Worker worker = askFor("red");
        send(block - 1, message().persistent(persistent));
        send(2, message().tag("red").persistent(persistent));
        assertGot(worker, block, block + 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aMessageHeldWhileItWasIndexedIsFoundLater(boolean persistent) {
        Worker holder = worker(2);
        send(2, message().tag("red").persistent(persistent));
        send(DEEP, message().persistent(persistent));
        askFor("blue").disconnect();
        holder.acknowledge(2);
        holder.disconnect();
        assertGot(askFor("red"), 1);
    }

    @Test
    void aRowThatIsNotCommittedYetIsIndexedLater() {
        send(DEEP, message());
        stallTheDisk();
        send(message().tag("red"));
        Worker worker = askFor("red");
        assertGotNothing(worker);
        broker.releaseFlushes();
        broker.run();
        assertGot(worker, DEEP + 1);
    }

    @Test
    void delayedAndRedrivenMessagesAreFoundByTheirTags() {
        set("redelivery.maxDeliveries", 1);
        Worker worker = askFor("red");
        send(message().tag("red").dueAfter(100));
        send(DEEP, message());
        pass(200);
        worker.fail(1);
        admin("change redrive 1\tbegin\tDLQ");
        assertThat(worker.gotWithCounts()).containsExactly("1x1", "1x1");
    }

    @Test
    void nonPersistentMessagesThatACrashTookAreNotFound() {
        restartWithLittleMemory();
        send(2 * DEEP, message().tag("red").persistent(false).bodyBytes(4_000));
        assertThat(orders().lane(4).logged().endOffset())
                .as("logged for want of memory")
                .isGreaterThan(DEEP);
        send(message().tag("red"));
        losePower();
        assertGot(askFor("red"), 2 * DEEP + 1);
    }

    @Test
    void aMessageReservedForACollidingTagStaysForItsOwnConsumer() {
        assertThat("Aa").hasSameHashCodeAs("BB");
        for (String tag : List.of("Aa", "BB", "Aa")) send(message().tag(tag));
        assertThat(askFor("Aa").gotWithCounts()).containsExactly("1x1", "3x1");
        assertThat(askFor("BB").gotWithCounts()).containsExactly("2x1");
    }
}
