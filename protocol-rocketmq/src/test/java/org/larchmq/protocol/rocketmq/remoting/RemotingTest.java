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
import org.larchmq.message.ErrorCode;
import org.larchmq.protocol.rocketmq.Mutations;
import org.larchmq.protocol.rocketmq.RocketBroker;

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
    void refusedSendsAreCounted() {
        long tooLarge = refusals(ErrorCode.MESSAGE_TOO_LARGE);
        long invalid = refusals(ErrorCode.INVALID_DESTINATION);
        client.call(RequestCode.SEND_MESSAGE, Map.of("sysFlag", 0x201), Zstd.compress(new byte[5 << 20]));
        client.call(RequestCode.SEND_MESSAGE, Map.of("topic", "not a name"), new byte[1]);
        assertThat(refusals(ErrorCode.MESSAGE_TOO_LARGE)).isEqualTo(tooLarge + 1);
        assertThat(refusals(ErrorCode.INVALID_DESTINATION)).isEqualTo(invalid + 1);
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
