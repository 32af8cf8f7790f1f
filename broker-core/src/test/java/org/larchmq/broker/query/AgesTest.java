package org.larchmq.broker.query;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.state.Subscription;
import org.larchmq.broker.state.TestState;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.MessageLayout;
import org.larchmq.store.queue.Row;

class AgesTest extends QueryFixture {
    private long age() {
        return listings.destination(false, "orders").oldestSeconds();
    }

    @ParameterizedTest
    @ValueSource(longs = {0, -1, Long.MIN_VALUE, Long.MAX_VALUE})
    void aUselessTimestampAgesFromTheFirstLook(long timestamp) {
        send("orders", with(MessageLayout.TIMESTAMP, timestamp, message()));
        assertThat(age()).isZero();
        broker.advance(7_000);
        assertThat(age()).isEqualTo(7);
    }

    @Test
    void aDeliveryDelayIsNoPartOfTheAge() {
        send("orders", delayedBy(60_000));
        broker.advance(63_000);
        assertThat(age()).isEqualTo(3);
    }

    @Test
    void aClockSetBackMakesNoNegativeAge() {
        send("orders", message());
        age();
        clock.setForwardMillis(-60_000);
        assertThat(age()).isZero();
    }

    @Test
    void aDamagedFirstMessageDoesNotBreakTheListing() {
        send("orders", message());
        Row row = new Row();
        broker.shard.state().find(false, "orders").lane(4).logged().read(0, row);
        broker.damage(disk, row.physicalOffset());
        clock.advanceMillis(5_000);
        assertThat(age()).isZero();
    }

    @Test
    void lookingAddsNothingToTheDurableState() {
        TestState shard = new TestState();
        Subscription reader = shard.durable(shard.topic("prices"), "eu");
        shard.store(reader.destination(), 4, 1);
        shard.state.recovered();
        assertThat(Stretch.of(reader)).hasSize(1);
        assertThat(reader.loggedIfAny(4)).isNull();
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3})
    void theAgeIsTheOldestMessagesInAnyOrderOfSettling(long seed) {
        Random random = new Random(seed);
        client.consume(1, DestinationKind.QUEUE, "orders", "", 100, reply -> {});
        List<Integer> waiting = new ArrayList<>();
        for (int second = 1; second <= 40; second++) {
            broker.advance(1_000);
            send("orders", message(random.nextBoolean(), random.nextInt(3)));
            waiting.add(second);
        }
        while (!waiting.isEmpty()) {
            assertThat(age()).isEqualTo(40 - waiting.get(0));
            long delivery = waiting.remove(random.nextInt(Math.min(4, waiting.size())));
            broker.answer(then -> client.acknowledge(true, then, new long[] {1, delivery, 1}));
        }
    }

    @Test
    void theAgeOfATopicIsTheGreatestAndNotThatOfTheLongestSubscription() {
        broker.answer(then -> client.subscribe(1, "prices", "", 0, "", 100, then));
        publish("prices", message());
        broker.advance(60_000);
        broker.answer(then -> client.subscribe(2, "prices", "", 0, "", 100, then));
        for (int i = 0; i < 3; i++) publish("prices", message());
        broker.answer(then -> client.acknowledge(true, then, new long[] {1, 2, 3}));
        broker.advance(5_000);
        assertThat(listings.destination(true, "prices").oldestSeconds()).isEqualTo(65);
    }
}
