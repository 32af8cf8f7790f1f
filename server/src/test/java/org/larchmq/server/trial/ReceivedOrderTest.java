package org.larchmq.server.trial;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReceivedOrderTest {
    @Test
    void aSampleThatGivesUpEarlyRunsAgainUntilItGetsNothing() throws InterruptedException {
        var queue = new ArrayDeque<>(List.of(1, 2, 3, 4, 5, 6));
        ReceivedOrder.Sample twoAtATime = count -> Stream.generate(queue::poll)
                .limit(Math.min(2, count))
                .filter(Objects::nonNull)
                .map(number -> "received order " + number + ", JMSRedelivered false")
                .toList();

        assertThat(ReceivedOrder.receive(twoAtATime, 3, 3))
                .map(ReceivedOrder::number)
                .containsExactly(1, 2, 3);
        assertThat(ReceivedOrder.receive(twoAtATime, 4, 7))
                .map(ReceivedOrder::number)
                .containsExactly(4, 5, 6);
    }
}
