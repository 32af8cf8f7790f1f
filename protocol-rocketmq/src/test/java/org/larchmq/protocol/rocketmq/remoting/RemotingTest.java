package org.larchmq.protocol.rocketmq.remoting;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.github.luben.zstd.Zstd;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import net.jpountz.lz4.LZ4FrameOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.protocol.rocketmq.Mutations;
import org.larchmq.protocol.rocketmq.RocketBroker;
import org.larchmq.protocol.rocketmq.message.Json;

class RemotingTest extends RocketBroker {
    private RawRemotingClient client;

    @BeforeEach
    void connect() throws IOException {
        client = remoting().subscribe("*");
    }

    private void send(String... bodies) {
        for (String body : bodies) client.send(body, Map.of("TAGS", body));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void sendsThatAreReadAfterTheirSocketClosedAreStored(int framesBeforeClose) throws IOException {
        topic += framesBeforeClose;
        connect();
        ByteArrayOutputStream input = new ByteArrayOutputStream();
        for (String body : List.of("a", "b", "c")) {
            input.writeBytes(RawRemotingClient.frame(
                    false, RequestCode.SEND_MESSAGE, Map.of("topic", topic), body.getBytes(UTF_8)));
        }
        REMOTING_DISCONNECT.replay(broker, input.toByteArray(), framesBeforeClose);
        assertThat(Stream.of(0, 1, 2).map(offset -> client.pull(offset).body())).containsExactly("a", "b", "c");
    }

    @Test
    void repeatedPullReturnsTheSameMessagesInOrder() {
        send("a", "b", "c");
        long start = TopicConsumer.ORDERLY_OFFSETS;
        assertThat(Stream.of(0, 1, 1, 0, 1, 2)
                        .map(index -> client.pull(start + index).body()))
                .containsExactly("a", "b", "b", "a", "b", "c");
        client.commit(start + 2);
        assertThat(client.tryPull(start).code()).isEqualTo(ResponseCode.PULL_OFFSET_MOVED);
    }

    @Test
    void reconnectedConsumerResumesWithItsFilterBeforeItsHeartbeat() throws IOException {
        client.subscribe("a || b || d");
        send("a", "b", "c", "d");
        client.pull(0);
        var uncommitted = client.pull(1);
        client.commit(1);
        client.commit(99); // from another numbering
        client.socket.close();

        RawRemotingClient again = remoting();
        assertThat(again.call(RequestCode.GET_CONSUMER_LIST, Map.of()).code()).isNotZero();
        assertThat(List.of(again.pull(2).body(), again.pull(3).body())).containsExactlyInAnyOrder("b", "d");
        assertThat(again.sendBack(uncommitted)).isZero();
        assertThat(again.tryPull(4).code()).isEqualTo(ResponseCode.PULL_NOT_FOUND);
    }

    @Test
    void orderlyQueueMovesOnlyWhenItsConsumerHasCommittedOrLeft() throws IOException {
        long start = TopicConsumer.ORDERLY_OFFSETS;
        send("a");
        client.pull(start);
        send("b");
        RawRemotingClient other = remoting().subscribe("*");
        assertThat(other.tryPull(start).code()).isEqualTo(ResponseCode.PULL_NOT_FOUND);
        client.call(RequestCode.SEND_MESSAGE, Map.of("queueId", 1));
        assertThat(other.call(
                                RequestCode.PULL_MESSAGE,
                                Map.of(
                                        "queueId",
                                        1,
                                        "queueOffset",
                                        start,
                                        "maxMsgNums",
                                        1,
                                        "sysFlag",
                                        2,
                                        "suspendTimeoutMillis",
                                        SOON))
                        .code())
                .isZero();
        client.socket.close();
        assertThat(List.of(other.pull(start).body(), other.pull(start + 1).body()))
                .containsExactly("a", "b");
    }

    @Test
    void consumerStaysOrderlyIfItReconnectsBetweenItsLockAndItsFirstPull() throws IOException {
        client.call(RequestCode.SEND_MESSAGE, Map.of("queueId", 1));
        RawRemotingClient beforeHeartbeat = remoting();
        beforeHeartbeat.call(RequestCode.QUERY_CONSUMER_OFFSET, Map.of());
        assertThat(beforeHeartbeat.tryPull(0).code()).as("queue 0").isEqualTo(ResponseCode.PULL_NOT_FOUND);

        client.call(
                RequestCode.LOCK_QUEUES, Map.of(), Json.encode(Map.of("clientId", "raw", "consumerGroup", "group")));
        RawRemotingClient afterRebalance = remoting().subscribe("*");
        afterRebalance.call(RequestCode.GET_CONSUMER_LIST, Map.of());
        assertThat(afterRebalance
                        .call(RequestCode.QUERY_CONSUMER_OFFSET, Map.of())
                        .fields()
                        .number("offset", 0))
                .isEqualTo(TopicConsumer.ORDERLY_OFFSETS);
    }

    @Test
    void pullInFlightAtShutdownTakesNothing() {
        send("a");
        client.call(RequestCode.UNREGISTER_CLIENT, Map.of());
        assertThat(client.tryPull(0).code()).isEqualTo(ResponseCode.SUBSCRIPTION_NOT_EXIST);
    }

    @Test
    void groupRetriesSixteenTimesByDefault() throws IOException {
        send("a");
        for (int retries = 0; retries <= 16; retries++) {
            var received = client.pull(retries);
            assertThat(received.reconsumeTimes()).isEqualTo(retries);
            assertThat(client.sendBack(received)).isZero();
        }
        var deadLetters = new RawRemotingClient(connect("rocketmq"), "%DLQ%group").subscribe("a");
        assertThat(deadLetters.pull(0).properties()).containsEntry("RETRY_TOPIC", topic);
    }

    @Test
    void committedMessageCannotBeSentBack() {
        send("a");
        var received = client.pull(0);
        client.commit(1);
        assertThat(client.sendBack(received)).isNotZero();
    }

    @Test
    void compressedBodiesAreExpandedWithinTheLimit() throws IOException {
        ByteArrayOutputStream lz4 = new ByteArrayOutputStream();
        try (var out = new LZ4FrameOutputStream(lz4)) {
            out.write("lz4".getBytes(UTF_8));
        }
        client.call(RequestCode.SEND_MESSAGE, Map.of("sysFlag", 0x101), lz4.toByteArray());
        for (byte[] refused : List.of(Zstd.compress(new byte[5 << 20]), lz4.toByteArray()))
            assertThat(client.call(RequestCode.SEND_MESSAGE, Map.of("sysFlag", 0x201), refused)
                            .code())
                    .isEqualTo(ResponseCode.MESSAGE_ILLEGAL);
        client.call(RequestCode.SEND_MESSAGE, Map.of("sysFlag", 0x201), Zstd.compress("zstd".getBytes(UTF_8)));
        assertThat(List.of(client.pull(0).body(), client.pull(1).body())).containsExactly("lz4", "zstd");
    }

    @Test
    void oversizedFrameEndsOnlyItsConnection() throws IOException {
        RawRemotingClient other = remoting();
        assertThat(other.exchange(ByteBuffer.allocate(8)
                                .putInt(60 << 20)
                                .putInt(2)
                                .array())
                        .code())
                .isEqualTo(ResponseCode.MESSAGE_ILLEGAL);
        assertThat(other.socket.getInputStream().read()).isNegative();
        send("still connected");
    }

    @Test
    @Timeout(1800) // for the seeds of the soak; each read has a timeout of its own
    void damagedHeartbeatsAreAnsweredAndKeepTheConnection() {
        Mutations.forEach(
                client.heartbeat("a || b"),
                200,
                damaged -> assertThat(client.call(RequestCode.HEARTBEAT, Map.of(), damaged)
                                .opaque())
                        .isOne());
    }
}
