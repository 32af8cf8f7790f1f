package org.larchmq.protocol.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.larchmq.broker.ShardedCluster.await;
import static org.larchmq.protocol.mqtt.MqttTestClient.v5;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** MQTT-3.10.4-3: UNSUBSCRIBE starts no further delivery, and completes those that have begun. */
class UnsubscribeTest extends MqttFixture {
    private final String topic = name + "/old";

    @ParameterizedTest
    @CsvSource({
        "1, false, false",
        "2, false, false",
        "1, true, false",
        "2, true, false",
        "1, false, true",
        "2, true, true"
    })
    void anUnansweredDeliveryIsRepeatedOnTheNextConnection(int qos, boolean restarts, boolean isRetained) {
        if (isRetained) publisher().publish(message(topic, "begun", qos).retained());
        MqttTestClient first = connect(v5(name).persistent().with(MqttTestProperty.RECEIVE_MAXIMUM.of(1)));
        first.subscribe(topic, qos);
        if (!isRetained) publisher().publish(topic, "begun", qos);
        first.receive();
        publisher().publish(topic, "waiting", qos);
        first.unsubscribe(topic);
        first.disconnect();
        publisher().publish(topic, "later", qos);
        if (restarts) restart();

        MqttTestClient second = resume();
        assertThat(second.take().text()).isEqualTo("begun");
        await("the subscription is deleted", () -> subscriptions() == 0);
        second.subscribe(name, 2);
        assertThat(takeAll(second)).isEmpty();
    }

    @Test
    void theLastAnswerDeletesTheSubscription() {
        MqttTestClient client = resume();
        MqttTestPacket begun = unsubscribeDuringDelivery(client);
        assertThat(client.unsubscribe(topic)).isEqualTo(0x11);
        assertThat(sessions().get(0).filters()).isEmpty();
        client.ack(begun);
        client.disconnect();
        assertThat(subscriptions()).isZero();
    }

    @Test
    void subscribingAgainKeepsTheDeliveryAndSkipsTheMessagesInBetween() {
        MqttTestClient first = resume();
        unsubscribeDuringDelivery(first);
        first.disconnect();
        publisher().publish(topic, "between", 1);

        MqttTestClient second = resume();
        second.subscribe(topic, 1);
        second.disconnect();
        restart();
        publisher().publish(topic, "after", 1);
        MqttTestClient third = resume();
        assertThat(List.of(third.take().text(), third.take().text())).containsExactlyInAnyOrder("begun", "after");
        await("the old subscription is deleted", () -> subscriptions() == 1);
    }

    @Test
    void aDeliveryWhoseMessageIsGoneDoesNotKeepTheSubscription() {
        publisher().publish(message(topic, "begun", 1).retained());
        MqttTestClient first = resume();
        first.subscribe(topic, 1);
        first.receive();
        first.unsubscribe(topic);
        first.disconnect();
        broker.operations().deleteRetained(topic).join();
        restart();
        assertThat(resume().connAck().sessionPresent()).isTrue();
        await("the subscription is deleted", () -> subscriptions() == 0);
    }

    private MqttTestPacket unsubscribeDuringDelivery(MqttTestClient client) {
        client.subscribe(topic, 1);
        publisher().publish(topic, "begun", 1);
        MqttTestPacket begun = client.receive();
        client.unsubscribe(topic);
        return begun;
    }
}
