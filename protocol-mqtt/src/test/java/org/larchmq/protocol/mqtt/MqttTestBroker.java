package org.larchmq.protocol.mqtt;

import static org.larchmq.broker.ShardedCluster.await;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.larchmq.broker.Broker;
import org.larchmq.broker.administration.Administrator;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.protocol.connection.ClientProtocol;
import org.larchmq.protocol.connection.ProtocolPort;
import org.larchmq.protocol.mqtt.session.Services;
import org.larchmq.protocol.mqtt.session.Session;

/** An in-process broker with an MQTT port. */
public final class MqttTestBroker implements AutoCloseable {
    private final BrokerSettings settings;
    private MqttSettings mqtt;
    private final UnaryOperator<ClientProtocol> decorator;
    private MqttProtocol protocol;
    private Broker broker;

    public MqttTestBroker(Path directory) {
        this(settings(directory), MqttSettings.DEFAULT);
    }

    public MqttTestBroker(BrokerSettings settings, MqttSettings mqtt) {
        this(settings, mqtt, UnaryOperator.identity());
    }

    MqttTestBroker(BrokerSettings settings, MqttSettings mqtt, UnaryOperator<ClientProtocol> decorator) {
        this.decorator = decorator;
        this.settings = settings;
        this.mqtt = mqtt;
        start();
    }

    public static BrokerSettings settings(Path directory) {
        return BrokerSettings.defaults(directory).with(BrokerSettings.Network.DEFAULT.withPort(0));
    }

    private void start() {
        protocol = new MqttProtocol(mqtt);
        try {
            broker = Broker.start(
                    settings,
                    Optional.empty(),
                    List.of(new ProtocolPort(decorator.apply(protocol), "mqtt.port", 0, false)),
                    port -> {});
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    /** The ports change. */
    public void restart() {
        close();
        start();
    }

    void restartWith(MqttSettings changed) {
        mqtt = changed;
        restart();
    }

    public int port() {
        return broker.protocolPort("mqtt.port");
    }

    public Broker broker() {
        return broker;
    }

    public Administrator administrator() {
        return broker.inspection().administrator().orElseThrow();
    }

    long logPosition() {
        var leadership = services().leadership();
        return CompletableFuture.supplyAsync(leadership.door()::position, leadership::execute)
                .join();
    }

    Services services() {
        return protocol.service().services();
    }

    /** Changes a session and its record on the broker's loop. */
    void changeSession(String clientId, Consumer<Session> change) {
        CompletableFuture.runAsync(
                        () -> {
                            Session session = protocol.service()
                                    .sessions()
                                    .slots()
                                    .get(clientId)
                                    .session();
                            change.accept(session);
                            session.save();
                        },
                        services().leadership()::execute)
                .join();
    }

    public MqttOperations operations() {
        await("MQTT is served", () -> protocol.operations().isPresent());
        return protocol.operations().orElseThrow();
    }

    @Override
    public void close() {
        broker.close();
    }
}
