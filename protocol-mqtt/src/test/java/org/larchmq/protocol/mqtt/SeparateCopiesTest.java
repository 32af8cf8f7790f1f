package org.larchmq.protocol.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.larchmq.protocol.mqtt.MqttTestClient.v5;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Overlapping filters with the default settings. */
class SeparateCopiesTest extends MqttFixture {
    @Test
    void aClientThatAddsAFilterDuringABacklogEndsOnTheNewestValue() {
        MqttTestClient client = connect(v5(name).persistent().with(MqttTestProperty.RECEIVE_MAXIMUM.of(2)));
        client.subscribe(name + "/#", 1);
        for (int i = 0; i < 10; i++) publisher().publish(name, "old", 1);
        client.subscribe(name, 1);
        publisher().publish(name, "new", 1);

        assertThat(Stream.generate(() -> client.take().text()).limit(12).toList())
                .endsWith("new");
    }
}
