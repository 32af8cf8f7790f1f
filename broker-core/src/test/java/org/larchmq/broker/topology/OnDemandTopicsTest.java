package org.larchmq.broker.topology;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.shard.Draft;
import org.larchmq.broker.shard.MqttDevices;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.DeduplicationId;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.MessageLayout;

class OnDemandTopicsTest extends MqttDevices {
    private static final long UNUSED_MILLIS = 900_000;

    @Test
    void onlyItsOwnSubscriptionsKeepATopicAndWildcardsKeepItsMessages() {
        subscribe("all", "#", 0).disconnect();
        subscribe("one", "subscribed", 0).disconnect();
        publish(device("p"), "reply.1", 1, new Draft());
        publish(producer, "jms", 1, new Draft());
        assertThat(broker.stop()).isTrue();
        start();
        publish(device("p"), "reply.2", 1, new Draft().persistent(false));
        pass(UNUSED_MILLIS);
        assertThat(broker.stop()).isTrue();
        start();

        assertThat(broker.shard.state().destinations())
                .extracting("name")
                .containsExactlyInAnyOrder("#", "subscribed", "jms");
        assertThat(subscribe("all", "#", 9).deliveries)
                .map(each -> each.trail().originName())
                .containsExactly("reply.1", "jms", "reply.2");
    }

    @Test
    void onlyATopicThatHoldsNothingIsDisposable() {
        subscribe("d", "subscribed", 0);
        publish(device("p"), "scheduled", 1, new Draft().dueAfter(60_000));
        broker.administer(admin -> admin.changes().set("topic://history", "retention.time", "1d"));
        publish(device("r"), "history", 1, new Draft());
        publish(device("q"), "empty", 1, new Draft());
        publish(producer, "jms", 1, new Draft());
        assertThat(List.of("subscribed", "scheduled", "history", "empty", "jms"))
                .filteredOn(name -> broker.shard
                        .administrator()
                        .listings()
                        .destination(true, name)
                        .disposable())
                .containsExactly("empty");
    }

    @Test
    void aRuleOverridesTheDefault() {
        set("deleteUnusedAfter", "none");
        publish(device("p"), "a", 1, new Draft());
        pass(UNUSED_MILLIS);
        assertThat(topic("a")).isNotNull();
    }

    @Test
    void anOpenHandleCreatesItsTopicAgain() {
        SimulatedClient device = device("p");
        int handle = device.handle(DestinationKind.TOPIC, "a");
        for (int i = 0; i < 2; i++) {
            pass(UNUSED_MILLIS);
            assertThat(topic("a")).isNull();
            assertThat(broker.receipt(then -> device.send(handle, encode(new Draft()), then)))
                    .isEqualTo(ErrorCode.OK);
        }
    }

    @Test
    void aDeadLetterReturnsToItsWildcardSubscriptionWithoutItsTopic() {
        set("redelivery.maxDeliveries", "1");
        SimulatedClient jms = subscribeWithJms("#", 9);
        publish(device("p"), "a", 1, new Draft());
        pass(UNUSED_MILLIS);
        fail(jms, 1);
        redrive();
        assertThat(drain(jms)).containsExactly(1L, 1L);
    }

    @Test
    void shortLivedTopicsNeverReachTheLimitAndSubscribedOnesLeaveRoomForOthers() {
        settings = settings.with(new BrokerSettings.Limits(1 << 20, 1 << 20, 100, 1 << 20, 20, 100, 1_000));
        crash();
        SimulatedClient all = subscribe("all", "#", 0);
        SimulatedClient device = device("p");
        for (int i = 0; i < 100; i++) publish(device, "reply." + i, 1, new Draft());
        assertThat(drain(all)).hasSize(100);

        for (int i = 0; i < 17; i++) subscribe("d" + i, "own." + i, 0);
        assertThat(broker.answer(then -> device.open(DestinationKind.TOPIC, "more", then))
                        .text())
                .contains("limits.maxDestinations");
        send(new Draft());
    }

    @Test
    void idsOutliveTheirTopicAndConcernNoOtherOne() {
        subscribe("all", "#", 0).disconnect();
        Draft once = new Draft().property(DeduplicationId.PROPERTY, "key");
        publish(device("p"), "a", 1, once);
        pass(UNUSED_MILLIS);
        crash();
        assertThat(topic("a")).isNull();
        publish(device("p"), "a", 1, once);
        publish(device("q"), "b", 1, once);
        assertThat(drain(subscribe("all", "#", 0))).containsExactly(1L, 3L);
    }

    @Test
    void qos2IsRefusedWithoutDeduplication() {
        set("deduplication.window", "0");
        SimulatedClient device = device("p");
        publish(device, "a", 1, new Draft());
        byte[] unique = encode(new Draft());
        unique[MessageLayout.headersAt(0)] |= (byte) MessageLayout.FOREIGN_ID_IS_UNIQUE;
        assertThat(broker.receipt(then -> device.send(topic("a").id(), unique, then)))
                .isEqualTo(ErrorCode.LIMIT_REACHED);
        assertThat(device.sendFailures).singleElement().asString().contains("QoS 2 needs at least 1000");
    }

    @ParameterizedTest
    @CsvSource({"a.#,a,1", "a.*,a.,1", "*.*,.,1", "a.*.b,a..b,1", ".#,.a,1", "*,.a,0", "a.*,a,0", "#,%RETRY%g,0"})
    void filtersMatchAsInMqtt(String filter, String topic, int deliveries) {
        SimulatedClient device = subscribe("d", filter, 0);
        publish(device("p"), topic, 1, new Draft());
        assertThat(drain(device)).hasSize(deliveries);
    }
}
