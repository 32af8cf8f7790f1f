package org.larchmq.broker.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.shard.OrdersQueue;
import org.larchmq.broker.shard.Worker;

/** A client names the deliveries that have failed, and the broker takes back those behind them that have their keys. */
class FollowersTest extends OrdersQueue {
    private Worker holderOf(String keys) {
        Worker holder = worker(PLENTY);
        sendKeys(keys);
        assertThat(holder.got()).hasSize(keys.length());
        return holder;
    }

    @ParameterizedTest
    @CsvSource({"true,key,''", "false,key,''", "true,none,''", "false,none,''", "true,key,JMSPriority = 4"})
    void followersComeAgainInOrderAndWithoutAnAttempt(boolean persistent, String ordering, String selector) {
        set("ordering", ordering);
        Worker worker = worker(20, selector);
        sendKeys("abab.a", persistent);
        assertGot(worker, 1, 2, 3, 4, 5, 6);
        worker.fail(1);
        assertThat(worker.gotWithCounts()).containsExactly("1x2", "3x1", "6x1");
    }

    @Test
    void theAnswerComesBeforeAnythingIsDeliveredAgain() {
        Worker worker = holderOf("aa");
        List<Integer> deliveredBefore = new ArrayList<>();
        worker.client.giveBackWithFollowers(
                reply -> deliveredBefore.add(worker.got().size()), worker.deliveriesOf(1));
        broker.run();
        assertThat(deliveredBefore).containsExactly(0);
        assertGot(worker, 1, 2);
    }

    @Test
    void theKeysOfOneRequestGoToAnotherConsumer() {
        Worker first = worker(6);
        sendKeys("abcabc");
        Worker second = worker(20);
        first.fail(1, 3);
        assertThat(second.got())
                .containsExactlyInAnyOrder(1, 3, 4, 6)
                .containsSubsequence(1, 4)
                .containsSubsequence(3, 6);
    }

    @Test
    void anEarlierMessageOfTheKeyStaysWithItsConsumer() {
        Worker worker = holderOf("aaa");
        worker.fail(2);
        assertGotNothing(worker);
        worker.acknowledge(1);
        assertGot(worker, 2, 3);
    }

    @Test
    void aMessageWithoutAKeyHasNoFollowers() {
        Worker worker = holderOf("..a");
        worker.fail(1);
        assertGot(worker, 1);
    }

    @Test
    void aRepeatedRequestTakesNothingBack() {
        Worker worker = holderOf(".aa");
        long[][] failed = worker.deliveriesOf(2);
        worker.fail(2);
        assertGot(worker, 2, 3);
        succeed(then -> worker.client.giveBackWithFollowers(then, failed));
        assertGotNothing(worker);
    }

    @Test
    void theFollowersOfADeadLetterGoOn() {
        set("redelivery.maxDeliveries", 1);
        Worker worker = holderOf("a".repeat(40));
        worker.fail(1);
        assertThat(worker.got()).isEqualTo(numbers(2, 40));
    }

    @Test
    void aRangeFarPastTheLastDeliveryFailsOnlyWhatIsHeld() {
        Worker worker = holderOf("abb");
        succeed(then -> worker.client.giveBackWithFollowers(then, new long[] {Worker.ID, 2, Integer.MAX_VALUE}));
        assertThat(worker.gotWithCounts()).containsExactly("2x2", "3x2");
    }

    /** The ring of held messages shrinks during the walk. */
    @Test
    void thousandsOfFollowersLeaveTheLastOtherKeyHeld() {
        Worker worker = holderOf("a".repeat(3_000) + "b");
        worker.fail(1);
        assertThat(worker.got()).isEqualTo(numbers(1, 3_000));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void amongHundredsOfKeysExactlyTheFailedOnesComeBack(int seed) {
        set("ordering", "none"); // so that everything comes again at once
        Random random = new Random(seed);
        int[] keys = random.ints(600, 0, 200).toArray();
        Worker worker = worker(PLENTY);
        for (int key : keys) send(message().key("key " + key));
        worker.got();
        int[] failed = random.ints(30, 100, 400).distinct().sorted().toArray();

        worker.fail(failed);

        List<Integer> expected = numbers(failed[0], keys.length).stream()
                .filter(number -> IntStream.of(failed).anyMatch(each -> keys[each - 1] == keys[number - 1]))
                .toList();
        assertThat(worker.got()).isEqualTo(expected);
    }
}
