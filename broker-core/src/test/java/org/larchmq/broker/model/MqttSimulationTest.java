package org.larchmq.broker.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.shard.Draft;
import org.larchmq.broker.shard.MqttDevices;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.DeduplicationId;

/** Dropping, eviction and retransmission under lost connections, restarts and power losses. Repeat one run with -Dseed=N. */
class MqttSimulationTest extends MqttDevices {
    private static final int MAX_QUEUED = 5;
    private static final int TOPICS = 40;

    private final List<Long> published = new ArrayList<>();
    private List<Long> inFlight = List.of();
    private long acknowledged;

    static LongStream seeds() {
        return LongStream.rangeClosed(
                Long.getLong("seed", 1),
                Long.getLong("seed", Long.getLong("seeds", Boolean.getBoolean("soak") ? 300 : 2)));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void onlyTheOldestWaitingMessagesOfADeviceAreLost(long seed) {
        Random random = new Random(seed);
        settings = settings.with(new BrokerSettings.Limits(1 << 20, 1 << 20, 100, 1 << 20, 20, 100, 1_000));
        crash();
        set("mqtt.maxQueued", "" + MAX_QUEUED);
        subscribeWithJms("#", 0).disconnect();
        subscribe("d", "#", 0).disconnect();
        for (int step = 0; step < 150; step++) {
            switch (random.nextInt(20)) {
                case 0 -> crash();
                case 1 -> restartWithoutCatalog();
                case 2 -> pass(900_000);
                case 3, 4 -> pass(100);
                case 5, 6 -> visit(random);
                case 7, 8, 9 -> transmit(random.nextInt(published.size() + 1));
                default -> transmit(published.size());
            }
        }
        pass(2_000);

        assertThat(drain(subscribeWithJms("#", 0))).isEqualTo(published);
        SimulatedClient device = visit(random);
        assertThat(device.deliveries).filteredOn(each -> !each.redelivered()).hasSizeLessThanOrEqualTo(MAX_QUEUED);
    }

    private void transmit(int index) {
        SimulatedClient client = device("p");
        publish(
                client,
                "t." + index % TOPICS,
                1,
                new Draft().bodyBytes(3_000).property(DeduplicationId.PROPERTY, "id" + index));
        if (index == published.size()) published.add(lastNumber);
        client.disconnect();
    }

    /** The device receives everything, acknowledges some, and loses its connection. */
    private SimulatedClient visit(Random random) {
        SimulatedClient device = subscribe("d", "#", 0);
        List<Long> got = drain(device);
        List<Long> owed =
                new ArrayList<>(published.subList(Math.max(0, published.size() - MAX_QUEUED), published.size()));
        owed.addAll(inFlight);
        owed.removeIf(number -> number <= acknowledged);
        assertThat(owed).allMatch(got::contains);
        assertThat(got)
                .isSorted()
                .doesNotHaveDuplicates()
                .allMatch(number -> number > acknowledged && published.contains(number));

        int count = random.nextInt(got.size() + 1);
        for (int i = 0; i < count; i++) acknowledge(device, i + 1);
        if (count > 0) acknowledged = got.get(count - 1);
        inFlight = got.subList(count, got.size());
        device.disconnect();
        return device;
    }
}
