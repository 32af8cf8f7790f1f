package org.larchmq.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.session.OnReturn;
import org.larchmq.message.DestinationKind;

/** What becomes of a JMSXGroupID whose first message fails again and again, and what an administrator can do. */
class KeyedFailuresTest extends KeyedQueue {
    private void set(String setting, String value) {
        assertThat(admin("destination set queue://orders\t" + setting + "\t" + value))
                .isEmpty();
    }

    /** The first consumer rolls back its message and those behind it, for as long as it gets the message. */
    private void failUntilGivenUp(long message) {
        for (long last = 1; got(first).contains(message); last += 2) {
            first.giveBack(true, reply -> {}, new long[] {1, last, 1});
            first.giveBack(false, reply -> {}, new long[] {1, last + 1, 1});
            first.credit(1, 2);
            broker.advance(1000);
        }
    }

    @Test
    void aMessageThatFailsTooOftenGoesToTheDeadLettersAndItsKeyGoesOn() {
        set("redelivery.maxDeliveries", "3");
        consume(first, 2);
        send(1, "aa");
        failUntilGivenUp(1);
        second.consume(2, DestinationKind.QUEUE, "DLQ", "", 10, reply -> {});
        broker.run();
        assertThat(got(second)).containsExactly(1L);
        consume(second, 10);
        first.disconnect();
        broker.run();
        assertThat(got(second)).containsExactly(2L);
    }

    private void parkFirstOf(String keys) {
        set("ordering.exhausted", "park");
        set("redelivery.maxDeliveries", "2");
        consume(first, 2);
        send(1, keys);
        failUntilGivenUp(1);
        first.disconnect();
        second = broker.connect();
        consume(second, 10);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aParkedKeyWaitsForTheAdministratorAndOthersGoOn(boolean isRestarted) {
        parkFirstOf("aab");
        assertThat(got(second)).containsExactly(3L);
        if (isRestarted) restart();
        got(second);
        assertThat(admin("keys list\t\torders")).contains("name=a\tstate=parked\theld=0\twaiting=2\tattempts=2");
        broker.advance(100_000);
        assertThat(got(second)).isEmpty();
        assertThat(admin("keys retry\ta\torders")).isEmpty();
        assertThat(got(second)).containsExactly(1L, 2L);
    }

    @Test
    void anAdministratorMovesAParkedMessageToTheDeadLetters() {
        parkFirstOf("aab");
        got(second);
        assertThat(admin("keys deadletter\ta\torders")).isEmpty();
        assertThat(got(second)).containsExactly(2L);
        second.consume(2, DestinationKind.QUEUE, "DLQ", "", 10, reply -> {});
        broker.run();
        assertThat(got(second)).containsExactly(1L);
        assertThat(admin("keys deadletter\ta\torders")).contains("the message group 'a' is neither waiting");
    }

    @Test
    void aParkedKeyGoesOnWhenItsMessageHasExpired() {
        set("ordering.exhausted", "park");
        set("redelivery.maxDeliveries", "1");
        consume(first, 2);
        byte[] mortal = SimulatedClient.message(7, 1, new byte[10], true, 4, clock.currentTimeMillis() + 5000);
        producer.send(producer.queue("orders"), SimulatedClient.keyed("a", mortal), code -> {});
        send(2, "a");
        failUntilGivenUp(1);
        assertThat(admin("keys list\t\torders")).contains("state=parked");
        for (int i = 0; i < 3; i++) broker.advance(10_000);
        assertThat(got(first)).containsExactly(2L);
    }

    @Test
    void aBackOffKeepsItsKeyAndNoOther() {
        set("redelivery.delays", "30s");
        consume(first, 2);
        send(1, "aa");
        got(first);
        first.giveBack(true, reply -> {}, new long[] {1, 1, 1});
        first.giveBack(false, reply -> {}, new long[] {1, 2, 1});
        consume(second, 10);
        send(3, "ab");
        assertThat(got(second)).containsExactly(4L);
        assertThat(admin("keys list\t\torders")).contains("name=a\tstate=resting\theld=0\twaiting=3\tattempts=1");
        broker.advance(29_000);
        assertThat(got(second)).isEmpty();
        broker.advance(2_000);
        assertThat(got(second)).containsExactly(1L, 2L, 3L);
    }

    @Test
    void aKeyWaitsOutTheRestOfItsBackOffAfterARestart() {
        set("redelivery.delays", "30s");
        consume(first, 1);
        send(1, "aab");
        got(first);
        first.giveBack(true, reply -> {}, new long[] {1, 1, 1});
        broker.advance(10_000);
        restart();
        assertThat(got(second)).containsExactly(3L);
        broker.advance(19_000);
        assertThat(got(second)).isEmpty();
        broker.advance(2_000);
        assertThat(got(second)).containsExactly(1L, 2L);
    }

    @Test
    void withoutOrderingMessagesOfAKeyGoToEverybody() {
        consume(first, 1);
        send(1, "aa");
        consume(second, 10);
        assertThat(got(second)).isEmpty();
        set("ordering", "none");
        send(3, "a");
        assertThat(got(second)).as("the next message").containsExactly(3L);
        acknowledge(first, 1, 1);
        assertThat(got(second)).containsExactly(2L);
        set("ordering", "key");
        send(4, "a");
        assertThat(got(second)).containsExactly(4L);
        first.credit(1, 1);
        send(5, "a");
        assertThat(got(first)).containsExactly(1L);
        assertThat(got(second)).containsExactly(5L);
    }

    @Test
    void anAdministratorSeesKeysAndDecidesThoseThatRest() {
        consume(first, 1);
        send(1, "aabb");
        consume(second, 10);
        assertThat(admin("keys list\t\torders").lines())
                .hasSize(2)
                .anyMatch(line -> line.contains("name=a\tstate=held\theld=1\twaiting=1"))
                .anyMatch(line -> line.contains("name=b\tstate=held\theld=2\twaiting=0"));
        assertThat(admin("keys retry\ta\torders")).contains("the message group 'a' is neither waiting");
        assertThat(admin("keys list\t\tordres")).contains("there is no queue 'ordres'");
    }

    @Test
    void aKeyGoesOnWhenTheMessageForWhichItRestsIsDeleted() {
        consume(first, 1);
        send(1, "aa");
        first.session.giveBack(1, 1, new OnReturn(3_600_000, "", ""));
        broker.run();
        assertThat(admin("change purge\t1\tbegin\torders\t")).contains("changed=1");
        consume(second, 10);
        for (int i = 0; i < 3; i++) broker.advance(10_000);
        assertThat(got(second)).containsExactly(2L);
    }

    @Test
    void ofSeveralThatFailedTheFirstIsGivenUp() {
        set("redelivery.delays", "30s");
        consume(first, 2);
        send(1, "aa");
        first.giveBack(true, reply -> {}, new long[] {1, 1, 1});
        broker.advance(1);
        first.giveBack(true, reply -> {}, new long[] {1, 2, 1});
        broker.run();
        assertThat(admin("keys deadletter\ta\torders")).isEmpty();
        second.consume(2, DestinationKind.QUEUE, "DLQ", "", 10, reply -> {});
        broker.run();
        assertThat(got(second)).containsExactly(1L);
    }

    @Test
    void theSecondKeepsItsBackOffWhenTheFirstIsDeleted() {
        consume(first, 2);
        send(1, "aa");
        first.session.giveBack(1, 1, new OnReturn(30_000, "", ""));
        first.session.giveBack(1, 2, new OnReturn(3_600_000, "", ""));
        broker.run();
        assertThat(admin("change purge\t1\tbegin\torders\t")).contains("changed=1");
        consume(second, 10);
        for (int i = 0; i < 6; i++) broker.advance(10_000);
        assertThat(got(second)).isEmpty();
    }

    @Test
    void theFirstIsGivenUpThoughItCameBackLast() {
        consume(first, 2);
        send(1, "aa");
        first.session.giveBack(1, 2, new OnReturn(3_600_000, "", ""));
        first.session.giveBack(1, 1, new OnReturn(30_000, "", ""));
        broker.run();
        assertThat(admin("keys deadletter\ta\torders")).isEmpty();
        second.consume(2, DestinationKind.QUEUE, "DLQ", "", 10, reply -> {});
        broker.run();
        assertThat(got(second)).containsExactly(1L);
    }

    @Test
    void theLongBackOffOfTheSecondEndsWhenItHasExpired() {
        consume(first, 2);
        send(1, "a");
        byte[] mortal = SimulatedClient.message(7, 2, new byte[10], true, 4, clock.currentTimeMillis() + 5000);
        producer.send(producer.queue("orders"), SimulatedClient.keyed("a", mortal), code -> {});
        broker.run();
        first.session.giveBack(1, 2, new OnReturn(3_600_000, "", ""));
        first.session.giveBack(1, 1, new OnReturn(30_000, "", ""));
        broker.run();
        consume(second, 10);
        for (int i = 0; i < 6; i++) broker.advance(10_000);
        assertThat(got(second)).containsExactly(1L);
    }

    @Test
    void keysCanBeListedWhenTheRowsOfTheirMessagesAreGone() {
        consume(first, 1);
        send(1, "a" + ".".repeat(1_100));
        first.session.giveBack(1, 1, new OnReturn(3_600_000, "", ""));
        broker.run();
        for (int step = 0; step < 100; step++) admin("change purge\t100\tbegin\torders\t");
        assertThat(broker.shard.state().find(false, "orders").unsettledMessages())
                .isZero();

        assertThat(admin("keys list\t\torders")).isEmpty();
    }

    /** The copy would name the dead-letter queue as its origin, and could never be brought back. */
    @Test
    void aDeadLetterIsNotGivenUpAgain() {
        consume(first, 1);
        send(1, "a");
        first.session.giveBack(1, 1, new OnReturn(OnReturn.AS_SET, "malformed", ""));
        broker.run();
        second.consume(1, DestinationKind.QUEUE, "DLQ", "", 1, reply -> {});
        broker.run();
        second.session.giveBack(1, 1, new OnReturn(3_600_000, "", ""));
        broker.run();

        assertThat(admin("keys deadletter\ta\tDLQ")).contains("is a dead-letter queue");
    }

    @Test
    void withoutOrderingNothingIsParkedAndNoAttemptIsAdded() {
        set("ordering", "none");
        set("ordering.exhausted", "park");
        consume(first, 1);
        send(1, "a");
        first.giveBack(true, reply -> {}, new long[] {1, 1, 1});
        set("redelivery.maxDeliveries", "1");

        consume(second, 10);
        assertThat(got(second)).isEmpty();
        assertThat(broker.shard.state().find(false, "DLQ").unsettledMessages()).isEqualTo(1);
    }
}
