package org.larchmq.protocol.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.larchmq.protocol.mqtt.MqttTestClient.v5;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.larchmq.protocol.mqtt.packet.Packet;
import org.larchmq.protocol.mqtt.session.SessionPolicy;

class OverlappingFiltersTest extends MqttFixture {
    private final String wildcard = name + "/#";

    @BeforeAll
    static void mergeCopies() {
        broker.restartWith(MqttSettings.DEFAULT.withPolicy(new SessionPolicy(10, Packet.NEVER, false, true)));
    }

    @Test
    void oneCopyHasTheHighestQosAndAllIdentifiers() {
        MqttTestClient client = connect(v5(name));
        client.subscribe(name, 0, MqttTestProperty.SUBSCRIPTION_ID.of(1));
        client.subscribe(wildcard, 2, MqttTestProperty.SUBSCRIPTION_ID.of(2));
        publisher().publish(name, "once", 2);
        MqttTestPacket copy = client.take();
        assertThat(copy.qos()).isEqualTo(2);
        assertThat(copy.properties())
                .containsExactlyInAnyOrder(
                        MqttTestProperty.SUBSCRIPTION_ID.of(1), MqttTestProperty.SUBSCRIPTION_ID.of(2));
        assertThat(takeAll(client)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1, false", "2, false", "1, true", "2, true"})
    void anInterruptedBacklogArrivesOnceAndInOrder(int qos, boolean restarts) {
        MqttTestClient first = connect(v5(name).persistent().with(MqttTestProperty.RECEIVE_MAXIMUM.of(5)));
        first.subscribe(name, qos);
        first.subscribe(wildcard, qos);
        List<String> texts = IntStream.range(0, 50).mapToObj(Integer::toString).toList();
        texts.forEach(text -> publisher().publish(name, text, qos));
        first.receive();
        first.disconnect();
        if (restarts) restart();
        assertThat(takeAll(resume())).isEqualTo(texts);
    }

    @Test
    void aFilterThatComesOrGoesTakesNoMessageFromAnother() {
        MqttTestClient client = connect(v5(name).persistent().with(MqttTestProperty.RECEIVE_MAXIMUM.of(1)));
        client.subscribe(name, 1);
        publisher().publish(name, "a", 1);
        publisher().publish(name, "b", 1);
        client.subscribe(wildcard, 2);
        publisher().publish(name, "c", 1);
        client.unsubscribe(wildcard);
        assertThat(takeAll(client)).containsExactly("a", "b", "c");
    }

    @Test
    void aSharedSubscriptionKeepsItsOwnCopy() {
        MqttTestClient client = subscriber(name);
        client.subscribe("$share/group/" + name, 1);
        publisher().publish(name, "twice", 1);
        assertThat(List.of(client.take().text(), client.take().text())).containsOnly("twice");
    }

    @Test
    void noLocalOfTheOlderFilterDoesNotWithholdWhatTheYoungerOneWants() {
        int noLocal = 4;
        MqttTestClient client = connect(v5(name));
        client.subscribe(wildcard, 1 | noLocal);
        client.subscribe(name, 1);
        client.publish(name, "own", 1);
        assertThat(takeAll(client)).containsExactly("own");
    }
}
