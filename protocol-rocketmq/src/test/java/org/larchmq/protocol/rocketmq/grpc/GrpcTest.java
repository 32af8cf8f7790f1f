package org.larchmq.protocol.rocketmq.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.larchmq.protocol.rocketmq.grpc.RawGrpcClient.framed;
import static org.larchmq.protocol.rocketmq.grpc.RawGrpcClient.resource;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.session.ScheduleRequest.MessageId;
import org.larchmq.protocol.rocketmq.Mutations;
import org.larchmq.protocol.rocketmq.RocketBroker;
import org.larchmq.protocol.rocketmq.client.Publisher;
import org.larchmq.protocol.rocketmq.message.ProtoMessage;
import org.larchmq.protocol.rocketmq.message.ProtoWriter;

class GrpcTest extends RocketBroker {
    private RawGrpcClient client;

    @BeforeEach
    void connect() throws IOException {
        client = grpc();
    }

    private void send(String body) {
        client.send(body, Map.of(), new ProtoWriter());
    }

    private static ProtoWriter acknowledgement(ProtoMessage message) {
        return new ProtoWriter()
                .message(3, new ProtoWriter().string(2, message.message(3).string(GrpcMessages.RECEIPT_HANDLE)));
    }

    @Test
    void cancelledPollTakesNoMessage() {
        client.start("ReceiveMessage", framed(client.receiveRequest("")));
        client.cancel();
        send("a");
        assertThat(client.receive("").message(3).number(GrpcMessages.DELIVERY_ATTEMPT))
                .isOne();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void callThatIsReadAfterItsSocketClosedIsCancelled(int slicesBeforeClose) throws IOException {
        ByteArrayOutputStream input = new ByteArrayOutputStream();
        Socket recording = new Socket() {
            @Override
            public OutputStream getOutputStream() {
                return input;
            }
        };
        topic += slicesBeforeClose;
        connect();
        RawGrpcClient leaving = new RawGrpcClient(recording, topic);
        for (int i = 0; i < 4; i++) {
            ProtoWriter padded = leaving.receiveRequest("").string(15, "x".repeat(10_000));
            leaving.start("ReceiveMessage", framed(padded));
        }
        GRPC_DISCONNECT.replay(broker, input.toByteArray(), slicesBeforeClose);
        send("a");
        assertThat(client.receive("").message(3).number(GrpcMessages.DELIVERY_ATTEMPT))
                .isOne();
    }

    @Test
    void repeatedAttemptGetsTheLostMessageAgain() {
        send("a");
        ProtoMessage lost = client.receive("attempt");
        ProtoMessage repeated = client.receive("attempt");
        assertThat(repeated.string(4)).isEqualTo("a");
        assertThat(client.status("AckMessage", acknowledgement(lost))).isEqualTo(40_013);
        assertThat(client.status("AckMessage", acknowledgement(repeated))).isEqualTo(20_000);
    }

    @Test
    void handleOfAnEarlierSessionSettlesNothing() {
        send("a");
        ProtoMessage earlier = client.receive("");
        assertThat(client.status("NotifyClientTermination", new ProtoWriter())).isEqualTo(20_000);
        assertThat(client.receive("").string(4)).isEqualTo("a");
        assertThat(client.status("AckMessage", acknowledgement(earlier))).isEqualTo(40_013);
    }

    @Test
    void batchWithAnInvalidMessageStoresNothing() {
        ProtoWriter batch = new ProtoWriter()
                .message(1, client.message("valid", Map.of(), new ProtoWriter()))
                .message(1, client.message("invalid", Map.of("TAGS", "reserved"), new ProtoWriter()));
        assertThat(client.status("SendMessage", batch)).isEqualTo(40_000);
        send("next");
        assertThat(client.receive("").string(4)).isEqualTo("next");
    }

    @Test
    void commitAfterARollbackFails() {
        ProtoWriter half = new ProtoWriter()
                .message(1, client.message("a", Map.of(), new ProtoWriter().number(6, GrpcMessages.TRANSACTION)));
        String id = client.call("SendMessage", framed(half)).get(0).message(2).string(3);
        Function<Integer, Long> end = resolution -> client.status(
                "EndTransaction",
                new ProtoWriter().message(1, resource(topic)).string(3, id).number(4, resolution));
        assertThat(Stream.of(2, 2, 1).map(end)).containsExactly(20_000L, 20_000L, 40_008L);
    }

    @Test
    void oversizedAndUnsupportedCallsFailAlone() {
        assertThat(client.status("SendMessage", new byte[] {0, -1, -1, -1, -1})).isEqualTo(41_301);
        assertThat(client.status("SendMessage", new byte[] {1, 0, 0, 0, 0})).isEqualTo(50_500);
        assertThat(client.status("PullMessage", new ProtoWriter())).isEqualTo(50_500);
        send("still connected");
    }

    @Test
    @Timeout(1800) // for the seeds of the soak; each read has a timeout of its own
    void damagedRequestsNeverCauseAnInternalError() {
        ProtoWriter system = new ProtoWriter()
                .string(1, "tag")
                .string(2, "a key")
                .string(3, "id")
                .number(5, 1)
                .number(6, 4)
                .millis(7, 1L << 40)
                .millis(11, 1L << 41)
                .string(17, "group")
                .millis(19, 1000)
                .number(22, 3);
        ProtoWriter subscription = new ProtoWriter()
                .message(1, resource("g"))
                .message(
                        2,
                        new ProtoWriter()
                                .message(1, resource("t"))
                                .message(2, new ProtoWriter().number(1, 2).string(2, "a > 3 OR b CONTAINS 'c'")));
        Map<String, ProtoWriter> requests = Map.of(
                "SendMessage",
                        new ProtoWriter()
                                .message(
                                        1,
                                        client.message("body", Map.of("a", "b"), system)
                                                .message(1, resource("t"))),
                "Telemetry", new ProtoWriter().message(2, new ProtoWriter().message(6, subscription)),
                "EndTransaction",
                        new ProtoWriter()
                                .message(1, resource("t"))
                                .string(3, "ID:1-1")
                                .number(4, 1),
                "RecallMessage", new ProtoWriter().string(2, Publisher.recallHandle("t", new MessageId(1, 1), "key")),
                "ChangeInvisibleDuration", new ProtoWriter().string(3, "1-1").millis(4, 1500));
        requests.forEach((method, request) -> Mutations.forEach(
                framed(request),
                200,
                damaged -> assertThat(client.call(method, damaged))
                        .noneMatch(response -> response.message(1).number(1) == 50_001)));
        send("still connected");
    }
}
