package org.larchmq.protocol.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.larchmq.broker.ShardedCluster.await;
import static org.larchmq.protocol.mqtt.MqttTestClient.v5;

import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Random steps, lost connections, takeovers and restarts: nothing is lost or reordered, QoS 2 is not repeated, and nothing leaks. */
class RandomSessionsTest extends MqttFixture {
    private final List<ModelClient> clients =
            IntStream.range(0, 3).mapToObj(i -> new ModelClient(name + i)).toList();
    private Random random;

    @Test
    void oneSeed() {
        run(0, 300);
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, 10);
    }

    @Tag("soak")
    @ParameterizedTest
    @MethodSource("seeds")
    void manySeeds(long seed) {
        run(seed, 1000);
    }

    private void run(long seed, int steps) {
        random = new Random(seed);
        clients.forEach(this::reconnect);
        clients.forEach(client -> client.subscribe(name + "/#", 2));
        for (int step = 1; step <= steps; step++) {
            step(step);
            if (step % 130 == 0) {
                restart();
                clients.forEach(this::reconnect);
            }
        }
        clients.forEach(ModelClient::finish);
        await("no packet id is in use", () -> {
            clients.forEach(ModelClient::poll);
            clients.forEach(ModelClient::finish);
            return sessions().stream().allMatch(session -> session.inFlight() == 0);
        });
        int filters = clients.stream().mapToInt(ModelClient::filterCount).sum();
        await("only the filters have subscriptions", () -> {
            clients.forEach(ModelClient::poll);
            clients.forEach(ModelClient::finish);
            return subscriptions() == filters;
        });
        sessions().forEach(session -> connect(v5(session.clientId())));
        assertThat(subscriptions()).isZero();
    }

    private void reconnect(ModelClient client) {
        client.connect(open(), 1 << random.nextInt(6));
    }

    private void step(int number) {
        int index = random.nextInt(clients.size());
        ModelClient client = clients.get(index);
        String topic = name + "/" + random.nextInt(2);
        String filter = random.nextInt(3) == 0 ? name + "/#" : topic;
        int qos = random.nextInt(3) == 0 ? 1 : 2;
        int choice = random.nextInt(100);
        if (choice < 25) {
            String text = index + ":" + number;
            clients.forEach(each -> each.expect(topic, text, qos));
            client.publish(message(topic, text, qos));
        } else if (choice < 55) {
            client.poll();
        } else if (choice < 85) {
            client.answer(1 + random.nextInt(12));
        } else if (choice < 93) {
            if (random.nextBoolean()) client.drop();
            reconnect(client);
        } else if (choice < 97) {
            clients.forEach(ModelClient::awaitAcknowledgements); // or the model could not tell what the filter gets
            client.subscribe(filter, qos);
        } else if (choice < 99) {
            client.unsubscribe(filter);
        } else {
            client.finish();
        }
    }
}
