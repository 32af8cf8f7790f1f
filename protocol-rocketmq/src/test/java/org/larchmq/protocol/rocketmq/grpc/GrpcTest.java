package org.larchmq.protocol.rocketmq.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.larchmq.protocol.rocketmq.grpc.RawGrpcClient.framed;
import static org.larchmq.protocol.rocketmq.grpc.RawGrpcClient.resource;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.session.ScheduleRequest.MessageId;
import org.larchmq.message.ErrorCode;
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

    @Test
    void refusedSendsAreCounted() {
        long tooLarge = refusals(ErrorCode.MESSAGE_TOO_LARGE);
        long malformed = refusals(ErrorCode.PROTOCOL);
        client.status("SendMessage", new byte[] {0, -1, -1, -1, -1});
        client.status("SendMessage", new ProtoWriter());
        assertThat(refusals(ErrorCode.MESSAGE_TOO_LARGE)).isEqualTo(tooLarge + 1);
        assertThat(refusals(ErrorCode.PROTOCOL)).isEqualTo(malformed + 1);
    }

    @Test
    void changedFilterOnAQueueKeepsMessagesInvisible() throws IOException {
        topic = "%QUEUE%" + topic;
        connect();
        for (String tag : List.of("A", "B")) client.send(tag, Map.of(), new ProtoWriter().string(1, tag));
        ProtoMessage held = client.receive(600_000);

        ProtoWriter filtered = client.receiveRequest("").message(3, new ProtoWriter().string(2, "B"));
        assertThat(client.call("ReceiveMessage", framed(filtered))
                        .get(1)
                        .message(2)
                        .string(4))
                .isEqualTo("B");

        assertThat(client.acknowledge(held)).isEqualTo(20_000);
        send("next");
        assertThat(client.receive("").string(4)).isEqualTo("next");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void groupReturnsToTheFilterOfTheConsumerThatRemains(boolean isPush) throws IOException {
        topic += isPush;
        connect();
        client.sendTagged("A");
        ProtoMessage held = client.receiveTagged("A", isPush);
        RawGrpcClient other = grpc();
        other.reportSubscriptions("B");
        client.sendTagged("A", "B");
        assertThat(client.receiveTagged("A", isPush).string(4)).isEqualTo("B");

        other.terminate();
        client.sendTagged("B", "A");

        assertThat(client.receiveTagged("A", isPush).string(4)).isEqualTo("A");
        assertThat(client.acknowledge(held)).isEqualTo(20_000);
    }

    @Test
    void consumerThatUnsubscribesTakesItsFilterAlong() throws IOException {
        client.reportSubscriptions("A");
        RawGrpcClient other = grpc();
        other.reportSubscriptions("B");
        other.reportSubscriptions();
        other.sendTagged("B", "A");

        assertThat(client.receiveTagged("A", false).string(4)).isEqualTo("A");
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
        assertThat(client.acknowledge(lost)).isEqualTo(40_013);
        assertThat(client.acknowledge(repeated)).isEqualTo(20_000);
    }

    @Test
    void handleOfAnEarlierSessionSettlesNothing() {
        send("a");
        ProtoMessage earlier = client.receive("");
        assertThat(client.status("NotifyClientTermination", new ProtoWriter())).isEqualTo(20_000);
        assertThat(client.receive("").string(4)).isEqualTo("a");
        assertThat(client.acknowledge(earlier)).isEqualTo(40_013);
    }

    @Test
    void responseToAReceiveEndsWithItsDeliveryTime() {
        send("a");
        List<ProtoMessage> stream = client.call("ReceiveMessage", framed(client.receiveRequest("")));
        assertThat(stream).hasSize(3);
        assertThat(stream.get(2).millis(3))
                .isGreaterThanOrEqualTo(stream.get(1).message(2).message(3).millis(9));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void bodyLabelledGzipMayBeGzipOrZlib(boolean isZlib) throws IOException {
        topic += isZlib;
        connect();
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (OutputStream out = isZlib ? new DeflaterOutputStream(compressed) : new GZIPOutputStream(compressed)) {
            out.write("plain".getBytes(UTF_8));
        }
        ProtoWriter message = client.message("", Map.of(), new ProtoWriter().number(5, 2))
                .bytes(4, ByteBuffer.wrap(compressed.toByteArray()));
        assertThat(client.status("SendMessage", new ProtoWriter().message(1, message)))
                .isEqualTo(20_000);
        assertThat(client.receive("").string(4)).isEqualTo("plain");
    }

    @ParameterizedTest
    @CsvSource({
        "Java 5.0.3, , 30000000u, 20000, 20000",
        "Go, , 8000m, 3000, 6500",
        "C++, , 1M, 3000, 58500",
        "Rust, 40000, 40S, 3000, 39000",
        "Python, 5000, 8S, 3000, 5000",
        "without a deadline, 5000, '', 3000, 5000"
    })
    void pollLastsAsLongAsTheClientWaits(String sdk, Long stated, String deadline, long requestTimeout, long expected) {
        ProtoWriter request = stated == null ? new ProtoWriter() : new ProtoWriter().millis(7, stated);
        assertThat(ConsumerCalls.pollingMillis(
                        new ProtoMessage(request.toBuffer()), GrpcCall.parseTimeout(deadline), requestTimeout))
                .as(sdk)
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"PYTHON, 20000", "RUST, 20000", "GO, 40013"})
    void staleHandleIsRefusedUnlessThatStallsAPushConsumer(String language, long forPush) throws IOException {
        topic += language;
        connect();
        client.with("x-mq-language", language);
        send("a");
        ProtoMessage pushed = client.receive("");
        assertThat(client.changeInvisibleDuration(pushed, 0)).isEqualTo(20_000);
        ProtoMessage expired = client.receive(1);
        client.receive("");
        assertThat(client.acknowledge(pushed)).isEqualTo(forPush);
        assertThat(client.changeInvisibleDuration(pushed, 0)).isEqualTo(forPush);
        assertThat(client.acknowledge(expired)).isEqualTo(40_013);
    }

    @ParameterizedTest
    @CsvSource({"PYTHON, true", "JAVA, false"})
    void onlyPythonIsToldOfPriorityMessages(String language, boolean isTold) {
        ProtoMessage route = client.with("x-mq-language", language)
                .call("QueryRoute", framed(new ProtoWriter().message(1, resource(topic))))
                .get(0);
        assertThat(route.message(2).repeated(5).contains(ByteBuffer.wrap(new byte[] {6})))
                .isEqualTo(isTold);
    }

    @Test
    void consumerIsToldRocketMqsRetryPolicy() {
        ProtoWriter settings = new ProtoWriter().message(6, new ProtoWriter().message(1, resource("grpc")));
        ProtoMessage answer = client.call("Telemetry", framed(new ProtoWriter().message(2, settings)))
                .get(0);
        ProtoMessage policy = answer.message(2).message(3);
        assertThat(policy.number(1)).isEqualTo(17);
        assertThat(policy.message(3).repeated(1))
                .map(delay -> new ProtoMessage(delay).number(1))
                .startsWith(1L, 5L, 10L, 30L, 60L);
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
    @Tag("soak") // waits for transactional.checkAfter
    void checkBackGoesToTheConnectionWithTheTelemetryStream() throws IOException {
        ProtoWriter half = new ProtoWriter()
                .message(1, client.message("a", Map.of(), new ProtoWriter().number(6, GrpcMessages.TRANSACTION)));
        RawGrpcClient telemetry = grpc();
        ProtoWriter settings = new ProtoWriter().message(5, new ProtoWriter().message(1, resource(topic)));
        telemetry.start("Telemetry", framed(new ProtoWriter().message(2, settings)), false);
        telemetry.read(false);
        String id = client.call("SendMessage", framed(half)).get(0).message(2).string(3);
        assertThat(telemetry.read(false).get(0).message(5).string(2)).isEqualTo(id);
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
    @Tag("slow")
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
