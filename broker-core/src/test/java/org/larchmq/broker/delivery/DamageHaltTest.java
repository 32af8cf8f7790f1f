package org.larchmq.broker.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.shard.OrdersQueue;
import org.larchmq.broker.shard.Worker;

/** A leader waits once, and briefly, for another broker to deliver what is damaged on its own disk. */
class DamageHaltTest extends OrdersQueue {
    @ParameterizedTest
    @ValueSource(longs = {-1_000_000, -DamageHalt.LONGEST_MILLIS, 0, 1L << 42})
    void furtherDamageDoesNotProlongTheHalt(long beganMillis) {
        DamageHalt halt = new DamageHalt();
        long end = beganMillis + DamageHalt.LONGEST_MILLIS;
        halt.begin(beganMillis);
        halt.begin(end - 1);
        assertThat(halt.endIfDue(end - 1)).isEqualTo(end);
        assertThat(halt.isOn()).isTrue();
        assertThat(halt.endIfDue(end)).isEqualTo(Long.MAX_VALUE);
        assertThat(halt.isOn()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ANY})
    void deliveriesHaltOnceHoweverManyMessagesAreDamaged(String selector) {
        send(5, message());
        restartWithDamageAt(0, 2);
        broker.shard.log().replica();
        Worker worker = worker(10, selector);
        broker.advance(DamageHalt.LONGEST_MILLIS - 1);
        assertGotNothing(worker);
        broker.advance(1);
        assertGot(worker, 2, 4, 5);
    }

    @Test
    void aHaltStopsLaterConsumersButNoOtherQueue() {
        send(2, message());
        restartWithDamageAt(0);
        broker.shard.log().replica();
        worker(10).disconnect();
        producer.send(producer.queue("other"), message().encode(77, 0), code -> {});
        assertThat(numbersIn("orders")).isEmpty();
        assertThat(numbersIn("other")).containsExactly(77);
    }
}
