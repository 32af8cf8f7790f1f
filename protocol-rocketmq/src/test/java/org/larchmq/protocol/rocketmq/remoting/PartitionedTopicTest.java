package org.larchmq.protocol.rocketmq.remoting;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.larchmq.broker.Placements;
import org.larchmq.broker.ShardedCluster;
import org.larchmq.protocol.connection.ProtocolPort;
import org.larchmq.protocol.rocketmq.RocketMqSettings;
import org.larchmq.protocol.rocketmq.grpc.GrpcProtocol;
import org.larchmq.protocol.rocketmq.grpc.RawGrpcClient;
import org.larchmq.routing.SlotTable;

/** Topics that are partitioned over two shards. RocketMQ's own clients run in .ci/soak.d/rocketmq-shards. */
@Timeout(120)
class PartitionedTopicTest {
    private static final List<String> SHARDS = List.of("main", "b");
    private static final int QUEUES = 8;
    private static ShardedCluster cluster;

    private final List<Socket> sockets = new ArrayList<>();

    @BeforeAll
    static void startCluster(@TempDir Path directory) {
        cluster = new ShardedCluster(
                directory,
                settings -> settings,
                () -> List.of(
                        new ProtocolPort(new RemotingProtocol(RocketMqSettings.DEFAULT), "remoting", 0, false),
                        new ProtocolPort(new GrpcProtocol(RocketMqSettings.DEFAULT), "grpc", 0, false)));
        new Placements(cluster.addShards("b")).set(">", SlotTable.By.KEY, "main", "b");
    }

    @AfterAll
    static void stopCluster() {
        cluster.close();
    }

    @AfterEach
    void closeSockets() throws IOException {
        for (Socket socket : sockets) socket.close();
    }

    private Socket connect(String shard, String protocol) throws IOException {
        Socket socket = new Socket("127.0.0.1", cluster.leader(shard).protocolPort(protocol));
        socket.setSoTimeout(40_000);
        sockets.add(socket);
        return socket;
    }

    private RawRemotingClient remoting(String shard, String topic) throws IOException {
        return new RawRemotingClient(connect(shard, "remoting"), topic);
    }

    private static Command send(RawRemotingClient client, int queue, String key, Map<String, String> more) {
        Map<String, String> properties = new HashMap<>(more);
        properties.put("UNIQ_KEY", key);
        Command response = client.call(
                RequestCode.SEND_MESSAGE,
                Map.of(
                        "queueId",
                        queue,
                        "producerGroup",
                        "shop",
                        "properties",
                        RemotingMessages.formatProperties(properties)),
                key.getBytes(StandardCharsets.UTF_8));
        assertThat(response.code()).isZero();
        return response;
    }

    private static List<Long> published(String topic) {
        return SHARDS.stream()
                .map(shard -> cluster.onShard(
                        shard,
                        own -> own.state().find(true, topic) == null
                                ? 0
                                : own.state()
                                        .nextQueueOffset(
                                                own.state().find(true, topic).id(), 4)))
                .toList();
    }

    @Test
    void lateGroupGetsEachMessageOnceDespiteResendsOnOtherQueues() throws IOException {
        for (int attempt = 0; attempt < QUEUES; attempt++) {
            RawRemotingClient producer = remoting("b", "resent");
            for (int i = 0; i < QUEUES; i++) send(producer, (i + attempt) % QUEUES, "m" + i, Map.of());
        }
        assertThat(published("resent")).doesNotContain(0L);
        assertThat(published("resent").stream().mapToLong(Long::longValue).sum())
                .isEqualTo(QUEUES);

        RawGrpcClient consumer = new RawGrpcClient(connect("main", "grpc"), "resent");
        assertThat(Stream.generate(() -> consumer.receive("").string(4)).limit(QUEUES))
                .containsExactlyInAnyOrder("m0", "m1", "m2", "m3", "m4", "m5", "m6", "m7");
    }

    @Test
    void delayedMessageIsRecalledThroughAnotherShard() throws IOException {
        RawRemotingClient producer = remoting("b", "recalled");
        RawRemotingClient other = remoting("main", "recalled");
        for (int queue = 0; queue < QUEUES; queue++) {
            String handle = send(producer, queue, "m" + queue, Map.of("TIMER_DELAY_SEC", "600"))
                    .fields()
                    .text("recallHandle");
            assertThat(other.call(RequestCode.RECALL_MESSAGE, Map.of("recallHandle", handle))
                            .code())
                    .isZero();
        }
        for (String shard : SHARDS)
            assertThat(cluster.<Integer>onShard(
                            shard, own -> own.state().schedule().size()))
                    .isZero();
    }

    @Test
    void halfMessageIsCommittedThroughAnotherShard() throws IOException {
        RawRemotingClient producer = remoting("b", "half");
        RawRemotingClient other = remoting("main", "half");
        for (int queue = 0; queue < QUEUES; queue++) {
            Command prepared = send(producer, queue, "m" + queue, Map.of("TRAN_MSG", "true", "PGROUP", "shop"));
            long offset = Long.parseUnsignedLong(prepared.fields().text("msgId").substring(16), 16);
            Map<String, Object> commit = Map.of(
                    "producerGroup",
                    "shop",
                    "commitLogOffset",
                    offset,
                    "tranStateTableOffset",
                    prepared.fields().text("queueOffset"),
                    "commitOrRollback",
                    8);
            assertThat(other.call(RequestCode.END_TRANSACTION, commit).code()).isZero();
        }
        assertThat(published("half").stream().mapToLong(Long::longValue).sum()).isEqualTo(QUEUES);
    }

    @ParameterizedTest
    @CsvSource({"main,b", "b,main"})
    void consumerFollowsItsTopicWithAChangedFilter(String from, String to) throws IOException {
        String topic = "from-" + from;
        new Placements(cluster).set(topic, SlotTable.By.NAME, from);
        RawRemotingClient client = remoting("b", topic).subscribe("old");
        client.tryPull(0);
        client.subscribe("new").tryPull(0);

        new Placements(cluster).set(topic, SlotTable.By.NAME, to);
        for (String tag : List.of("old", "new")) client.send(tag, Map.of("TAGS", tag));

        assertThat(client.pull(0).body()).isEqualTo("new");
    }
}
