package org.larchmq.broker.topology;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.session.ConsumerRequest;
import org.larchmq.broker.session.MqttTerms;
import org.larchmq.broker.shard.Draft;
import org.larchmq.broker.shard.MqttDevices;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;

class ArrangementLimitTest extends MqttDevices {
    private static final int LEVELS = 12;

    private int consumers;

    /** Has a wildcard for each bit of the number, and matches the topic {@code filter(0)}. */
    private static String filter(int arrangement) {
        StringBuilder filter = new StringBuilder("home");
        for (int level = 0; level < LEVELS; level++) filter.append((arrangement >> level & 1) == 0 ? ".a" : ".*");
        return filter.toString();
    }

    private String refusal(SimulatedClient client, String filter, boolean isShared) {
        var request = new ConsumerRequest(
                ++consumers,
                new ConsumerRequest.Source(DestinationKind.TOPIC, filter, "", true),
                isShared ? MqttTerms.ofShared("$share/g/" + filter, true) : MqttTerms.of(filter, true),
                ConsumerRequest.Handling.ACKNOWLEDGED,
                new ConsumerRequest.Credit(1, 1 << 20));
        return broker.answer(then -> client.session.consume(client.request(then), request))
                .text();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void oneClientLeavesRoomForOthers(boolean isShared) {
        settings = settings.with(settings.limits().withMaxWildcardArrangements(16));
        crash();
        SimulatedClient hub = device("hub");
        for (int i = 1; i <= 4; i++)
            assertThat(refusal(hub, filter(i), isShared)).isEmpty();

        assertThat(refusal(hub, filter(5), isShared)).contains("this client", "limits.maxWildcardArrangements");
        assertThat(refusal(device("other"), filter(5), isShared)).isEmpty();
        assertThat(refusal(hub, "my" + filter(5), isShared)).isEmpty();
    }

    @Test
    void oneUserWithManyClientsLeavesRoomForOthersAlsoAfterARestart() {
        settings = settings.with(settings.limits().withMaxWildcardArrangements(8));
        crash();
        for (int i = 1; i <= 4; i++) assertThat(refusalOf("pump", i)).isEmpty();
        assertThat(refusalOf("pump", 5)).contains("user 'pump'", "limits.maxWildcardArrangements");

        crash();
        for (int i = 6; i <= 7; i++) assertThat(refusalOf("pump", i)).isEmpty();
        assertThat(refusalOf("pump", 8)).contains("user 'pump'");
        assertThat(refusalOf("valve", 9)).isEmpty();
    }

    private String refusalOf(String user, int arrangement) {
        var client = new SimulatedClient(broker.shard, user, user + arrangement);
        client.session.client().protocol(MqttTerms.PROTOCOL);
        return refusal(client, filter(arrangement), false);
    }

    @Test
    void aClientsShareOutlastsARestartAndFollowsTheSetting() {
        settings = settings.with(settings.limits().withMaxWildcardArrangements(4));
        crash();
        assertThat(refusal(device("hub"), filter(1), false)).isEmpty();
        crash();
        assertThat(refusal(device("hub"), filter(2), false)).contains("this client");

        settings = settings.with(settings.limits().withMaxWildcardArrangements(8));
        crash();
        assertThat(refusal(device("hub"), filter(2), false)).isEmpty();
    }

    @Test
    void aMessageReachesHundredsOfArrangementsOrIsRefusedForItsSize() {
        segmentBytes = 1 << 20;
        crash();
        SimulatedClient hub = device("hub");
        for (int i = 1; i <= 300; i++)
            assertThat(refusal(hub, filter(i), false)).isEmpty();
        int tooLargeBytes = broker.shard.log().maxPayloadBytes() - 3_000;

        assertThat(tryPublish(producer, filter(0), new Draft().bodyBytes(tooLargeBytes)))
                .isEqualTo(ErrorCode.MESSAGE_TOO_LARGE);
        publish(producer, filter(0), 1, new Draft());

        assertThat(hub.deliveries).hasSize(300);
        crash();
        assertThat(drain(subscribe("hub", filter(300), 0))).hasSize(1);
    }
}
