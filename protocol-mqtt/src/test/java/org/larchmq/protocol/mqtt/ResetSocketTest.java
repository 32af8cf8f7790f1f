package org.larchmq.protocol.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.larchmq.broker.ShardedCluster.await;
import static org.larchmq.protocol.mqtt.MqttTestClient.v311;
import static org.larchmq.protocol.mqtt.MqttTestClient.v5;

import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.protocol.connection.ClientProtocol;
import org.larchmq.protocol.connection.EdgeConnection;
import org.larchmq.protocol.mqtt.MqttTestPacket.Type;

class ResetSocketTest {
    private final CompletableFuture<EdgeConnection> firstConnection = new CompletableFuture<>();

    @Test
    void packetsThatHaveArrivedAreHandledAfterAWriteHasFailed(@TempDir Path directory) throws IOException {
        var burst = new MqttTestBytes();
        for (int id = 1; id <= 50; id++)
            burst.raw(new MqttTestBytes().text("a").u16(id).u8('x').packet(0x32));
        burst.raw(new MqttTestBytes().packet(Type.DISCONNECT.firstByte()));
        try (var broker = new MqttTestBroker(MqttTestBroker.settings(directory), MqttSettings.DEFAULT, this::observed);
                var socket = new Socket(InetAddress.getLoopbackAddress(), broker.port())) {
            var sender = new MqttTestClient(socket);
            sender.login(v311("sender").will(MqttFixture.message("a", "will", 1)));
            socket.setSoLinger(true, 0);
            try (var receiver = MqttTestClient.connect(broker.port(), v5("receiver"))) {
                receiver.subscribe("a", 1);
                EdgeConnection connection = firstConnection.join();
                // on the broker's loop, so that it writes before it has read the burst
                connection.execute(() -> {
                    sender.writeRaw(burst.bytes());
                    sender.close();
                    connection
                            .channel()
                            .writeAndFlush(
                                    Unpooled.wrappedBuffer(new MqttTestBytes().packet(Type.PINGRESP.firstByte())));
                });
                for (int i = 0; i < 50; i++) assertThat(receiver.take().text()).isEqualTo("x");
                await(
                        "the session has ended",
                        () -> broker.operations()
                                .sessions("sender", "", 1)
                                .join()
                                .isEmpty());
                assertThat(broker.operations().figures().join().publishedWills())
                        .isZero();
            }
        }
    }

    private ClientProtocol observed(ClientProtocol protocol) {
        return (ClientProtocol) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ClientProtocol.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("connect")) firstConnection.complete((EdgeConnection) arguments[0]);
                    return method.invoke(protocol, arguments);
                });
    }
}
