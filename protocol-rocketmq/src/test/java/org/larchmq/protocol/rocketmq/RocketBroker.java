package org.larchmq.protocol.rocketmq;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.JMSContext;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.broker.Broker;
import org.larchmq.broker.EarlyDisconnect;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.jms.LarchConnectionFactory;
import org.larchmq.message.ErrorCode;
import org.larchmq.protocol.amqp.AmqpProtocol;
import org.larchmq.protocol.connection.ProtocolPort;
import org.larchmq.protocol.rocketmq.grpc.GrpcProtocol;
import org.larchmq.protocol.rocketmq.grpc.RawGrpcClient;
import org.larchmq.protocol.rocketmq.remoting.RawRemotingClient;
import org.larchmq.protocol.rocketmq.remoting.RemotingProtocol;

/** A broker with all protocols for each class, and a topic for each test. RocketMQ's own clients run in .ci/checks.d/rocketmq. */
@Timeout(120)
public abstract class RocketBroker {
    protected static final int SOON = 20_000;
    protected static final EarlyDisconnect GRPC_DISCONNECT =
            new EarlyDisconnect(new GrpcProtocol(RocketMqSettings.DEFAULT));
    protected static final EarlyDisconnect REMOTING_DISCONNECT =
            new EarlyDisconnect(new RemotingProtocol(RocketMqSettings.DEFAULT));
    protected static Broker broker;

    private final ArrayDeque<AutoCloseable> opened = new ArrayDeque<>();
    protected String topic;

    @BeforeAll
    static void startBroker(@TempDir Path directory) throws Exception {
        BrokerSettings settings = BrokerSettings.defaults(directory)
                .with(BrokerSettings.Network.DEFAULT.withPort(0))
                .with(DestinationSettings.REDELIVERY_DELAYS, "0")
                .with(DestinationSettings.ROCKETMQ_POP_GROUPS, "popping, other");
        List<ProtocolPort> ports = Stream.of(
                        new AmqpProtocol(),
                        new GrpcProtocol(RocketMqSettings.DEFAULT),
                        new RemotingProtocol(RocketMqSettings.DEFAULT))
                .map(protocol -> new ProtocolPort(protocol, protocol.name(), 0, false))
                .collect(Collectors.toCollection(ArrayList::new));
        ports.addAll(List.of(GRPC_DISCONNECT.port(), REMOTING_DISCONNECT.port()));
        broker = Broker.start(settings, Optional.empty(), ports, port -> {});
    }

    @AfterAll
    static void stopBroker() {
        broker.close();
    }

    @BeforeEach
    void chooseTopic(TestInfo test) {
        topic = test.getTestMethod().orElseThrow().getName();
    }

    @AfterEach
    void closeClients() throws Exception {
        while (!opened.isEmpty()) opened.pop().close();
        assertThat(broker.failure()).isNotDone();
    }

    protected <T extends AutoCloseable> T closeLater(T resource) {
        opened.push(resource);
        return resource;
    }

    protected Socket connect(String protocol) throws IOException {
        Socket socket = closeLater(new Socket("127.0.0.1", broker.protocolPort(protocol)));
        socket.setSoTimeout(2 * SOON);
        socket.setTcpNoDelay(true);
        return socket;
    }

    protected RawRemotingClient remoting() throws IOException {
        return new RawRemotingClient(connect("rocketmq"), topic);
    }

    protected RawGrpcClient grpc() throws IOException {
        return new RawGrpcClient(connect("rocketmq-grpc"), topic);
    }

    protected static long refusals(ErrorCode reason) {
        return broker.inspection().vitals().refusals().getOrDefault(reason, 0L);
    }

    protected JMSContext jms() {
        return closeLater(new LarchConnectionFactory("tcp://127.0.0.1:" + broker.port()).createContext());
    }
}
