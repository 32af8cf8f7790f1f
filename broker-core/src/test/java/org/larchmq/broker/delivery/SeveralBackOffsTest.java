package org.larchmq.broker.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.larchmq.broker.shard.OrdersQueue;
import org.larchmq.broker.shard.Worker;

/** Three messages of one key wait for their next attempts, and the red ones are deleted meanwhile. */
class SeveralBackOffsTest extends OrdersQueue {
    @ParameterizedTest
    @CsvSource({
        "red blue blue, 60 60 60, false",
        "red blue blue, 60 60 60, true",
        "red blue blue, 90 60 30, false",
        "red blue red, 30 60 90, false",
        "blue blue red, 30 60 90, false",
        "blue blue red, 30 60 90, true",
        "red red blue, 90 80 60, true"
    })
    void theKeyRestsForTheLongestBackOffThatIsLeft(String tags, String seconds, boolean restarts) {
        Worker failing = worker(3);
        for (String tag : tags.split(" ")) send(message().key("a").tag(tag));
        int number = 0;
        for (String each : seconds.split(" ")) failing.retryAfter(++number, 1_000 * Long.parseLong(each));
        if (restarts) restart();
        purge(RED);
        Worker next = worker(PLENTY);
        pass(59_000);
        assertGotNothing(next);
        pass(1_000);
        assertThat(next.got()).isSorted().hasSize(Collections.frequency(List.of(tags.split(" ")), "blue"));
    }
}
