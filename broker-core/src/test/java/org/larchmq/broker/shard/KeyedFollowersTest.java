package org.larchmq.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.larchmq.broker.shard.SimulatedClient.Delivery;

/** A client names the deliveries that have failed, and the broker takes back those behind them that have their keys. */
class KeyedFollowersTest extends KeyedQueue {
    private void failDelivery(long sequence) {
        first.giveBackWithFollowers(reply -> {}, new long[] {1, sequence, 1});
        broker.advance(1000);
    }

    @ParameterizedTest
    @CsvSource({"true,key,''", "false,key,''", "true,none,''", "false,none,''", "true,key,JMSPriority = 4"})
    void followersComeAgainInOrderAndWithoutAnAttempt(boolean isPersistent, String ordering, String selector) {
        persistent = isPersistent;
        String refusal = admin("destination set queue://orders\tordering\t" + ordering);
        assertThat(refusal).isEmpty();
        consume(first, 20, selector);
        send(1, "abab.a");
        assertThat(got(first)).containsExactly(1L, 2L, 3L, 4L, 5L, 6L);

        failDelivery(1);
        assertThat(first.deliveries).extracting(Delivery::count).containsExactly(2, 1, 1);
        assertThat(got(first)).containsExactly(1L, 3L, 6L);
    }

    @Test
    void theAnswerComesBeforeAnythingIsDeliveredAgain() {
        consume(first, 20);
        send(1, "aa");
        got(first);
        List<Integer> deliveredBefore = new ArrayList<>();

        first.giveBackWithFollowers(reply -> deliveredBefore.add(first.deliveries.size()), new long[] {1, 1, 1});
        broker.advance(1000);
        assertThat(deliveredBefore).containsExactly(0);
        assertThat(got(first)).containsExactly(1L, 2L);
    }

    @Test
    void theKeysOfOneRequestGoToAnotherConsumer() {
        consume(first, 6);
        send(1, "abcabc");
        consume(second, 20);

        first.giveBackWithFollowers(reply -> {}, new long[] {1, 1, 1}, new long[] {1, 3, 1});
        broker.advance(1000);
        assertThat(got(second))
                .containsExactlyInAnyOrder(1L, 3L, 4L, 6L)
                .containsSubsequence(1L, 4L)
                .containsSubsequence(3L, 6L);
    }

    @Test
    void anEarlierMessageOfTheKeyStaysWithItsConsumer() {
        consume(first, 20);
        send(1, "aaa");
        got(first);

        failDelivery(2);
        assertThat(got(first)).isEmpty();
        acknowledge(first, 1, 1);
        assertThat(got(first)).containsExactly(2L, 3L);
    }

    @Test
    void aMessageWithoutAKeyHasNoFollowers() {
        consume(first, 20);
        send(1, "..a");
        got(first);

        failDelivery(1);
        assertThat(got(first)).containsExactly(1L);
    }

    @Test
    void aRepeatedRequestTakesNothingBack() {
        consume(first, 20);
        send(1, "aa");
        failDelivery(1);
        got(first);

        failDelivery(1);
        assertThat(got(first)).isEmpty();
    }

    @Test
    void theFollowersOfADeadLetterGoOn() {
        String refusal = admin("destination set queue://orders\tredelivery.maxDeliveries\t1");
        assertThat(refusal).isEmpty();
        consume(first, 200);
        send(1, "a".repeat(40));
        got(first);

        failDelivery(1);
        List<Long> followers = LongStream.rangeClosed(2, 40).boxed().toList();
        assertThat(got(first)).isEqualTo(followers);
    }
}
