package org.larchmq.broker.backlog;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.larchmq.broker.administration.Administrator;
import org.larchmq.broker.session.MessageSource;
import org.larchmq.broker.session.MqttTerms;
import org.larchmq.broker.session.SeekRequest;
import org.larchmq.broker.shard.Draft;
import org.larchmq.broker.shard.MqttDevices;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.ErrorCode;

class MqttBacklogTest extends MqttDevices {
    @ParameterizedTest
    @CsvSource({
        "a,true,false,true",
        "a,false,false,true",
        "a.#,true,false,false",
        "#,true,true,true",
        "*,false,true,false"
    })
    void aStalledDeviceKeepsWhatIsInFlightAndTheNewest(
            String filter, boolean durable, boolean shared, boolean persistent) {
        set("mqtt.maxQueued", "3");
        var terms = shared ? MqttTerms.ofShared("$share/g/" + filter, durable) : MqttTerms.of(filter, durable);
        SimulatedClient device = subscribe(device("d"), filter, terms, 2);
        SimulatedClient jms = subscribeWithJms(filter, 0);
        publish(producer, "a", 10, new Draft().persistent(persistent));
        pass(1_000);

        assertThat(drain(device)).containsExactly(1L, 2L, 8L, 9L, 10L);
        assertThat(drain(jms)).hasSize(10);
        assertThat(broker.administer(admin -> admin.listings().subscriptions((topic, name) -> true, "", 9))
                        .items())
                .extracting("dropped")
                .containsExactlyInAnyOrder(5L, 0L);
        device.disconnect();
        assertThat(broker.administer(Administrator::figures).backlog().mqttDrop())
                .isEqualTo(filter);
        pass(1_000_000);
        assertThat(broker.administer(Administrator::figures).backlog().mqttDrop())
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"limit.messages,2", "limit.bytes,25KiB"})
    void aLimitOfTheTopicDropsInsteadOfRefusing(String limit, String value) {
        set(limit, value);
        subscribe("d", "a.#", 0).disconnect();
        publish(producer, "a.b", 8, new Draft().bodyBytes(10_000));
        pass(1_000);
        assertThat(drain(subscribe("d", "a.#", 0))).containsExactly(7L, 8L);
    }

    @ParameterizedTest
    @CsvSource({"10,false,false,false", "10,false,true,true", "10,true,false,true", "none,false,false,true"})
    void onlyTheBoundedBacklogOfAnAbsentDeviceIsNeverOverdue(
            String maxQueued, boolean shared, boolean connected, boolean isReported) {
        set("mqtt.maxQueued", maxQueued);
        var terms = shared ? MqttTerms.ofShared("$share/g/a", true) : MqttTerms.of("a", true);
        SimulatedClient device = subscribe(device("d"), "a", terms, 0);
        if (!connected) device.disconnect();
        publish(producer, "a", 2, new Draft());
        pass(10_000);

        var backlog = broker.administer(Administrator::figures).backlog();
        assertThat(backlog.oldestSeconds().value() > 0).isEqualTo(isReported);
        assertThat(backlog.unsettled()).isEqualTo(2);
    }

    @Test
    void withoutDroppingAFullSubscriptionRefusesSenders() {
        set("mqtt.maxQueued", "none");
        set("limit.messages", "2");
        subscribe("d", "a", 0).disconnect();
        publish(producer, "a", 2, new Draft());
        assertThat(tryPublish(producer, "a", new Draft())).isEqualTo(ErrorCode.LIMIT_REACHED);
        pass(5_000);
        assertThat(drain(subscribe("d", "a", 0))).containsExactly(1L, 2L);
    }

    @ParameterizedTest
    @CsvSource({"mqtt.maxQueued,2", "limit.messages,2", "limit.bytes,25KiB"})
    void aSeekWarnsOfWhatTheLimitDoes(String limit, String value) {
        set("retention.time", "1d");
        set(limit, value);
        publish(producer, "a", 4, new Draft().bodyBytes(10_000));
        subscribe("d", "a", 0).disconnect();
        var source = MessageSource.subscription("a", MqttTerms.name("a"));
        var request = new SeekRequest(source, new SeekRequest.Beginning(), false, false);

        var result = broker.administer(admin -> admin.seek(request));

        publish(producer, "a", 3, new Draft().bodyBytes(10_000));
        pass(2_000);
        assertThat(drain(subscribe("d", "a", 0))).containsExactly(1L, 2L, 3L, 4L, 6L, 7L);
        assertThat(result.warnings()).singleElement().asString().contains(limit, "keeps the replayed messages");
    }

    @Test
    void aLoweredLimitAppliesOnceTheDiskHasRoom() {
        subscribe("d", "a", 0).disconnect();
        publish(producer, "a", 5, new Draft());
        set("mqtt.maxQueued", "1");
        broker.fillTheLog(disk, Integer.MAX_VALUE);
        pass(2_000);
        disk.capacity(1L << 40);
        pass(5_000);
        assertThat(topic("a").droppedMessages()).isEqualTo(4);
    }

    @Test
    void manyAbsentDevicesAreTrimmedAndFreeTheirRows() {
        set("mqtt.maxQueued", "2");
        for (int i = 0; i < 120; i++) subscribe("d" + i, "a", 0).disconnect();
        publish(producer, "a", 1_100, new Draft());
        pass(10_000);
        assertThat(topic("a").droppedMessages()).isEqualTo(120 * 1_098);
        assertThat(topic("a").lane(4).logged().startOffset()).isGreaterThan(500);
    }

    @Test
    void expiredMessagesAreNotDelivered() {
        subscribe("d", "#", 0).disconnect();
        publish(device("p"), "a", 2, new Draft().expiresAfter(900_000));
        pass(1_000_000);
        assertThat(drain(subscribe("d", "#", 0))).isEmpty();
    }

    @Test
    void otherProtocolsCannotUseOrDeleteTheSubscription() {
        String filter = "é".repeat(512);
        subscribe("d", filter, 0).disconnect();
        SimulatedClient jms = broker.connect("d");
        String name = MqttTerms.name(filter);

        assertThat(name).isNotEqualTo(MqttTerms.name(filter.substring(1)));
        assertThat(broker.answer(then -> jms.unsubscribe(name, then)).text()).contains("reserved for MQTT");
        assertThat(broker.answer(then -> jms.subscribe(1, "b", name, SimulatedClient.DURABLE, "", 1, then))
                        .text())
                .contains("reserved for MQTT");
    }

    @Test
    void lostConnectionsCountNoAttemptAndKeepTheOrder() {
        subscribe("d", "a", 0).disconnect();
        publish(producer, "a", 3, new Draft());
        for (int i = 0; i < 12; i++) {
            SimulatedClient device = subscribe("d", "a", 2);
            assertThat(received(device)).containsExactly(1L, 2L);
            device.seen(1, 1);
            device.disconnect();
        }
    }
}
