package org.larchmq.broker.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.larchmq.message.DestinationKind.QUEUE;
import static org.larchmq.message.DestinationKind.TOPIC;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.session.BrokerSession;
import org.larchmq.broker.session.ConsumerRequest;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.broker.shard.Draft;
import org.larchmq.broker.shard.Reply;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.broker.state.Subscription;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ErrorCode;
import org.larchmq.routing.PlacementRule;
import org.larchmq.routing.PlacementRule.Phase;
import org.larchmq.routing.Route;
import org.larchmq.routing.SlotTable.By;
import org.larchmq.routing.Slots;

/** The rules and refusals of placement, one at a time, on simulated shards. */
class PlacementScenariosTest extends ShardScenario {
    @Test
    void unusedNamesLeaveNoFormerOwner() {
        assertThat(place("q", "b").isDone()).isTrue();
        assertThat(shards.routes().readers(QUEUE, "q")).containsExactly("b");
        assertThat(ask(then -> connect("main").consume(1, QUEUE, "q", "", 1, then))
                        .code())
                .isEqualTo(ErrorCode.STALE_ROUTE);
        SimulatedClient lost = connect("c");
        assertThat(send(lost, open(lost, QUEUE, "q"), new Draft())).isEqualTo(ErrorCode.STALE_ROUTE);
        assertThat(state("c").find(false, "q")).isNull();
    }

    @Test
    void onlyTheOwnerTakesAGroupUnlessOrderingIsOff() {
        place("q", "b", "c");
        SimulatedClient other = connect("b".equals(shards.routes().route("q").owner(Slots.of("k"))) ? "c" : "b");
        assertThat(send(other, open(other, QUEUE, "q"), new Draft().key("k"))).isEqualTo(ErrorCode.STALE_ROUTE);
        shards.set("queue://q", "ordering", "none");
        assertThat(send(other, open(other, QUEUE, "q"), new Draft().key("k"))).isEqualTo(ErrorCode.OK);
        assertThat(place("q", "main").isDone()).isTrue();
    }

    @Test
    void resendIsStoredBeforeStaleAndStaleBeforeRefusedBefore() {
        SimulatedClient first = connect("main");
        long position = shards.broker("main").position();
        byte[] stored = encode(new Draft());
        byte[] missing = encode(new Draft());
        first.send(open(first, QUEUE, "q"), stored, code -> {});
        store("main", QUEUE, "other", new Draft());
        place("q", "main", "b");
        SimulatedClient second = connect("main");
        List<ErrorCode> answers = Stream.of(stored, missing)
                .map(message ->
                        this.<ErrorCode>await(then -> second.resend(position, second.queue("q"), message, then)))
                .toList();
        assertThat(answers).containsExactly(ErrorCode.OK, ErrorCode.STALE_ROUTE);
    }

    @Test
    void staleRouteWaitsForTheSealAndOutlastsACancel() {
        place("q", "b");
        SimulatedClient sender = connectSilent("b");
        int handle = open(sender, QUEUE, "q");
        assertThat(place("q", "c").details()).anyMatch(line -> line.contains("has not confirmed"));
        stallAtNextVersion("b");
        sender.session.confirmRoutes(sender.routes.version());
        shards.advance(1_000);
        assertThat(shards.routes().ruleFor("q").phase()).isEqualTo(Phase.SEALING);
        CompletableFuture<ErrorCode> answer = new CompletableFuture<>();
        sender.send(handle, encode(new Draft()), answer::complete);
        shards.advance(100);
        assertThat(answer).isNotDone();
        admin(admin -> admin.cancel("q", false));
        shards.broker("b").releaseFlushes();
        assertThat(shards.await(answer)).isEqualTo(ErrorCode.STALE_ROUTE);
        shards.advance(500);
        assertThat(send(sender, handle, new Draft())).isEqualTo(ErrorCode.STALE_ROUTE);
        store("b", QUEUE, "q", new Draft());
    }

    @Test
    void subscriberThatDoesNotConfirmIsDisconnected() {
        SimulatedClient subscriber = connectSilent("main");
        SimulatedClient unrelated = connectSilent("main");
        subscriber.subscribe(1, "t.*", "", 0, "", 1, reply -> {});
        assertThat(place("t.a", "b").isDone()).isFalse();
        shards.advance(7_000);
        assertThat(subscriber.isGone()).isTrue();
        assertThat(unrelated.isGone()).isFalse();
        assertThat(shards.routes().ruleFor("t.a").phase()).isEqualTo(Phase.STABLE);
    }

    @Test
    void partitionsAreReleasedOneByOneWithoutMainAndStayReleased() {
        place("q.>", "b");
        store("b", QUEUE, "q.1", new Draft().persistent(false));
        store("b", QUEUE, "q.2", new Draft());
        assertThat(admin(admin -> admin.set("q.>", List.of("c"), null, false, true))
                        .details())
                .contains(
                        "'q.>': 256 of 256 slots move from b to c",
                        "shard 'b': queue 'q.2' holds back its new owners until 1 older message is consumed (it has no consumer)");
        assertThat(place("q.>", "c").isDone()).isFalse();
        assertRefused(admin -> admin.cancel("q.>", false), "already store");
        assertRefused(admin -> admin.drain("c", false, false), "still changing");
        store("c", QUEUE, "q.1", new Draft());
        store("c", QUEUE, "q.2", new Draft());
        assertThat(shards.broker("c").shard.administrator().placement().heldPartitions())
                .isEqualTo(2);
        shards.crash("main");
        drain("b", "q.1");
        shards.crash("b");
        shards.crash("c");
        shards.start("c");
        assertThat(consume("c", "q.1").deliveries).hasSize(1);
        SimulatedClient held = consume("c", "q.2");
        shards.start("main");
        shards.advance(3_000);
        assertThat(held.deliveries).isEmpty();
        List<String> progress = admin(admin -> admin.progress("q.2"));
        assertThat(progress).anyMatch(line -> line.contains("shard 'b' is unavailable"));
        admin(admin -> admin.release("q.>", false));
        shards.advance(100);
        assertThat(held.deliveries).hasSize(1);
    }

    @Test
    void messagesStagedBeforeTheSealCommitAndGoFirst() {
        SimulatedClient sender = connect("main");
        sender.send(1, open(sender, QUEUE, "q"), encode(new Draft()), code -> {});
        assertThat(place("q", "b").details()).anyMatch(line -> line.contains("are decided"));
        assertThat(ask(then -> sender.commit(1, List.of(), List.of(), then)).code())
                .isEqualTo(ErrorCode.OK);
        store("b", QUEUE, "q", new Draft());
        SimulatedClient held = consume("b", "q");
        shards.advance(1_000);
        assertThat(held.deliveries).isEmpty();
        drain("main", "q");
        assertThat(held.deliveries).hasSize(1);
    }

    @Test
    void parkedGroupIsNamedAsTheCause() {
        shards.set("queue://q", DestinationSettings.ORDERING_EXHAUSTED.name(), "park");
        store("main", QUEUE, "q", new Draft().key("k"));
        failEveryAttempt("main", "q");
        assertThat(place("q", "b").details()).anyMatch(line -> line.contains("a message group is parked"));
    }

    private SimulatedClient failEveryAttempt(String shard, String queue) {
        SimulatedClient consumer = consume(shard, queue);
        for (int attempt = 1; attempt <= SimulatedBroker.MAX_DELIVERIES; attempt++) {
            consumer.giveBack(true, reply -> {}, new long[] {1, attempt, 1});
            shards.advance(100);
        }
        return consumer;
    }

    @Test
    void pruneAndRemoveListWhatTheyWouldStrand() {
        place("q", "c");
        store("c", QUEUE, "q", new Draft());
        failEveryAttempt("c", "q").disconnect();
        store("c", QUEUE, "q", new Draft().dueAfter(3_000));
        assertRefused(admin -> admin.removeShard("c", false), "shard drain c", "'q'");
        assertThat(admin(admin -> admin.drain("c", false, false)).isDone()).isTrue();
        assertThat(state("main").find(false, "q")).isNotNull();
        assertRefused(admin -> admin.removeShard("c", true, false), "1 scheduled", "'DLQ' has messages (1 pending)");
        shards.advance(4_000);
        drain("c", "q");
        assertRefused(admin -> admin.prune("q", false), "dead letters from 'q'");
        drain("c", "DLQ");
        admin(admin -> admin.prune("q", false));
        assertThat(state("c").find(false, "q")).isNull();
        admin(admin -> admin.removeShard("c", false));
        admin(admin -> admin.removeShard("b", false));
        assertThat(shards.routes().rules()).isEmpty();
        store("main", QUEUE, "q", new Draft());
    }

    @Test
    void clientsStopReadingAShardBeforeItIsRetired() {
        place("q", "c");
        SimulatedClient consumer = consume("c", "q");
        admin(admin -> admin.drain("c", false, false));
        assertThat(consumer.routes.readers(QUEUE, "q")).contains("c");
        var sharding = shards.broker("c").shard.sharding();
        List<String> readersAtRetirement = new ArrayList<>();
        sharding.metadata().onApplied(() -> {
            if (sharding.directory().isRetired()) readersAtRetirement.addAll(consumer.routes.readers(QUEUE, "q"));
        });
        admin(admin -> admin.removeShard("c", false));
        shards.advance(2_000);
        assertThat(readersAtRetirement).isNotEmpty().doesNotContain("c");
    }

    @Test
    void lostShardIsRemovedOnlyByForce() {
        place("t", "b", "c");
        define("t", "");
        shards.crash("c");
        assertThat(admin(admin -> admin.drain("c", false, false)).isDone()).isFalse();
        assertRefused(admin -> admin.removeShard("c", false), "shard 'c' is unavailable");
        admin(admin -> admin.removeShard("c", true, false));
        shards.advance(2_000);
        assertThat(shards.routes().ruleFor("t").isChanging()).isFalse();
        assertThat(shards.routes().ruleFor("t").former().shards()).isEmpty();
    }

    @Test
    void olderClientsAreListedAndCutOffOnlyByForce() {
        SimulatedClient old = shards.broker("main").connect("");
        int handle = old.queue("q");
        old.consume(1, QUEUE, "q", "", 1, reply -> {});
        assertRefused(admin -> admin.set("q", List.of("b"), null, false, false), "--force", "loses queue 'q'");
        admin(admin -> admin.set("q", List.of("main", "b"), By.KEY, true, false));
        assertThat(send(old, handle, new Draft())).isEqualTo(ErrorCode.UNSUPPORTED);
        assertThat(old.session.consumers().all()).isEmpty();
        assertThat(ask(then -> old.open(QUEUE, "q", then)).text()).contains("upgrade the client");
        assertThat(ask(then -> old.consume(2, QUEUE, "DLQ", "", 1, then)).code())
                .isEqualTo(ErrorCode.OK);
        assertThat(send(old, old.queue("other"), new Draft())).isEqualTo(ErrorCode.OK);
    }

    @Test
    void durableSubscriptionIsCreatedReplacedAndDeletedOnAllItsShards() {
        place("t.>", "b", "c");
        place("u", "c");
        SimulatedClient consumer = connect("b");
        assertThat(ask(then -> consumer.subscribe(1, "t.*", "audit", SHARED_DURABLE, "", 1, then))
                        .code())
                .isEqualTo(ErrorCode.SUBSCRIPTION_UNKNOWN);
        assertThat(define("t.*", "a = = 1").code()).isEqualTo(ErrorCode.INVALID_SELECTOR);
        assertThat(define("t.*", "").code()).isEqualTo(ErrorCode.OK);
        assertThat(shardsWithSubscription()).containsExactly("b", "c");
        assertThat(ask(then -> consumer.subscribe(1, "t.*", "audit", SHARED_DURABLE, "", 1, then))
                        .code())
                .isEqualTo(ErrorCode.OK);
        assertThat(define("u", "").code()).isEqualTo(ErrorCode.SUBSCRIPTION_IN_USE);
        consumer.disconnect();
        assertThat(define("u", "").code()).isEqualTo(ErrorCode.OK);
        assertThat(shardsWithSubscription()).containsExactly("c");
        shards.network.isolate("c");
        assertThat(ask(then -> connect("main").unsubscribe("audit", then)).code())
                .isEqualTo(ErrorCode.SHARD_UNAVAILABLE);
        shards.network.heal();
        shards.advance(4_000);
        assertThat(ask(then -> connect("main").unsubscribe("audit", then)).code())
                .isEqualTo(ErrorCode.OK);
        assertThat(shardsWithSubscription()).isEmpty();
    }

    @Test
    void nextLeaderOfMainFinishesASubscription() {
        place("t", "b", "c");
        stallAtNextVersion("c");
        assertThat(define("t", "").text()).contains("continues in the background", "shard 'c'");
        shards.crash("main");
        shards.crash("c");
        shards.names.forEach(shards::start);
        shards.advance(4_000);
        assertThat(ask(then -> connect("c").subscribe(1, "t", "audit", SHARED_DURABLE, "", 1, then))
                        .code())
                .isEqualTo(ErrorCode.OK);
    }

    @Test
    void changeWaitsForANewOwnerWithAFullDisk() {
        ask(then -> connect("main").subscribe(1, "t", "audit", SHARED_DURABLE, "", 1, then));
        shards.broker("b").fillTheLog(shards.disk("b"), 100_000);
        assertThat(place("t", "b").isDone()).isFalse();
        store("main", TOPIC, "t", new Draft());
        shards.disk("b").capacity(1L << 30);
        shards.advance(10_000);
        assertThat(shardsWithSubscription()).containsExactly("main", "b");
        assertThat(shards.routes().ruleFor("t").phase()).isEqualTo(Phase.RELEASING);
    }

    @Test
    void changesThatCouldDeadlockAreRefused() {
        admin(admin -> admin.set("t.>", List.of("b", "c"), By.NAME, false, false));
        define("t.*", "");
        assertRefused(
                admin -> admin.set("t.>", List.of("b", "c"), By.KEY, false, false), "both give and take", "'audit'");
        assertRefused(admin -> admin.set("q", List.of("b", "c"), null, false, false), "--by key");
        assertRefused(admin -> admin.set("q", List.of("x"), null, false, false), "main, b, c");
    }

    @Test
    void consumerGroupChangesItsSelectorInPlaceAndMovesWithItsRetention() {
        place("t", "b");
        SimulatedClient publisher = connect("b");
        ask(then -> publisher.session.prepareTopic(publisher.request(then), "t", BrokerSession.TopicUse.PUBLISH));
        store("b", TOPIC, "t", new Draft().tag("x"));
        SimulatedClient client = connect("main");
        for (String selector : List.of("", "tag = 'x'")) {
            ask(then -> client.session.defineSubscription(
                    client.request(then),
                    new ConsumerRequest.Source(TOPIC, "t", selector),
                    ConsumerRequest.Terms.ofGroup("audit", ConsumerRequest.GroupStart.EARLIEST)));
        }
        place("t", "c");
        assertThat(state("b").findSubscription(true, "", "audit").unsettled()).isOne();
        Subscription moved = state("c").findSubscription(true, "", "audit");
        assertThat(moved.isGroup()).isTrue();
        assertThat(moved.terms().selector()).isEqualTo("tag = 'x'");
        assertThat(moved.destination().retention()).isNotNull();
    }

    @Test
    void partitionOfAnExistingDestinationNeedsNoCreation() {
        shards = new SimulatedShards(1, SimulatedBroker.SETTINGS.withCreateDestinationsOnFirstUse(false), "main", "b");
        place("q.>", "main", "b");
        shards.await(shards.broker("b")
                .shard
                .administrator()
                .submit(admin -> admin.changes().create(false, "q.known")));
        Function<String, ErrorCode> attach = name -> ask(then -> connect("main").consume(1, QUEUE, name, "", 1, then))
                .code();
        assertThat(Stream.of("q.known", "q.unknown").map(attach)).containsOnly(ErrorCode.STALE_ROUTE);
        shards.advance(100);
        assertThat(Stream.of("q.known", "q.unknown").map(attach))
                .containsExactly(ErrorCode.OK, ErrorCode.INVALID_DESTINATION);
        assertThat(define("q.unknown", "").code()).isEqualTo(ErrorCode.INVALID_DESTINATION);
    }

    @Test
    void drainAdvancesAllRulesTogetherAndAWildcardWaitsForEach() {
        for (int i = 0; i < 10; i++) place("t." + i, "c");
        define("t.*", "");
        store("c", TOPIC, "t.7", new Draft());
        long before = state("main").metadata().version();
        admin(admin -> admin.drain("c", false, false));
        assertThat(shards.routes().rules()).extracting(PlacementRule::phase).containsOnly(Phase.RELEASING);
        assertThat(shards.routes().version() - before).isEqualTo(3);
        assertThat(shards.broker("main").shard.administrator().placement().heldPartitions())
                .isOne();
    }

    @ParameterizedTest
    @CsvSource({"PREPARING, b c", "SEALING, b c", "RELEASING, b c", "STABLE, b c", "RELEASING, b", "RELEASING, c"})
    void ownersTakeSendsAfterMainDiesWithAVersionThatTheyLack(Phase last, String cutOff) {
        place("q", "main", "b", "c");
        var metadata = shards.broker("main").shard.sharding().metadata();
        CompletableFuture<Void> written = new CompletableFuture<>();
        metadata.onApplied(() -> {
            var rule = PlacementRule.decode(new ByteReader(ByteBuffer.wrap(metadata.get("placement/rule/q"))));
            if (rule.phase() != last) return;
            for (String shard : cutOff.split(" ")) shards.network.cut("main", shard);
            written.complete(null);
        });
        shards.submit(admin -> admin.set("q", List.of("b", "c"), By.KEY, false, false));
        shards.await(written);
        shards.advance(100);
        Route newest = shards.names.stream()
                .map(shard -> shards.broker(shard).shard.door().routes().route("q"))
                .max(Comparator.comparingLong(Route::version))
                .orElseThrow();
        shards.crash("main");
        shards.advance(2_000);

        for (String shard : List.of("b", "c")) {
            SimulatedClient client = connect(shard);
            Reply opened = ask(then -> client.session.openRouted(client.request(then), QUEUE, "q", newest.version()));
            assertThat(opened.code()).as(shard).isEqualTo(ErrorCode.OK);
            assertThat(send(client, (int) opened.value(), new Draft())).isEqualTo(ErrorCode.OK);
        }
    }

    @Test
    void futureOwnerRefusesAVersionThatMayBeTheSwitch() {
        place("q", "b", "c");
        open(connectSilent("b"), QUEUE, "q");
        assertThat(place("q", "c").isDone()).isFalse();

        SimulatedClient client = connect("c");
        long next = shards.routes().version() + 2;
        assertThat(ask(then -> client.session.openRouted(client.request(then), QUEUE, "q", next))
                        .code())
                .isEqualTo(ErrorCode.STALE_ROUTE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"t.a", "t.*"})
    void subscriptionCreatedAfterTheSealWaitsForUndecidedMessages(String topic) {
        SimulatedClient sender = connect("main");
        sender.send(1, open(sender, TOPIC, "t.a"), encode(new Draft().key("k")), code -> {});
        place("t.>", "b");
        assertThat(define(topic, "").code()).isEqualTo(ErrorCode.OK);
        SimulatedClient held = subscribe("b", topic);
        ask(then -> sender.commit(1, List.of(), List.of(), then));
        store("b", TOPIC, "t.a", new Draft().key("k"));

        SimulatedClient first = subscribe("main", topic);
        assertThat(first.deliveries).hasSize(1);
        assertThat(held.deliveries).isEmpty();

        ask(then -> first.acknowledge(true, then, new long[] {1, 1, 1}));
        shards.advance(1_000);
        assertThat(held.deliveries).hasSize(1);
        assertThat(shards.routes().ruleFor("t.a").phase()).isEqualTo(Phase.STABLE);
    }

    private SimulatedClient subscribe(String shard, String topic) {
        SimulatedClient client = connect(shard);
        assertThat(ask(then -> client.subscribe(1, topic, "audit", SHARED_DURABLE, "", 10, then))
                        .code())
                .isEqualTo(ErrorCode.OK);
        shards.advance(1_000);
        return client;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void messagesThatANewMainConfirmedAloneStayReadable(boolean wasDefined) {
        for (String name : List.of("q", "t", "unused")) place(name, "b");
        if (wasDefined) define("t", "");
        shards.network.isolate("main");
        shards.loseDisk("main");
        shards.start("main");
        shards.advance(100);
        subscribe("main", "t").disconnect();
        store("main", QUEUE, "q", new Draft());
        store("main", TOPIC, "t", new Draft().dueAfter(8_000));
        shards.network.heal();
        shards.advance(1_000);

        shards.await(shards.broker("main").shard.sharding().registry().replace("main", false));
        shards.advance(8_000);

        assertThat(consume("main", "q").deliveries).hasSize(1);
        assertThat(subscribe("main", "t").deliveries).hasSize(1);
        assertThat(shardsWithSubscription()).containsExactly("main", "b");
        assertThat(shards.broker("b").shard.door().routes().readers(QUEUE, "q")).containsExactly("main", "b");
        assertThat(shards.routes().readers(QUEUE, "unused")).containsExactly("b");
    }
}
