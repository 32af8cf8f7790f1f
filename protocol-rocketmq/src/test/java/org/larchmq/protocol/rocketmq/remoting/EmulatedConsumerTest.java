package org.larchmq.protocol.rocketmq.remoting;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.broker.ShardedCluster;
import org.larchmq.broker.journal.FeatureLevel;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.broker.shard.FeatureLevels;
import org.larchmq.protocol.connection.ProtocolPort;
import org.larchmq.protocol.rocketmq.RocketMqSettings;
import org.larchmq.protocol.rocketmq.message.Json;

/** Consumers without positions. Each test starts at feature level 2. */
@Timeout(120)
class EmulatedConsumerTest {
    private static final int SOON = 20_000;
    private static final long ORDERLY_OFFSETS = 1L << 40;
    private static ShardedCluster cluster;

    private final List<Socket> sockets = new ArrayList<>();
    private String topic;
    private RawRemotingClient client;

    @BeforeAll
    static void startCluster(@TempDir Path directory) {
        cluster = new ShardedCluster(
                        directory,
                        settings -> settings.with(DestinationSettings.REDELIVERY_DELAYS, "0"),
                        () -> List.of(
                                new ProtocolPort(new RemotingProtocol(RocketMqSettings.DEFAULT), "remoting", 0, false)))
                .addShards();
    }

    @AfterAll
    static void stopCluster() {
        cluster.close();
    }

    @BeforeEach
    void subscribe(TestInfo test) throws IOException {
        FeatureLevels.set(cluster, FeatureLevel.V2);
        topic = test.getTestMethod().orElseThrow().getName();
        client = remoting().subscribe("*");
    }

    @AfterEach
    void closeSockets() throws IOException {
        for (Socket socket : sockets) socket.close();
    }

    private Socket connect() throws IOException {
        Socket socket = new Socket("127.0.0.1", cluster.leader("main").protocolPort("remoting"));
        socket.setSoTimeout(2 * SOON);
        socket.setTcpNoDelay(true);
        sockets.add(socket);
        return socket;
    }

    private RawRemotingClient remoting() throws IOException {
        return new RawRemotingClient(connect(), topic);
    }

    private void send(String... bodies) {
        for (String body : bodies) client.send(body, Map.of("TAGS", body));
    }

    @Test
    void repeatedPullReturnsTheSameMessagesInOrder() {
        send("a", "b", "c");
        long start = ORDERLY_OFFSETS;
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
    void groupReturnsToTheFilterOfTheConsumerThatRemains() throws IOException {
        client.subscribe("a");
        remoting().subscribe("b").call(RequestCode.UNREGISTER_CLIENT, Map.of());
        send("b", "a");

        assertThat(client.pull(0).body()).isEqualTo("a");
    }

    @Test
    void orderlyQueueMovesOnlyWhenItsConsumerHasCommittedOrLeft() throws IOException {
        long start = ORDERLY_OFFSETS;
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
                .isEqualTo(ORDERLY_OFFSETS);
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
        var deadLetters = new RawRemotingClient(connect(), "%DLQ%group").subscribe("a");
        assertThat(deadLetters.pull(0).properties()).containsEntry("RETRY_TOPIC", topic);
    }

    @Test
    void messageSentBackOnAnotherConnectionSurvivesItsCommit() throws IOException {
        send("a");
        assertThat(remoting().sendBack(client.pull(0))).isZero();
        client.commit(1);
        var retry = client.pull(1);
        assertThat(retry.body()).isEqualTo("a");
        assertThat(retry.reconsumeTimes()).isEqualTo(1);
    }

    @Test
    void exhaustedCopyIsRefusedUnlessItsConnectionHoldsTheMessage() throws IOException {
        var consumer = Map.of("consumerGroup", "exhausted");
        client.subscribe(Map.of("groupName", "exhausted"), Map.of());
        client.send("a", Map.of("UNIQ_KEY", "A1"));
        ShardedCluster.await("the delivery", () -> client.tryPull(0, consumer).code() == ResponseCode.SUCCESS);
        String properties = RemotingMessages.formatProperties(Map.of("RETRY_TOPIC", topic, "UNIQ_KEY", "A1"));
        var copy = Map.ofEntries(
                Map.entry("topic", "%RETRY%exhausted"),
                Map.entry("producerGroup", "CLIENT_INNER_PRODUCER"),
                Map.entry("reconsumeTimes", 2),
                Map.entry("maxReconsumeTimes", 1),
                Map.entry("properties", properties));

        assertThat(remoting().call(RequestCode.SEND_MESSAGE, copy).code()).isEqualTo(ResponseCode.SYSTEM_ERROR);
        assertThat(client.call(RequestCode.SEND_MESSAGE, copy).code()).isZero();
        var deadLetters = new RawRemotingClient(connect(), "%DLQ%exhausted").subscribe("*");
        assertThat(deadLetters.pull(0).properties()).containsEntry("UNIQ_KEY", "A1");
    }

    @Test
    void exhaustedCopyFailsItsOwnDeliveryAmongThoseWithTheSameKey() throws IOException {
        var consumer = Map.of("consumerGroup", "relay");
        client.subscribe(Map.of("groupName", "relay"), Map.of());
        client.send("succeeds", Map.of("UNIQ_KEY", "A1"));
        client.send("fails", Map.of("UNIQ_KEY", "A1"));
        var properties = new HashMap<String, String>();
        for (long offset : new long[] {0, 1}) {
            ShardedCluster.await("the delivery", () -> {
                Command response = client.tryPull(offset, consumer);
                if (response.code() != ResponseCode.SUCCESS) return false;
                properties.putAll(RawRemotingClient.firstMessage(response).properties());
                return true;
            });
        }
        properties.put("RETRY_TOPIC", topic);
        var withoutToken = new HashMap<>(properties);
        withoutToken.remove("__LARCH_TOKEN");

        assertThat(giveUp("relay", withoutToken)).isNotZero();
        assertThat(giveUp("relay", properties)).isZero();

        var deadLetters = new RawRemotingClient(connect(), "%DLQ%relay").subscribe("*");
        assertThat(deadLetters.pull(0).body()).isEqualTo("fails");
    }

    private int giveUp(String group, Map<String, String> properties) {
        var copy = Map.ofEntries(
                Map.entry("topic", "%RETRY%" + group),
                Map.entry("producerGroup", "CLIENT_INNER_PRODUCER"),
                Map.entry("reconsumeTimes", 2),
                Map.entry("maxReconsumeTimes", 1),
                Map.entry("properties", RemotingMessages.formatProperties(properties)));
        return client.call(RequestCode.SEND_MESSAGE, copy).code();
    }

    @Test
    void committedMessageCannotBeSentBack() {
        send("a");
        var received = client.pull(0);
        client.commit(1);
        assertThat(client.sendBack(received)).isNotZero();
    }

    @Test
    void reconnectedCppBroadcasterCreatesNoGroup() throws IOException {
        Command response = remoting().tryPull(0, Map.of("consumerGroup", "cpp", "sysFlag", 4, "subVersion", 7));
        assertThat(response.code()).isEqualTo(ResponseCode.SUBSCRIPTION_NOT_EXIST);
    }

    @Test
    @Tag("slow")
    void upgradeHandsAnOrderlyQueueOverAfterItsDeliveriesAreCommitted() throws IOException {
        RawRemotingClient broadcasting = remoting().subscribe(Map.of("messageModel", 0), Map.of());
        send("a", "b", "c");
        client.pull(ORDERLY_OFFSETS);
        client.pull(ORDERLY_OFFSETS + 1);
        client.commit(ORDERLY_OFFSETS + 1);

        FeatureLevels.set(cluster, FeatureLevel.V3);
        ShardedCluster.await(
                "the handover's lock",
                () -> cluster.onShard(
                        "main",
                        shard -> !shard.state()
                                .settings()
                                .access()
                                .under("lock/")
                                .isEmpty()));
        RawRemotingClient next = remoting().named("next").subscribe("*");
        assertThat(next.lock()).isFalse();
        client.commit(ORDERLY_OFFSETS + 2);
        next.awaitMembers("raw", "next");

        assertThat(client.tryPull(ORDERLY_OFFSETS + 2).code()).isEqualTo(ResponseCode.PULL_OFFSET_MOVED);
        assertThat(next.lock()).isTrue();
        assertThat(next.pull(next.committed()).body()).isEqualTo("c");
        assertThat(broadcasting.pull(0).body()).isEqualTo("a");
        next.unlock();
    }

    /** Returns a member of a group that reads the queue and the topic of the test's name. It pulls from the queue. */
    private RawRemotingClient mixedMember() throws IOException {
        client.socket.close();
        FeatureLevels.set(cluster, FeatureLevel.V3);
        remoting().named("other").subscribe("*");
        var subscriptions = List.of(Map.of("topic", topic), Map.of("topic", "%QUEUE%" + topic));
        var member = new RawRemotingClient(connect(), "%QUEUE%" + topic).named("mixed");
        member.subscribe(Map.of("subscriptionDataSet", subscriptions), Map.of()).awaitMembers("mixed", "other");
        for (String body : List.of("a", "b")) member.send(body, Map.of());
        return member;
    }

    @Test
    void memberWithAShareOfTheQueuesGetsAllMessagesOfAQueueTopicInOrder() throws IOException {
        RawRemotingClient member = mixedMember();
        assertThat(Stream.of(0, 1).map(i -> member.pull(5, ORDERLY_OFFSETS + i).body()))
                .containsExactly("a", "b");
    }

    @Test
    @Tag("soak")
    void deliveriesReturnFromAQueueThatTheClientHasGivenUp() throws IOException {
        RawRemotingClient member = mixedMember();
        member.pull(0, ORDERLY_OFFSETS);
        assertThat(Stream.of(0, 1).map(i -> member.pull(5, ORDERLY_OFFSETS + i).body()))
                .containsExactly("a", "b");
    }

    @Test
    void anExclusiveQueueServesOneClientUntilItLeaves() throws IOException {
        client.socket.close();
        FeatureLevels.set(cluster, FeatureLevel.V3);
        ShardedCluster.get(cluster.onShard(
                "main",
                shard -> shard.administrator().changes().set("queue://" + topic, "consumers.exclusive", "true")));
        var first = new RawRemotingClient(connect(), "%QUEUE%" + topic)
                .named("first")
                .subscribe("*");
        first.send("a", Map.of());
        long offset = first.committed();
        assertThat(first.pull(offset).body()).isEqualTo("a");
        var second = new RawRemotingClient(connect(), "%QUEUE%" + topic)
                .named("second")
                .subscribe("*");
        second.send("b", Map.of());

        assertThat(second.tryPull(second.committed()).code()).isEqualTo(ResponseCode.PULL_NOT_FOUND);
        first.socket.close();
        assertThat(second.pull(second.committed()).body()).isEqualTo("a");
    }

    @Test
    void broadcastingNeedsNoRetention() throws IOException {
        FeatureLevels.set(cluster, FeatureLevel.V3);
        ShardedCluster.get(cluster.onShard(
                "main", shard -> shard.administrator().changes().set("topic://" + topic, "retention.time", "none")));
        RawRemotingClient broadcasting = remoting().subscribe(Map.of("messageModel", 0), Map.of());
        send("a");
        assertThat(broadcasting.pull(0).offset()).as("never a position").isEqualTo(ORDERLY_OFFSETS);
    }
}
