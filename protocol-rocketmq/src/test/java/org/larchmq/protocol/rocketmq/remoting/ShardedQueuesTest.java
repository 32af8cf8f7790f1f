package org.larchmq.protocol.rocketmq.remoting;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.Placements;
import org.larchmq.broker.ShardedCluster;
import org.larchmq.protocol.connection.ProtocolPort;
import org.larchmq.protocol.rocketmq.RocketMqSettings;
import org.larchmq.routing.SlotTable;

/** A remoting client of main, whose topics of eight queues are on shard b or move there. */
@Timeout(120)
@Tag("slow")
class ShardedQueuesTest {
    private static ShardedCluster cluster;
    private static Placements placements;

    private Socket socket;

    @BeforeAll
    static void start(@TempDir Path directory) {
        cluster = new ShardedCluster(
                directory,
                settings -> settings,
                () -> List.of(new ProtocolPort(new RemotingProtocol(RocketMqSettings.DEFAULT), "remoting", 0, false)));
        placements = new Placements(cluster.addShards("b"));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @AfterEach
    void disconnect() throws IOException {
        socket.close();
    }

    private RawRemotingClient connect(String topic) throws IOException {
        socket = new Socket("127.0.0.1", cluster.leader("main").protocolPort("remoting"));
        socket.setSoTimeout(60_000);
        return new RawRemotingClient(socket, topic);
    }

    /** Sends to write queue 3, and returns QUEUE:OFFSET. */
    private static String send(RawRemotingClient client, String body) {
        Command result = client.call(RequestCode.SEND_MESSAGE, Map.of("queueId", 3), body.getBytes(UTF_8));
        assertThat(result.code()).isZero();
        return result.fields().number("queueId", -1) + ":" + result.fields().number("queueOffset", -1);
    }

    @Test
    void batchesAboveAProxyFrameAndItsWindowArriveWhole() throws IOException {
        placements.set("large", SlotTable.By.NAME, "b");
        RawRemotingClient client = connect("large").subscribe("*");
        String large = "0123456".repeat((4 << 20) / 7);
        send(client, "x".repeat(100_000));
        assertThat(send(client, large)).isEqualTo("3:1");
        Command both = client.tryPull(0, Map.of("queueId", 3, "maxMsgNums", 2));
        assertThat(both.code()).isZero();
        assertThat(client.pull(3, 1).body().equals(large)).isTrue();
    }

    @Test
    void oneWayCommitsDefineTheirGroupAndKeepTheirOrder() throws IOException {
        placements.set("commits", SlotTable.By.NAME, "b");
        RawRemotingClient client = connect("commits");
        ByteBuf commits = Unpooled.buffer();
        for (int offset = 1; offset <= 5; offset++) {
            send(client, "m");
            var fields = Map.of("topic", "commits", "consumerGroup", "group", "queueId", 3, "commitOffset", offset);
            Command.encode(commits, true, RequestCode.UPDATE_CONSUMER_OFFSET, offset, Command.ONE_WAY, "", fields, 0);
        }
        socket.getOutputStream().write(ByteBufUtil.getBytes(commits));
        ShardedCluster.await(
                "the last commit counts",
                () -> client.offset(RequestCode.QUERY_CONSUMER_OFFSET, Map.of("queueId", 3)) == 5);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void broadcastingConsumerStartsAddedQueuesAtTheirBeginningOnlyIfItResumes(boolean resumes) throws IOException {
        RawRemotingClient client = connect("broadcast" + resumes);
        send(client, "old");
        placements.set("broadcast" + resumes, SlotTable.By.NAME, "b");
        assertThat(send(client, "missed")).isEqualTo("11:0");
        client.subscribe(Map.of("messageModel", 0), Map.of());
        for (int id = resumes ? 8 : 0; id < 16; id++) client.offset(RequestCode.GET_MAX_OFFSET, Map.of("queueId", id));

        long next = client.tryPull(1, Map.of("queueId", 11)).fields().number("nextBeginOffset", -1);
        send(client, "new");

        assertThat(client.pull(11, next).body()).isEqualTo(resumes ? "missed" : "new");
    }

    @Test
    void queuesOfAPrunedPartitionStayEmpty() throws IOException {
        RawRemotingClient client = connect("pruned").subscribe("*");
        assertThat(client.tryPull(0).code()).isEqualTo(ResponseCode.PULL_NOT_FOUND);
        placements.set("pruned", SlotTable.By.NAME, "b");
        placements.run(admin -> admin.prune("pruned", false));
        assertThat(send(client, "new")).isEqualTo("11:0");
        assertThat(client.tryPull(7).code()).isEqualTo(ResponseCode.PULL_NOT_FOUND);
        client.commit(7);
        var failure = Map.of(
                "group",
                "group",
                "originTopic",
                "pruned",
                "offset",
                client.pull(11, 0).token());
        assertThat(client.call(RequestCode.CONSUMER_SEND_MESSAGE_BACK, failure).code())
                .isZero();
        assertThat(client.offset(RequestCode.QUERY_CONSUMER_OFFSET, Map.of("queueId", 11)))
                .isOne();
    }

    @Test
    void unavailableShardAffectsOnlyItsOwnQueuesAndTopics() throws IOException {
        RawRemotingClient client = connect("moved");
        assertThat(send(client, "old")).isEqualTo("3:0");
        placements.set("moved", SlotTable.By.NAME, "b");
        assertThat(send(client, "new")).isEqualTo("11:0");
        assertThat(client.subscribe("*").pull(11, 0).body()).isEqualTo("new");
        client.write(
                RequestCode.PULL_MESSAGE,
                Map.of("queueId", 11, "queueOffset", 1, "maxMsgNums", 1, "sysFlag", 2, "suspendTimeoutMillis", 30_000));
        assertThat(client.offset(RequestCode.GET_MAX_OFFSET, Map.of("queueId", 11)))
                .isOne();

        cluster.stop("b");
        try {
            assertThat(client.exchange(new byte[0]).code()).isNotIn(ResponseCode.SUCCESS, ResponseCode.PULL_NOT_FOUND);
            assertThat(client.call(RequestCode.GET_MAX_OFFSET, Map.of("queueId", 11))
                            .code())
                    .isNotZero();
            socket.close();
            client = connect("moved").subscribe("*");
            ByteBuf sends = Unpooled.buffer();
            for (int i = 0; i < 100; i++)
                Command.encode(
                        sends, true, RequestCode.SEND_MESSAGE, i, Command.ONE_WAY, "", Map.of("topic", "moved"), 0);
            socket.getOutputStream().write(ByteBufUtil.getBytes(sends));
            assertThat(send(new RawRemotingClient(socket, "up"), "other")).isEqualTo("3:0");
            assertThat(client.offset(RequestCode.GET_MAX_OFFSET, Map.of("queueId", 3)))
                    .isOne();
            assertThat(client.pull(3, 0).body()).isEqualTo("old");
        } finally {
            cluster.restart("b");
        }
        assertThat(client.pull(11, 0).body()).isEqualTo("new");
    }
}
