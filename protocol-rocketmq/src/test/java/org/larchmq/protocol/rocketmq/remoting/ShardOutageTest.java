package org.larchmq.protocol.rocketmq.remoting;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.broker.Placements;
import org.larchmq.broker.ShardedCluster;
import org.larchmq.protocol.connection.ProtocolPort;
import org.larchmq.protocol.rocketmq.RocketMqSettings;
import org.larchmq.routing.SlotTable;

@Timeout(120)
@Tag("slow")
class ShardOutageTest {
    @Test
    void sendsToAnUnavailableShardDoNotBlockOtherTopics(@TempDir Path directory) throws IOException {
        try (var cluster = new ShardedCluster(
                directory,
                settings -> settings,
                () -> List.of(
                        new ProtocolPort(new RemotingProtocol(RocketMqSettings.DEFAULT), "remoting", 0, false)))) {
            new Placements(cluster.addShards("b")).set("down", SlotTable.By.NAME, "b");
            cluster.stop("b");
            try (Socket socket = new Socket("127.0.0.1", cluster.leader("main").protocolPort("remoting"))) {
                socket.setSoTimeout(60_000);
                ByteBuf sends = Unpooled.buffer();
                for (int i = 0; i < 100; i++)
                    Command.encode(
                            sends, true, RequestCode.SEND_MESSAGE, i, Command.ONE_WAY, "", Map.of("topic", "down"), 0);
                socket.getOutputStream().write(ByteBufUtil.getBytes(sends));

                RawRemotingClient client = new RawRemotingClient(socket, "up").subscribe("*");
                client.send("a", Map.of());
                assertThat(client.pull(0).body()).isEqualTo("a");
            }
        }
    }
}
