package org.larchmq.broker.topology;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.settings.DestinationRules;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.broker.shard.Draft;
import org.larchmq.broker.shard.PricesQueue;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.broker.state.Destination;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;

class UnusedDestinationsTest extends PricesQueue {

    enum Reference {
        MESSAGE,
        MESSAGE_IN_MEMORY,
        DELAYED,
        HALF,
        PREPARED,
        RETAINED,
        PRODUCER_THAT_CANNOT_CREATE,
        CONSUMER,
        BROWSER,
        DEAD_LETTER_ROLE,
        EXPIRY_ROLE,
        DECLARED
    }

    @BeforeEach
    void deleteAfterAMinute() {
        for (String all : List.of("queue://#", "topic://#"))
            broker.administer(admin -> admin.changes().set(all, "deleteUnusedAfter", "1min"));
        broker.administer(admin -> admin.changes().create(false, "prices"));
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) broker.advance(1_000);
    }

    @ParameterizedTest
    @EnumSource
    void aReferenceKeepsTheQueue(Reference reference) {
        broker.administer(admin -> admin.changes().create(false, "other"));
        switch (reference) {
            case MESSAGE -> send(new Draft());
            case MESSAGE_IN_MEMORY -> send(new Draft().persistent(false));
            case DELAYED -> send(new Draft().dueAfter(3_600_000));
            case HALF ->
                succeed(then ->
                        producer.prepareHalf("g", producer.queue("prices"), List.of(encode(new Draft())), then));
            case PREPARED -> {
                prepare(producer, List.of(encode(new Draft())));
                crash();
            }
            case RETAINED -> {
                set("retention.time", "1d");
                send(new Draft());
                SimulatedClient consumer = consume(1);
                acknowledge(consumer, 1);
                consumer.disconnect();
            }
            case PRODUCER_THAT_CANNOT_CREATE -> {
                settings = settings.with(new BrokerSettings.Destinations(false, Map.of(), DestinationRules.NONE));
                crash();
                broker.connect("").queue("prices");
            }
            case CONSUMER -> consume(0);
            case BROWSER ->
                succeed(then -> broker.connect("")
                        .consume(1, DestinationKind.QUEUE, "prices", "", 0, SimulatedClient.BROWSER, then));
            case DEAD_LETTER_ROLE ->
                broker.administer(admin -> admin.changes().set("queue://a", "redelivery.deadLetterQueue", "prices"));
            case EXPIRY_ROLE -> broker.administer(admin -> admin.changes().set("queue://a", "expiry.queue", "prices"));
            case DECLARED -> {
                var rules = DestinationRules.NONE.with("queue://prices", DestinationSettings.LIMIT_MESSAGES, "5");
                settings = settings.with(new BrokerSettings.Destinations(true, Map.of(), rules));
                crash();
            }
        }
        producer.disconnect();
        pass(100);
        assertThat(prices()).isNotNull();
        assertThat(broker.shard.state().find(false, "other")).isNull();
    }

    @Test
    void aShortUseOrARestartStartsThePeriodAgain() {
        int id = prices().id();
        for (Runnable use : List.<Runnable>of(
                () -> consume(1).disconnect(),
                () -> {
                    producer.queue("prices");
                    producer.disconnect();
                },
                this::crash)) {
            pass(55);
            use.run();
        }
        pass(55);
        assertThat(prices().id()).isEqualTo(id);
        pass(30);
        crash();
        assertThat(prices()).isNull();
    }

    @Test
    void subscriptionsKeepTheirTopics() {
        for (String name : List.of("durable", "matched.a", "unused")) producer.handle(DestinationKind.TOPIC, name);
        int flags = SimulatedClient.DURABLE | SimulatedClient.SHARED;
        succeed(then -> producer.subscribe(1, "durable", "one", flags, "", 0, then));
        succeed(then -> producer.subscribe(2, "matched.*", "two", flags, "", 0, then));
        producer.disconnect();
        pass(100);
        assertThat(broker.shard.state().destinations())
                .map(Destination::name)
                .containsExactlyInAnyOrder("durable", "matched.a", "matched.*");
    }

    @Test
    void aRedriveBringsTheQueueBack() {
        set("redelivery.maxDeliveries", "1");
        send(new Draft());
        fail(consume(1), 1);
        crash();
        pass(100);
        assertThat(prices()).isNull();
        redrive();
        assertThat(waiting()).containsExactly(1L);
    }

    @Test
    void aCachedHandleDoesNotKeepItsQueueAndStillWorks() {
        int handle = producer.queue("prices");
        for (int round = 0; round < 3; round++) {
            pass(100);
            assertThat(prices()).isNull();
            List<byte[]> message = List.of(encode(new Draft()));
            if (round == 1) succeed(then -> producer.commit(1, List.of(handle), message, then));
            else
                assertThat(broker.receipt(then -> producer.send(handle, message.get(0), then)))
                        .isEqualTo(ErrorCode.OK);
            SimulatedClient consumer = consume(10);
            assertThat(received(consumer)).containsExactly(lastNumber);
            acknowledge(consumer, 1);
            consumer.disconnect();
        }
    }

    @Test
    void publishingKeepsATopicWithoutSubscribers() {
        int topic = producer.handle(DestinationKind.TOPIC, "news");
        for (int i = 0; i < 4; i++) {
            broker.receipt(then -> producer.send(topic, encode(new Draft()), then));
            pass(40);
        }
        assertThat(broker.shard.state().destination(topic)).isNotNull();
    }

    @Test
    void theSettingIsRefusedForADeadLetterQueue() {
        assertThatThrownBy(
                        () -> broker.administer(admin -> admin.changes().set("queue://DLQ", "deleteUnusedAfter", "1s")))
                .hasMessageContaining("never deleted");
    }
}
