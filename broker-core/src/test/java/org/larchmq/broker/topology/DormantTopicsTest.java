package org.larchmq.broker.topology;

import static org.assertj.core.api.Assertions.assertThat;
import static org.larchmq.broker.state.DeduplicationWindows.DORMANT_TOPICS;

import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.journal.FeatureLevel;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.shard.Draft;
import org.larchmq.broker.shard.MqttDevices;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.DeduplicationId;
import org.larchmq.message.DestinationKind;

/** A topic that was deleted as unused still exists for clients. */
class DormantTopicsTest extends MqttDevices {
    private static final int CAPACITY = 250;

    @BeforeEach
    void deleteSoonAndRememberFew() {
        settings = settings.with(new BrokerSettings.Limits(1 << 20, 1 << 20, 100, 1 << 20, CAPACITY, 100, 1_000))
                .with(settings.store().withDeduplicationMaxIds(1_000));
        crash();
        set("deleteUnusedAfter", "1s");
    }

    private void idle() {
        pass(5_000);
    }

    private void use(String topic) {
        SimulatedClient client = device("p");
        publish(client, topic, 1, new Draft());
        client.disconnect();
    }

    private boolean isKnown(String topic) {
        return new Destinations(settings, broker.shard.state(), broker.journal()).hasTopic(topic);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTopicComesBackAsItWasEvenIfNoneMayBeCreated(boolean isOnDemand) {
        Draft once = new Draft().property(DeduplicationId.PROPERTY, "once");
        publish(isOnDemand ? device("p") : producer, "a", 1, once);
        idle();
        settings = settings.withCreateDestinationsOnFirstUse(false);
        crash();
        assertThat(topic("a")).isNull();

        SimulatedClient subscriber = isOnDemand ? subscribeWithJms("a", 0) : subscribe("d", "a", 0);
        publish(producer, "a", 1, once);
        publish(producer, "a", 1, new Draft());

        assertThat(drain(subscriber)).containsExactly(3L);
        assertThat(topic("a").isOnDemand()).isEqualTo(isOnDemand);
        assertThat(broker.answer(then -> producer.open(DestinationKind.TOPIC, "new", then))
                        .text())
                .contains("createOnFirstUse");
    }

    @Test
    void onlyTheNamesThatWereUnusedLongestAreForgotten() {
        use("abandoned");
        for (int round = 0; round < 8; round++) {
            use("recurring");
            for (int i = 0; i < 50; i++) use("reply." + round + "." + i);
            idle();
            assertThat(isKnown("recurring")).isTrue();
            assertThat(broker.shard.state().deduplicationWindows().sizeOf(DORMANT_TOPICS))
                    .isLessThanOrEqualTo(CAPACITY);
        }
        assertThat(isKnown("abandoned")).isFalse();
    }

    @Test
    void neitherRecurringTopicsNorDeduplicationIdsDisplaceAName() {
        use("absent");
        for (int round = 0; round < 12; round++) {
            for (int i = 0; i < 100; i++)
                publish(producer, "t." + i, 1, new Draft().property(DeduplicationId.PROPERTY, "id" + round));
            if (round < 3) idle();
        }
        assertThat(topic("absent")).isNull();
        assertThat(isKnown("absent")).isTrue();
    }

    @Test
    void nothingIsLoggedThatAReplicaOfTheLastReleaseCannotApply() {
        use("a");
        var journal = broker.journal();
        journal.limitTo(FeatureLevel.V3);
        var dormant = new Destinations(settings, broker.shard.state(), journal).dormant();
        dormant.remember(topic("a"));
        assertThat(dormant.contains("a")).isFalse();
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("seeds", Boolean.getBoolean("soak") ? 200 : 2));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aTopicExistsFromItsFirstUseUntilItIsDeletedOnRequest(long seed) {
        Random random = new Random(seed);
        Set<String> existing = new HashSet<>();
        for (int step = 0; step < 100; step++) {
            String name = "t." + random.nextInt(8);
            switch (random.nextInt(12)) {
                case 0 -> crash();
                case 1 -> restartWithoutCatalog();
                case 2, 3 -> idle();
                case 4 -> turnLogOver();
                case 5, 6, 7 -> {
                    if (existing.remove(name))
                        broker.administer(admin -> admin.changes().delete(true, name, false));
                }
                default -> {
                    use(name);
                    set(
                            "limit.messages",
                            "" + (1_000 + step)); // commits the creation, for which a message without a subscriber
                    // does not wait
                    existing.add(name);
                }
            }
            for (int i = 0; i < 8; i++)
                assertThat(isKnown("t." + i))
                        .as("t.%d, seed %d, step %d", i, seed, step)
                        .isEqualTo(existing.contains("t." + i));
        }
    }

    private void turnLogOver() {
        SimulatedClient reader = subscribe("reader", "filler", 100);
        for (int i = 1; i <= 30; i++) {
            publish(producer, "filler", 1, new Draft().bodyBytes(10_000));
            acknowledge(reader, i);
        }
        reader.disconnect();
        pass(120_000);
    }
}
