package org.larchmq.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.larchmq.broker.settings.BrokerSettings.Network;

/** The URI of an embedded broker leads to the address that the broker listens on. */
@Timeout(60)
class UriTest {
    @Test
    @EnabledOnOs(OS.LINUX) // other systems have only one loopback address
    void theUriNamesTheHostOfTheSettings() throws Exception {
        Network usual = Network.DEFAULT;
        Network other = new Network(
                "127.0.0.2",
                0,
                usual.ioThreads(),
                usual.maxConnections(),
                usual.handshakeTimeoutMillis(),
                usual.heartbeatMillis(),
                usual.sendWindowBytes(),
                usual.compression(),
                usual.tuning());
        try (EmbeddedLarchMQ broker = EmbeddedLarchMQ.builder()
                .settings(settings -> settings.with(other))
                .start()) {
            assertThat(broker.uri()).isEqualTo("tcp://127.0.0.2:" + broker.port());
            broker.connectionFactory().createConnection().close();
        }
    }
}
