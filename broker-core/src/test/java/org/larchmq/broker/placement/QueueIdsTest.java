package org.larchmq.broker.placement;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.ObjIntConsumer;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.journal.FeatureLevel;
import org.larchmq.broker.journal.TopologyEntry;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.BrokerSession;
import org.larchmq.broker.session.ConsumerRequest;
import org.larchmq.broker.session.PositionAnswer;
import org.larchmq.broker.session.PositionRequest;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.settings.DestinationRules;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.broker.shard.Draft;
import org.larchmq.broker.shard.Reply;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.broker.sharding.ClusterMetadata;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.routing.SlotTable.By;

/** The ids of a topic's two RocketMQ queues, on simulated shards. */
class QueueIdsTest {
    private static final String TOPIC = "orders", GROUP = "billing@orders";

    private SimulatedShards shards = new SimulatedShards(
            1, SimulatedBroker.SETTINGS.with(DestinationSettings.ROCKETMQ_QUEUES, "2"), "main", "b");
    private long sequence;

    private SimulatedClient connect(String shard) {
        SimulatedClient client = shards.broker(shard).connect("").opensItself();
        client.session.followRoutes();
        client.session.confirmRoutes(Long.MAX_VALUE);
        client.session.client().wantPositions();
        return client;
    }

    private Reply call(SimulatedClient client, ObjIntConsumer<BrokerSession> request) {
        CompletableFuture<Reply> reply = new CompletableFuture<>();
        request.accept(client.session, client.request(reply::complete));
        return shards.await(reply);
    }

    private Reply ask(String shard, PositionRequest request) {
        return call(connect(shard), (session, id) -> session.positions(id, request));
    }

    private void open(String shard) {
        assertThat(ask(shard, new PositionRequest.Open(TOPIC, "")).text()).isEmpty();
        shards.advance(100);
    }

    private Reply read(String shard, int id, int waitMillis) {
        return ask(shard, new PositionRequest.Read(TOPIC, "", id, 0, "", false, 10, 1_000, waitMillis));
    }

    private PositionAnswer.At send(String shard, Draft draft) {
        SimulatedClient client = connect(shard);
        long version = shards.broker(shard).shard.door().routes().route(TOPIC).version();
        Reply opened = call(client, (session, id) -> session.openRouted(id, DestinationKind.TOPIC, TOPIC, version));
        CompletableFuture<ErrorCode> sent = new CompletableFuture<>();
        client.send((int) opened.value(), draft.encode(++sequence, shards.clock.currentTimeMillis()), sent::complete);
        assertThat(shards.await(sent)).isEqualTo(ErrorCode.OK);
        return client.confirmedAt();
    }

    private PlacementResult place(String... owners) {
        return shards.await(shards.submit(admin -> admin.set(TOPIC, List.of(owners), By.KEY, false, false)));
    }

    private void define(String selector, ConsumerRequest.GroupStart start) {
        var source = new ConsumerRequest.Source(DestinationKind.TOPIC, TOPIC, selector);
        var terms = ConsumerRequest.Terms.ofGroup(GROUP, start);
        Reply reply = call(connect("main"), (session, id) -> session.defineSubscription(id, source, terms));
        assertThat(reply.text()).isEmpty();
    }

    private void pass(int seconds) {
        for (int second = 0; second < seconds; second++) shards.advance(1_000);
    }

    private void prune() {
        shards.await(shards.submit(admin -> admin.prune(TOPIC, false)));
    }

    private void assertLayout(String shard, String topic, int writeQueues, int readQueues) {
        CompletableFuture<Answer> layout = new CompletableFuture<>();
        shards.broker(shard).shard.door().queueLayout(topic, layout::complete);
        assertThat(shards.await(layout)).isEqualTo(new PositionAnswer.Layout(writeQueues, readQueues, true, false));
    }

    private ClusterMetadata metadata() {
        return shards.broker("main").shard.sharding().metadata();
    }

    @Test
    void topicThatWasAlwaysOnOneShardHasItsConfiguredQueues() {
        place("b");
        open("b");
        assertThat(send("b", new Draft())).isEqualTo(new PositionAnswer.At(0, 0));
        shards.set("topic://orders", "rocketmq.queues", "4");
        assertLayout("main", TOPIC, 4, 4);
        shards.set("topic://orders", "rocketmq.queues", "1");
        assertLayout("main", TOPIC, 1, 1);
    }

    @Test
    void otherShardsKnowTheUsedQueuesOfMainAfterTheSettingIsLowered() {
        open("main");
        assertThat(send("main", new Draft().key("1"))).isEqualTo(new PositionAnswer.At(1, 0));
        shards.set("topic://orders", "rocketmq.queues", "1");
        assertLayout("b", TOPIC, 1, 2);
    }

    @Test
    void lookUpsRecordNothing() {
        place("main", "b");
        send("b", new Draft());
        long version = metadata().version();
        assertLayout("b", TOPIC, 2, 4);
        assertLayout("b", "%RETRY%billing", 1, 2);
        assertThat(ask("b", new PositionRequest.Describe(TOPIC, GROUP)).text()).isEmpty();
        shards.advance(3_000);
        assertThat(metadata().version()).isEqualTo(version);
    }

    @Test
    void firstUseOnOneShardMakesTheOthersRetainAndNumberTheirMessages() {
        place("main", "b");
        open("main");
        assertThat(send("b", new Draft())).isEqualTo(new PositionAnswer.At(2, 0));
        assertThat(((PositionAnswer.Batch) read("b", 2, 0).answer()).messages()).hasSize(1);
        assertThat(read("b", 0, 0).code()).isEqualTo(ErrorCode.STALE_ROUTE);
    }

    @Test
    void formerOwnerGetsIdsForItsOlderMessages() {
        shards.set("topic://orders", "retention.time", "1h");
        send("main", new Draft());
        place("b");
        open("b");
        assertLayout("b", TOPIC, 2, 4);
        assertThat(((PositionAnswer.Batch) read("main", 2, 0).answer()).messages())
                .hasSize(1);
    }

    @Test
    void recreatedPartitionGetsNewIdsWhichOutliveTheLastOtherShard() {
        open("main");
        assertThat(place("b").details())
                .anyMatch(line -> line.contains("grows to 4 RocketMQ read queues") && line.contains("out of order"));
        prune();
        place("main");
        assertThat(send("main", new Draft())).isEqualTo(new PositionAnswer.At(4, 0));
        shards.await(shards.submit(admin -> admin.removeShard("b", false)));
        shards.crash("b");
        shards.crash("main");
        shards.start("main");
        assertThat(send("main", new Draft())).isEqualTo(new PositionAnswer.At(4, 1));
        assertThat(shards.broker("main").shard.door().queueMap(TOPIC).shardsById())
                .containsExactly("", "", "", "", "main", "main");
    }

    @Test
    void existingGroupStartsAtTheBeginningOfANewPartition() {
        place("b");
        assertThat(ask("b", new PositionRequest.Open(TOPIC, GROUP)).code()).isEqualTo(ErrorCode.SUBSCRIPTION_UNKNOWN);
        define("", ConsumerRequest.GroupStart.POSITIONS);
        assertThat(groupOffset("b", 0)).isEqualTo(PositionRequest.NONE);
        place("main");
        assertThat(send("main", new Draft())).isEqualTo(new PositionAnswer.At(2, 0));
        assertThat(groupOffset("main", 2)).isZero();
    }

    private long groupOffset(String shard, int id) {
        Answer opened = ask(shard, new PositionRequest.Open(TOPIC, GROUP)).answer();
        return ((PositionAnswer.Queues) opened).ranges().get(id).groupOffset();
    }

    @Test
    void newQueuesStayEmptyUntilBroadcastingConsumersHaveFoundThem() {
        open("main");
        read("main", 0, 100);
        assertThat(place("b").details()).anyMatch(line -> line.contains("s left to find its new queues"));
        assertLayout("b", TOPIC, 2, 4);
        shards.crash("main");
        shards.start("main");
        pass(55);
        assertThat(shards.routes().route(TOPIC).owners()).containsExactly("main");
        pass(10);
        assertThat(shards.routes().route(TOPIC).owners()).containsExactly("b");
    }

    @Test
    void firstUseWhileMainIsDownStoresMessagesAndNamesThemLater() {
        place("b");
        shards.crash("main");
        assertThat(ask("b", new PositionRequest.Open(TOPIC, "")).code()).isEqualTo(ErrorCode.SHARD_UNAVAILABLE);
        assertThat(send("b", new Draft())).isNull();
        shards.start("main");
        pass(5);
        shards.crash("main");
        assertThat(((PositionAnswer.Batch) read("b", 0, 0).answer()).messages()).hasSize(1);
    }

    @Test
    void positionsWaitForTheFeatureLevelOfEveryShardAndThenTakeOverItsGroups() {
        shards = new SimulatedShards(1, SimulatedBroker.SETTINGS, "main");
        shards.broker("main").limitFeatureLevel(FeatureLevel.V2);
        shards.start("b");
        shards.broker("b").limitFeatureLevel(FeatureLevel.V2);
        pass(5);
        place("b");
        define("tag = 'red'", ConsumerRequest.GroupStart.AUTO);
        send("b", new Draft().tag("red"));
        shards.broker("main").limitFeatureLevel(FeatureLevel.V3);
        pass(5);
        assertThat(shards.broker("main").shard.door().supportsPositions()).isFalse();
        assertThat(ask("main", new PositionRequest.Open("other", "")).text()).contains("on every shard");

        shards.broker("b").limitFeatureLevel(FeatureLevel.V3);
        pass(5);
        assertLayout("b", TOPIC, 8, 8);
        assertThat(ask("b", new PositionRequest.Open(TOPIC, GROUP)).code()).isEqualTo(ErrorCode.SUBSCRIPTION_UNKNOWN);
        define("", ConsumerRequest.GroupStart.POSITIONS);
        send("b", new Draft().tag("blue"));
        var read = new PositionRequest.Read(TOPIC, GROUP, 0, groupOffset("b", 0), "", true, 10, 1_000, 0);
        assertThat(((PositionAnswer.Batch) ask("b", read).answer()).messages()).hasSize(2);
    }

    @Test
    void layoutFindsATopicOnAnotherShardWhenNoneMayBeCreated() {
        var declaredOnly = new BrokerSettings.Destinations(false, Map.of(), DestinationRules.NONE);
        shards = new SimulatedShards(1, SimulatedBroker.SETTINGS.with(declaredOnly), "main", "b");
        CompletableFuture<Answer> missing = new CompletableFuture<>();
        shards.broker("b").shard.door().queueLayout(TOPIC, missing::complete);
        assertThat(new Reply(shards.await(missing)).code()).isEqualTo(ErrorCode.INVALID_DESTINATION);
        int id = shards.broker("main").shard.state().nextId();
        shards.broker("main").journal().append(new TopologyEntry.DestinationCreated(id, DestinationKind.TOPIC, TOPIC));
        assertLayout("b", TOPIC, 8, 8);
    }

    @Test
    void deletedTopicLeavesNoMap() {
        open("main");
        place("b");
        for (String shard : shards.names) {
            assertThat(metadata().get("queues/orders")).isNotNull();
            SimulatedClient client = connect(shard);
            Reply opened = call(client, (session, id) -> session.openDestination(id, DestinationKind.TOPIC, TOPIC));
            call(client, (session, id) -> session.deleteDestination(id, (int) opened.value()));
            shards.advance(100);
        }
        assertThat(metadata().get("queues/orders")).isNull();
        assertLayout("main", TOPIC, 2, 2);
    }
}
