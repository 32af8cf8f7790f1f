package org.larchmq.protocol.rocketmq.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.Broker;
import org.larchmq.broker.Placements;
import org.larchmq.broker.ShardedCluster;
import org.larchmq.broker.access.Access;
import org.larchmq.broker.access.AccessKey;
import org.larchmq.broker.access.AccessRules;
import org.larchmq.broker.access.Audit;
import org.larchmq.broker.access.Grant;
import org.larchmq.broker.access.Role;
import org.larchmq.broker.access.UserLimit;
import org.larchmq.broker.administration.Administrator;
import org.larchmq.broker.session.Views;
import org.larchmq.broker.settings.Authenticator;
import org.larchmq.protocol.connection.ProtocolPort;
import org.larchmq.protocol.rocketmq.RocketMqSettings;
import org.larchmq.protocol.rocketmq.message.ProtoMessage;
import org.larchmq.protocol.rocketmq.message.ProtoWriter;
import org.larchmq.routing.SlotTable;

/** Receipt handles on other connections than the one that has received the message. */
@Timeout(120)
@Tag("slow")
class ReceiptHandlesTest {
    private static final long OK = 20_000, STALE = 40_013, HOUR = 3_600_000;
    private static final Map<String, AccessKey> KEYS =
            Map.of("alice", AccessKey.generate(), "limited", AccessKey.generate());

    private static ShardedCluster cluster;
    private final List<Socket> sockets = new ArrayList<>();
    private final String topic = UUID.randomUUID().toString();

    private record Users(AccessRules rules) implements Access, Authenticator {
        @Override
        public Audit audit() {
            return event -> {};
        }

        @Override
        public Access access() {
            return this;
        }

        @Override
        public CompletableFuture<Void> change(UnaryOperator<AccessRules> change) {
            return CompletableFuture.failedFuture(new IllegalStateException("the rules are fixed"));
        }

        @Override
        public CompletableFuture<Boolean> authenticate(String user, String password) {
            return CompletableFuture.completedFuture(user.isEmpty());
        }
    }

    @BeforeAll
    static void startCluster(@TempDir Path directory) {
        AccessRules rules = AccessRules.FRESH
                .grant(Role.EVERYBODY, Grant.of("all", "#"))
                .withUser("alice", user -> user.withAccessKeys(List.of(KEYS.get("alice"))))
                .withUser("limited", user -> user.withAccessKeys(List.of(KEYS.get("limited"))))
                .withUser("limited", user -> user.withLimits(Map.of(UserLimit.CONNECTIONS, 1L)));
        cluster = new ShardedCluster(
                        directory,
                        settings -> settings.with(new Users(rules)),
                        () -> List.of(new ProtocolPort(new GrpcProtocol(RocketMqSettings.DEFAULT), "grpc", 0, false)))
                .withLongLeases()
                .addShards("b");
    }

    @AfterAll
    static void stopCluster() {
        cluster.close();
    }

    @AfterEach
    void closeSockets() throws IOException {
        for (Socket socket : sockets) socket.close();
    }

    private RawGrpcClient connect(Broker broker) throws IOException {
        Socket socket = new Socket("127.0.0.1", broker.protocolPort("grpc"));
        socket.setSoTimeout(90_000);
        socket.setTcpNoDelay(true);
        sockets.add(socket);
        return new RawGrpcClient(socket, topic);
    }

    private RawGrpcClient connect(String shard) throws IOException {
        return connect(cluster.leader(shard));
    }

    /** Signs as the Go SDK does. */
    private RawGrpcClient connect(String shard, String user) throws Exception {
        AccessKey key = KEYS.get(user);
        Mac mac = Mac.getInstance("HmacSHA1");
        mac.init(new SecretKeySpec(key.secret().getBytes(UTF_8), "HmacSHA1"));
        String date = "20260101T000000Z";
        String signature = HexFormat.of().formatHex(mac.doFinal(date.getBytes(UTF_8)));
        return connect(shard)
                .with("x-mq-date-time", date)
                .with(
                        "authorization",
                        "MQv2-HMAC-SHA1 Credential=" + key.id() + "//Rocketmq, SignedHeaders=x-mq-date-time, Signature="
                                + signature);
    }

    /** In one message group, a message is delivered only after the one before it is acknowledged. */
    private static RawGrpcClient sendInOrder(RawGrpcClient client, String... bodies) {
        for (String body : bodies) client.send(body, Map.of(), new ProtoWriter().string(17, "group"));
        return client;
    }

    private static String describe(ProtoMessage message) {
        return message.string(4) + message.message(3).number(GrpcMessages.DELIVERY_ATTEMPT);
    }

    private static <T> T administer(String shard, Function<Administrator, CompletableFuture<T>> request) {
        return ShardedCluster.get(
                cluster.leader(shard).inspection().administrator().orElseThrow().submit(request));
    }

    /** Finds the session of the client whose version is the topic's name. */
    private Optional<Long> sessionId(String shard) {
        return administer(shard, admin -> admin.listings().connections("", "", 100)).items().stream()
                .filter(each -> each.version().contains(topic))
                .map(Views.ConnectionView::id)
                .findFirst();
    }

    private boolean hasSession(String shard) {
        return sessionId(shard).isPresent();
    }

    @ParameterizedTest
    @ValueSource(strings = {"main", "b"})
    void closingADetachedSessionOnAnyOfItsShardsReturnsItsMessages(String shard) throws IOException {
        RawGrpcClient receiver = sendInOrder(connect("b").with("x-mq-client-version", topic), "a");
        ProtoMessage held = receiver.receive(HOUR);
        receiver.disconnect();
        long id = sessionId(shard).orElseThrow();
        administer(shard, admin -> admin.changes().close(id, "closed by an operator"));
        RawGrpcClient other = connect("b");
        assertThat(other.receive(HOUR).string(4)).isEqualTo("a");
        ShardedCluster.await("the session has ended", () -> !hasSession("b"));
        assertThat(other.acknowledge(held)).isEqualTo(STALE);
    }

    @ParameterizedTest
    @CsvSource({"main,main", "main,b", "b,main", "b,b"})
    void handleWorksOnAnyConnectionOfItsUserOnly(String receiving, String settling) throws Exception {
        RawGrpcClient receiver = sendInOrder(connect(receiving, "alice"), "a", "b");
        RawGrpcClient other = connect(settling, "alice");
        ProtoMessage first = receiver.receive(HOUR);
        assertThat(connect(settling).acknowledge(first)).isEqualTo(STALE);
        assertThat(other.changeInvisibleDuration(first, 0)).isEqualTo(OK);
        ProtoMessage again = receiver.receive(HOUR);
        assertThat(describe(again)).isEqualTo("a2");
        assertThat(Stream.of(first, again, again).map(other::acknowledge)).containsExactly(STALE, OK, OK);
        assertThat(describe(receiver.receive(HOUR))).isEqualTo("b1");
    }

    @ParameterizedTest
    @CsvSource({"main,main,true", "main,b,false", "b,main,true", "b,b,false"})
    void sessionOutlivesItsConnectionUntilItHoldsNothing(String receiving, String settling, boolean isPush)
            throws IOException {
        RawGrpcClient receiver = sendInOrder(connect(receiving).with("x-mq-client-version", topic), "a", "b");
        ProtoMessage held = isPush ? receiver.receive("") : receiver.receive(HOUR);
        receiver.disconnect();
        assertThat(hasSession(receiving)).isTrue();
        RawGrpcClient other = connect(settling);
        assertThat(other.acknowledge(held)).isEqualTo(OK);
        assertThat(describe(other.receive(HOUR))).isEqualTo("b1");
        ShardedCluster.await("the session has ended", () -> !hasSession(receiving) && !hasSession("main"));
    }

    @Test
    void deliveryHasThePositionOfItsSend() throws IOException {
        new Placements(cluster).set(topic, SlotTable.By.KEY, "main", "b");
        RawGrpcClient client = connect("b");
        Map<String, Long> sent = new HashMap<>();
        for (int i = 0; i < 24; i++) {
            ProtoWriter message = client.message("m" + i, Map.of(), new ProtoWriter().string(17, "group" + i));
            byte[] request = RawGrpcClient.framed(new ProtoWriter().message(1, message));
            sent.put(
                    "m" + i,
                    client.call("SendMessage", request).get(0).message(2).number(4));
        }
        Set<List<Long>> positions = new HashSet<>();
        for (int i = 0; i < sent.size(); i++) {
            ProtoMessage message = client.receive("");
            long offset = message.message(3).number(GrpcMessages.QUEUE_OFFSET);
            assertThat(sent).containsEntry(message.string(4), offset);
            positions.add(List.of(message.message(3).number(GrpcMessages.QUEUE_ID), offset));
        }
        assertThat(positions).hasSize(sent.size());
    }

    @Test
    void messageOfAClosedSimpleConsumerReturnsAfterItsInvisibleDuration() throws IOException {
        RawGrpcClient receiver = sendInOrder(connect("b").with("x-mq-client-version", topic), "a");
        ProtoMessage held = receiver.receive(HOUR);
        assertThat(receiver.status("NotifyClientTermination", new ProtoWriter()))
                .isEqualTo(OK);
        receiver.disconnect();
        RawGrpcClient other = connect("main");
        assertThat(other.changeInvisibleDuration(held, 20)).isEqualTo(OK);
        assertThat(describe(other.receive(HOUR))).isEqualTo("a2");
        ShardedCluster.await("the session has ended", () -> !hasSession("b"));
    }

    @Test
    void detachedSessionYieldsToItsUsersNextConnection() throws Exception {
        RawGrpcClient first = sendInOrder(connect("main", "limited"), "a");
        first.receive(HOUR);
        first.disconnect();
        assertThat(connect("main", "limited").receive(HOUR).string(4)).isEqualTo("a");
    }

    @Test
    @Tag("soak")
    void vanishedPushConsumerLosesItsMessages() throws IOException {
        RawGrpcClient receiver = sendInOrder(connect("b"), "a");
        receiver.receive("");
        receiver.disconnect();
        RawGrpcClient other = connect("main");
        byte[] longPoll = RawGrpcClient.framed(other.receiveRequest("").millis(7, 60_000));
        assertThat(describe(other.call("ReceiveMessage", longPoll).get(1).message(2)))
                .isEqualTo("a2");
    }

    @Test
    void handleWorksThroughFollowersUntilTheLeaderChanges() throws IOException {
        Broker leader = cluster.addShard("c", 3).leader("c");
        List<Broker> followers =
                cluster.brokers("c").stream().filter(each -> each != leader).toList();
        RawGrpcClient receiver = sendInOrder(connect(followers.get(0)), "a", "b");
        assertThat(connect(followers.get(1)).acknowledge(receiver.receive(HOUR)))
                .isEqualTo(OK);
        ProtoMessage held = receiver.receive(HOUR);
        receiver.disconnect();
        cluster.stopLeader("c");
        RawGrpcClient later = connect("c");
        assertThat(later.receive(HOUR).string(4)).isEqualTo("b");
        assertThat(later.acknowledge(held)).isEqualTo(STALE);
    }
}
