package org.larchmq.protocol.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.larchmq.broker.ShardedCluster.await;
import static org.larchmq.protocol.mqtt.MqttTestClient.v311;
import static org.larchmq.protocol.mqtt.MqttTestClient.v5;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.larchmq.protocol.mqtt.MqttTestPacket.Type;
import org.larchmq.protocol.mqtt.packet.Packet;
import org.larchmq.protocol.mqtt.session.SessionPolicy;

class SessionPolicyTest extends MqttFixture {
    @Test
    void theExpiryAlsoAppliesToSessionsThatWereAbandonedBeforeItWasSet() {
        restartWith(SessionPolicy.DEFAULT);
        MqttTestClient abandoned = connect(v311(name).persistent());
        abandoned.subscribe(name, 1);
        abandoned.disconnect();
        connect(v5(name + "-own").with(MqttTestProperty.SESSION_EXPIRY.of(3600)))
                .disconnect();

        restartWith(new SessionPolicy(10, 1, false, false));
        MqttTestClient present = connect(v5(name + "-present").persistent());
        assertThat(present.connAck().properties()).contains(MqttTestProperty.SESSION_EXPIRY.of(1));
        await("the session has expired", () -> sessions().size() == 2);
        assertThat(sessions()).map(MqttOperations.SessionInfo::clientId).doesNotContain(name);
        assertThat(subscriptions()).isZero();
    }

    @Test
    void aRestartKeepsTheDeadlineUnlessTheSettingIsRemoved() {
        restartWith(new SessionPolicy(10, 3600, false, false));
        connect(v311(name).persistent()).disconnect();
        await("the client has left", () -> sessions().get(0).expiresAtMillis() > 0);
        long deadline = sessions().get(0).expiresAtMillis();
        restart();
        assertThat(sessions().get(0).expiresAtMillis()).isEqualTo(deadline);
        restartWith(SessionPolicy.DEFAULT);
        assertThat(sessions().get(0).expiresAtMillis()).isZero();
    }

    @Test
    void onePacketMayHaveAllFiltersOfASession() {
        restartWith(new SessionPolicy(1100, Packet.NEVER, false, false));
        MqttTestClient hub = connect(v5(name));
        hub.expectSuccess(
                Type.SUBACK,
                hub.writeSubscribe(
                        IntStream.range(0, 1100).mapToObj(i -> name + "/" + i).toList(), 1));
        assertThat(sessions().get(0).filters()).hasSize(1100);
        assertThatThrownBy(() -> hub.subscribe(name, 1)).hasMessageContaining("mqtt.maxFilters");
    }

    private static void restartWith(SessionPolicy policy) {
        broker.restartWith(MqttSettings.DEFAULT.withPolicy(policy));
    }
}
