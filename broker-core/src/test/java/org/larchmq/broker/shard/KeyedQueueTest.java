package org.larchmq.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.shard.SimulatedClient.Delivery;
import org.larchmq.message.BranchId;
import org.larchmq.message.DestinationKind;

/** Messages with a JMSXGroupID on a queue with several consumers. */
class KeyedQueueTest extends KeyedQueue {
    private static final BranchId BRANCH = new BranchId(1, new byte[] {7}, new byte[] {8});

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aKeyMovesToAnotherConsumerWhenNothingOfItIsHeld(boolean isPersistent) {
        persistent = isPersistent;
        consume(first, 1);
        send(1, "a");
        consume(second, 10);
        send(2, "aba.");
        assertThat(got(first)).containsExactly(1L);
        assertThat(got(second)).containsExactly(3L, 5L);
        acknowledge(first, 1, 1);
        assertThat(got(second)).containsExactly(2L, 4L);
    }

    @Test
    void aTransactionOverManyMessagesOfOneKeyGetsThemAll() {
        consume(first, 2);
        consume(second, 100);
        send(1, "a".repeat(100));
        List<Long> received = new ArrayList<>();
        SimulatedClient holder = first.deliveries.isEmpty() ? second : first;
        while (received.size() < 100) {
            List<Long> next = got(holder);
            assertThat(next).isNotEmpty();
            received.addAll(next);
            holder.credit(1, next.size());
            broker.run();
        }
        assertThat(received).isSorted();
        assertThat(got(holder == first ? second : first)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "JMSPriority >= 0"})
    void aRollbackBringsTheKeyBackInOrderWithItsFollowersUnseen(String selector) {
        consume(first, 3, selector);
        send(1, "aaa");
        assertThat(got(first)).containsExactly(1L, 2L, 3L);
        consume(second, 10, selector);
        send(4, "ab");
        assertThat(got(second)).containsExactly(5L);
        first.giveBack(true, reply -> {}, new long[] {1, 1, 1});
        broker.run();
        assertThat(got(second)).as("followers are not back").isEmpty();
        first.giveBack(false, reply -> {}, new long[] {1, 2, 2});
        broker.run();
        assertThat(second.deliveries).extracting(Delivery::count).containsExactly(2, 1, 1, 1);
        assertThat(got(second)).containsExactly(1L, 2L, 3L, 4L);
    }

    @Test
    void theHolderOfAHotKeyIsNotAskedForItAgainAndAgain() {
        consume(first, 10);
        send(1, "a".repeat(10));
        assertThat(got(first)).hasSize(10);
        consume(second, 10);
        second.ask(1);
        broker.run();
        assertThat(first.events).containsExactly("recall 1");
        first.answerRecall(1, 2, 9);
        broker.run();
        assertThat(got(second)).isEmpty();
        first.credit(1, 10);
        broker.run();
        assertThat(got(first)).containsExactly(2L, 3L, 4L, 5L, 6L, 7L, 8L, 9L, 10L);
        for (int i = 0; i < 10; i++) {
            second.ask(1);
            broker.run();
        }
        assertThat(first.events).containsExactly("recall 1");
        broker.advance(2_000);
        second.ask(1);
        broker.run();
        assertThat(first.events).hasSize(2);
    }

    @Test
    void aConnectionConsumerGetsOneMessageOfAKeyAtATime() {
        first.consume(1, DestinationKind.QUEUE, "orders", "", 10, SimulatedClient.LENT, reply -> {});
        broker.run();
        send(1, "aab");
        assertThat(got(first)).containsExactly(1L, 3L);
        acknowledge(first, 1, 1);
        assertThat(got(first)).containsExactly(2L);
    }

    @Test
    void aConsumerThatDiesLeavesItsKeysToTheOthers() {
        consume(first, 2);
        send(1, "ab");
        consume(second, 10);
        send(3, "abc");
        assertThat(got(second)).containsExactly(5L);
        first.disconnect();
        broker.run();
        assertThat(got(second)).containsExactly(1L, 2L, 3L, 4L);
    }

    @Test
    void anExpiredMessageThatWaitsForItsKeyHoldsNobodyUp() {
        consume(first, 1);
        send(1, "a");
        consume(second, 10);
        byte[] mortal = SimulatedClient.message(7, 2, new byte[10], true, 4, clock.currentTimeMillis() + 50);
        producer.send(producer.queue("orders"), SimulatedClient.keyed("a", mortal), code -> {});
        send(3, "a");
        broker.advance(60_000);
        acknowledge(first, 1, 1);
        assertThat(got(second)).containsExactly(3L);
    }

    @Test
    void aPreparedBranchHoldsItsKeysOverARestart() {
        consume(first, 1);
        send(1, "a");
        first.startBranch(BRANCH, false, 1, 0, reply -> {});
        first.endBranch(BRANCH, false, List.of(), List.of(), reply -> {}, new long[] {1, 1, 1});
        first.prepareBranch(BRANCH, reply -> {});
        broker.run();
        first.credit(1, 1);
        send(2, "ab");
        assertThat(got(first)).containsExactly(1L, 3L);
        restart();
        assertThat(got(second)).containsExactly(3L);
        producer.rollbackBranch(BRANCH, reply -> {});
        broker.run();
        assertThat(got(second)).containsExactly(1L, 2L);
    }

    @Test
    void theListOfKeysNamesThePreparedBranchThatHoldsOne() {
        consume(first, 1);
        send(1, "aa");
        first.startBranch(BRANCH, false, 1, 0, reply -> {});
        first.endBranch(BRANCH, false, List.of(), List.of(), reply -> {}, new long[] {1, 1, 1});
        first.prepareBranch(BRANCH, reply -> {});
        consume(second, 10);
        assertThat(admin("keys list\t\torders")).contains("name=a", "holder=transaction " + BRANCH);
        restart();
        assertThat(admin("keys list\t\torders")).contains("name=a", "holder=transaction " + BRANCH);
    }

    @Test
    void aCommittedBranchGivesItsKeysFree() {
        consume(first, 1);
        send(1, "aa");
        first.startBranch(BRANCH, false, 1, 0, reply -> {});
        first.endBranch(BRANCH, false, List.of(), List.of(), reply -> {}, new long[] {1, 1, 1});
        first.prepareBranch(BRANCH, reply -> {});
        consume(second, 10);
        assertThat(got(second)).isEmpty();
        first.commitBranch(BRANCH, false, reply -> {});
        broker.run();
        assertThat(got(second)).containsExactly(2L);
    }

    @Test
    void messagesOfTransactionsKeepTheOrderOfTheirCommits() {
        int orders = producer.queue("orders");
        byte[] early = SimulatedClient.keyed("a", SimulatedClient.message(7, 1, new byte[10], true, 4, 0));
        byte[] late = SimulatedClient.keyed("a", SimulatedClient.message(7, 2, new byte[10], true, 4, 0));
        producer.send(1, orders, early, code -> {});
        producer.commit(2, List.of(orders), List.of(late), reply -> {});
        producer.commit(1, List.of(), List.of(), reply -> {});
        consume(first, 1);
        consume(second, 1);
        assertThat(got(first)).containsExactly(2L);
        assertThat(got(second)).isEmpty();
        acknowledge(first, 1, 1);
        assertThat(got(second)).containsExactly(1L);
    }

    @Test
    void oneConsumerHasAKeyOfAllPrioritiesAndEachPriorityIsInOrder() {
        consume(first, 1);
        send(1, "a");
        consume(second, 10);
        for (int i = 2; i <= 5; i++) {
            byte[] message = SimulatedClient.message(7, i, new byte[10], true, i % 2 == 0 ? 9 : 1, 0);
            producer.send(producer.queue("orders"), SimulatedClient.keyed("a", message), code -> {});
        }
        broker.run();
        assertThat(got(second)).isEmpty();
        acknowledge(first, 1, 1);
        assertThat(got(first)).containsExactly(1L);
        assertThat(got(second)).containsExactly(2L, 4L, 3L, 5L);
    }

    @Test
    void aKeyIsInOrderAmongWhatASelectorTakes() {
        consume(first, 1, "JMSPriority = 4");
        consume(second, 10, "JMSPriority = 3");
        for (int i = 1; i <= 4; i++) {
            byte[] message = SimulatedClient.message(7, i, new byte[10], true, i < 4 ? 4 : 3, 0);
            producer.send(producer.queue("orders"), SimulatedClient.keyed("a", message), code -> {});
        }
        broker.run();
        List<Long> received = new ArrayList<>(got(first));
        List<Long> others = new ArrayList<>();
        for (int i = 1; i <= 3; i++) {
            acknowledge(first, i, 1);
            others.addAll(got(second));
            acknowledge(second, 1, 1);
            first.credit(1, 1);
            broker.run();
            received.addAll(got(first));
        }
        assertThat(received).containsExactly(1L, 2L, 3L);
        assertThat(others).containsExactly(4L);
    }

    @Test
    void aDelayedMessageJoinsItsKeyWhenItIsDue() {
        consume(first, 1);
        long due = clock.currentTimeMillis() + 1000;
        byte[] delayed = SimulatedClient.message(7, 1, new byte[10], true, 4, 0, null, due);
        producer.send(producer.queue("orders"), SimulatedClient.keyed("a", delayed), code -> {});
        send(2, "a");
        assertThat(got(first)).containsExactly(2L);
        consume(second, 10);
        broker.advance(2000);
        assertThat(got(second)).as("its key is held").isEmpty();
        acknowledge(first, 1, 1);
        assertThat(got(second)).containsExactly(1L);
    }

    @Test
    void consumersComeAndGoAndNoOtherKeyNotices() {
        consume(first, 1);
        send(1, "a");
        consume(second, 2);
        send(2, "bcab");
        assertThat(got(second)).containsExactly(2L, 3L);
        SimulatedClient third = broker.connect();
        consume(third, 10);
        assertThat(got(third)).as("all keys are held").isEmpty();
        second.disconnect();
        broker.run();
        assertThat(got(third)).containsExactly(2L, 3L, 5L);
        first.closeConsumer(1, 1, reply -> {});
        broker.run();
        assertThat(got(third)).as("the session has not settled it").isEmpty();
        acknowledge(first, 1, 1);
        assertThat(got(third)).containsExactly(4L);
    }

    @Test
    void aMessageInMemoryWaitsForOlderLoggedOnes() {
        persistent = false;
        consume(first, 1);
        send(1, "a");
        assertThat(got(first)).containsExactly(1L);
        consume(second, 10);
        byte[] logged = SimulatedClient.message(7, 2, new byte[40_000], false, 4, 0);
        producer.sendLarge(0, producer.queue("orders"), SimulatedClient.keyed("a", logged), code -> {});
        broker.run();
        first.credit(1, 10); // the turn of the second consumer is next
        send(3, "a");
        assertThat(got(first)).containsExactly(2L, 3L);
        assertThat(got(second)).isEmpty();
    }

    @Test
    void expiredMessagesOfOtherKeysDoNotUseUpCredit() {
        holdFourKeysOfWhichThreeHaveExpiredMessages();
        first.credit(1, 1);
        broker.run();
        assertThat(got(first)).containsExactly(8L);
    }

    @Test
    void aDrainLooksPastExpiredMessagesOfOtherKeys() {
        holdFourKeysOfWhichThreeHaveExpiredMessages();
        first.credit(1, 1);
        first.drain(1, true);
        broker.run();
        assertThat(got(first)).containsExactly(8L);
    }

    private void holdFourKeysOfWhichThreeHaveExpiredMessages() {
        consume(first, 4);
        send(1, "abcd");
        assertThat(got(first)).hasSize(4);
        consume(second, 10);
        long expiration = clock.currentTimeMillis() + 50;
        long sequence = 5;
        for (String key : List.of("a", "b", "c")) {
            byte[] mortal = SimulatedClient.message(7, sequence++, new byte[10], true, 4, expiration);
            producer.send(producer.queue("orders"), SimulatedClient.keyed(key, mortal), code -> {});
        }
        send(8, "d");
        broker.advance(60_000);
    }

    @Test
    void unwantedMessagesOfAHotKeyLeaveOthersTheirTurn() {
        int flags = SimulatedClient.SHARED | SimulatedClient.DURABLE;
        first.subscribe(1, "prices", "red", flags, "tag = 'red'", 1, reply -> {});
        publish(1, 2, "red");
        assertThat(got(first)).containsExactly(1L);
        second.subscribe(1, "prices", "red", flags, "tag = 'red'", 10, reply -> {});
        publish(2, 3, "red");
        broker.storeAllOf("prices");
        for (int from = 3; from < 3_003; from += 500) publish(from, from + 500, "blue");
        publish(3_003, 3_004, "red");
        SimulatedClient other = broker.connect();
        consume(other, 0);
        send(9_000, ".");
        List<Long> handedOut = new ArrayList<>();
        second.onHandedOut = delivery -> handedOut.add(delivery.messageSequence());
        other.onHandedOut = second.onHandedOut;
        first.acknowledge(false, reply -> {}, new long[] {1, 1, 1});
        other.credit(1, 1);
        broker.run();
        assertThat(handedOut).containsExactly(2L, 9_000L, 3_003L);
    }

    private void publish(long from, long to, String colour) {
        int prices = producer.handle(DestinationKind.TOPIC, "prices");
        for (long i = from; i < to; i++) {
            byte[] message = SimulatedClient.message(7, i, new byte[10], true, 4, 0, colour);
            producer.send(prices, SimulatedClient.keyed("a", message), code -> {});
        }
        broker.run();
    }
}
