package org.larchmq.protocol.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.JMSContext;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.broker.Broker;
import org.larchmq.broker.EarlyDisconnect;
import org.larchmq.broker.administration.Administrator;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.jms.LarchConnectionFactory;
import org.larchmq.message.DeliveryProperties;
import org.larchmq.protocol.connection.ProtocolPort;

/** A broker with an AMQP port for each class, and a destination name for each test. */
@Timeout(120)
abstract class AmqpBroker {
    static final long SOON = 20_000;
    static final int MAX_MESSAGE_BYTES = 8 << 20;
    static final List<ProtocolPort> PORTS = List.of(new ProtocolPort(new AmqpProtocol(), "amqp.port", 0, false));

    static final EarlyDisconnect DISCONNECT = new EarlyDisconnect(new AmqpProtocol());

    private static final AtomicInteger NAMES = new AtomicInteger();
    static Broker broker;

    private final ArrayDeque<AutoCloseable> opened = new ArrayDeque<>();
    String name;

    static BrokerSettings settings(Path directory) {
        return BrokerSettings.defaults(directory)
                .with(BrokerSettings.Network.DEFAULT.withPort(0))
                .with(new BrokerSettings.Limits(MAX_MESSAGE_BYTES, 64 << 20, 1000, 16 << 20, 10_000, 1000, 100_000))
                .with(DestinationSettings.MAX_DELIVERIES, "3")
                .with(DestinationSettings.REDELIVERY_DELAYS, "0");
    }

    @BeforeAll
    static void startBroker(@TempDir Path directory) throws Exception {
        broker = Broker.start(
                settings(directory), Optional.empty(), List.of(PORTS.get(0), DISCONNECT.port()), port -> {});
    }

    @AfterAll
    static void stopBroker() {
        broker.close();
    }

    @BeforeEach
    void chooseName(TestInfo test) {
        name = test.getTestMethod().orElseThrow().getName() + NAMES.incrementAndGet();
    }

    @AfterEach
    void closeClients() throws Exception {
        while (!opened.isEmpty()) opened.pop().close();
        assertThat(broker.failure()).isNotDone();
    }

    static Administrator administrator() {
        return broker.inspection().administrator().orElseThrow();
    }

    static int port() {
        return broker.protocolPort("amqp.port");
    }

    <T extends AutoCloseable> T closeLater(T resource) {
        opened.push(resource);
        return resource;
    }

    JMSContext larch(String options) {
        return closeLater(new LarchConnectionFactory("tcp://127.0.0.1:" + broker.port() + options).createContext());
    }

    JMSContext qpid(String options, int mode) {
        return closeLater(new JmsConnectionFactory("amqp://127.0.0.1:" + port() + options).createContext(mode));
    }

    JMSContext qpid() {
        return qpid("", JMSContext.AUTO_ACKNOWLEDGE);
    }

    /** Receives the dead letter of this test's queue. */
    jakarta.jms.Message deadLetter(JMSContext context) {
        return context.createConsumer(
                        context.createQueue("DLQ"), DeliveryProperties.ORIGIN + " = 'queue://" + name + "'")
                .receive(SOON);
    }

    static byte[] randomBytes(int size) {
        byte[] bytes = new byte[size];
        new Random(size).nextBytes(bytes);
        return bytes;
    }
}
