package org.larchmq.protocol.amqp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.Socket;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.broker.Broker;
import org.larchmq.broker.settings.BrokerSettings;

@Timeout(60)
class ConnectionLimitTest {
    @Test
    void clientAboveTheLimitIsToldWhy(@TempDir Path directory) throws Exception {
        var network = new BrokerSettings.Network("127.0.0.1", 0, 1, 1, 10_000, 30_000, 1 << 20, 0);
        try (Broker broker = Broker.start(
                        AmqpBroker.settings(directory).with(network), Optional.empty(), AmqpBroker.PORTS, port -> {});
                RawClient admitted = new RawClient(broker.protocolPort("amqp.port")).open()) {
            var factory = new JmsConnectionFactory("amqp://127.0.0.1:" + broker.protocolPort("amqp.port"));
            for (int attempt = 0; attempt < 20; attempt++) { // more than are kept at once
                try (jakarta.jms.Connection refused = factory.createConnection()) {
                    assertThatThrownBy(refused::start)
                            .hasMessageContainingAll(
                                    "LIMIT_REACHED", "network.maxConnections", "resource-limit-exceeded");
                }
            }
            admitted.send(RawClient.sender(0, "orders"));
            assertThat(admitted.expect(Attach.class).hasTarget()).isTrue();
        }
    }

    /** Qpid JMS authenticates at once, but sends open only when the connection is first used. */
    @Test
    @Tag("slow")
    void authenticatedConnectionOutlivesTheHandshakeTimeout(@TempDir Path directory) throws Exception {
        var network = new BrokerSettings.Network("127.0.0.1", 0, 1, 10, 4_000, 30_000, 1 << 20, 0);
        try (Broker broker = Broker.start(
                        AmqpBroker.settings(directory).with(network), Optional.empty(), AmqpBroker.PORTS, port -> {});
                var unused = new JmsConnectionFactory("amqp://127.0.0.1:" + broker.protocolPort("amqp.port"))
                        .createConnection();
                var silent = new Socket("127.0.0.1", broker.protocolPort("amqp.port"))) {
            silent.setSoTimeout(30_000);
            assertThat(silent.getInputStream().read())
                    .as("the later connection has timed out")
                    .isEqualTo(-1);
            assertThat(unused.createSession().createTemporaryQueue().getQueueName())
                    .isNotEmpty();
        }
    }
}
