package org.larchmq.broker.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.larchmq.message.DestinationKind.QUEUE;
import static org.larchmq.message.DestinationKind.TOPIC;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.shard.CapturedLog;
import org.larchmq.broker.shard.Draft;
import org.larchmq.broker.subscription.TopologyReconciler;
import org.larchmq.message.ErrorCode;
import org.larchmq.store.io.SimulatedDisk;

class ClusterRestoreTest extends ShardScenario {
    @ParameterizedTest
    @ValueSource(strings = {"main b c", "main c b", "b main c", "c main b", "b c main"})
    void theNewestMetadataSurvivesInAnyOrder(String order) {
        Map<String, SimulatedDisk> backups = new HashMap<>();
        backups.put("main", shards.backUp("main"));
        place("late.>", "c");
        backups.put("c", shards.backUp("c"));
        place("late.>", "b");
        define("late.t", "");
        store("b", QUEUE, "late.q", new Draft());
        backups.put("b", shards.backUp("b"));
        shards.names.forEach(shards::crash);

        for (String shard : order.split(" ")) {
            shards.restore(shard, backups.get(shard));
            if (shard.equals("main")) shards.replace("main", true);
        }
        shards.replace("c", false);
        shards.replace("b", false);

        assertThat(shards.routes().route("late.q").owners()).containsExactly("b");
        assertThat(consume("b", "late.q").deliveries).hasSize(1);
        assertThat(shardsWithSubscription()).contains("b");
    }

    @Test
    void changesSinceTheReplacementAreKeptWhenAShardReturns() {
        SimulatedDisk backup = shards.backUp("main");
        place("q", "b");
        shards.set("queue://q", "redelivery.maxDeliveries", "2");
        restoreOnlyMain(backup);
        for (int i = 10; i <= 20; i++) shards.set("queue://q", "redelivery.maxDeliveries", "" + i);
        shards.crash("main");

        shards.names.forEach(shards::start);
        shards.advance(2_000);

        assertThat(shards.routes().route("q").owners()).containsExactly("b");
        assertThat(state("b").settings().values().get("queue://q")).containsEntry("redelivery.maxDeliveries", "20");
    }

    @Test
    void aRuleForAShardThatWasRemovedMeanwhileIsNotAdopted() {
        SimulatedDisk backup = shards.backUp("main");
        place("q", "b");
        place("lost", "c");
        restoreOnlyMain(backup);
        admin(admin -> admin.removeShard("c", true, false));

        shards.start("b");
        shards.advance(2_000);

        assertThat(shards.routes().shardNames()).containsExactly("main", "b");
        assertThat(shards.routes().route("q").owners()).containsExactly("b");
        assertThat(shards.routes().route("lost").owners()).containsExactly("main");
    }

    @Test
    void aBackupFromBeforeAnEarlierReplacementNeedsTheCommandAgain() {
        SimulatedDisk backup = shards.backUp("main");
        shards.restore("main", shards.backUp("main"));
        shards.replace("main", false);
        place("q", "b");
        restoreOnlyMain(backup);
        for (int i = 10; i <= 20; i++) shards.set("queue://q", "redelivery.maxDeliveries", "" + i);
        shards.names.forEach(shards::start);
        shards.advance(1_000);

        shards.replace("main", false);

        assertThat(shards.routes().route("q").owners()).containsExactly("b");
        assertThat(state("b").settings().values().get("queue://q")).containsEntry("redelivery.maxDeliveries", "20");
    }

    @Test
    void aDeletedSubscriptionThatMainBringsBackIsNamed() {
        place("t", "main", "b");
        define("t", "");
        SimulatedDisk backup = shards.backUp("main");
        ask(then -> connect("main").unsubscribe("audit", then));
        shards.restore("main", backup);
        try (CapturedLog log = new CapturedLog(StrandedDataRecovery.class)) {
            shards.replace("main", false);
            assertThat(log.lines()).singleElement().asString().contains("LMQ286", "'audit'");
        }
    }

    @Test
    void aBacklogUnderAnotherDefinitionPreventsTheReplacement() {
        subscribeOnEmptyMain("t");

        assertThatThrownBy(() -> shards.replace("main", false)).hasMessageContainingAll("'audit'", "larchmq export");
    }

    @ParameterizedTest
    @ValueSource(strings = {"t", "other"})
    void aBacklogUnderAnotherDefinitionSurvivesAForcedReplacement(String topic) {
        subscribeOnEmptyMain(topic);

        try (CapturedLog log = new CapturedLog(TopologyReconciler.class)) {
            shards.replace("main", true);
            assertThat(log.lines())
                    .singleElement()
                    .asString()
                    .contains("LMQ285", "misses", "larchmq destination purge");
        }

        assertThat(subscribeOnMain("t", "a = 1")).isEqualTo(ErrorCode.SUBSCRIPTION_CONFLICT);
        assertThat(state("main").findSubscription(true, "", "audit").unsettled())
                .isEqualTo(1);
        assertThat(unreachableOn("main")).singleElement().asString().contains("larchmq destination purge");
    }

    @Test
    void theRefusalThatSuggestsForceAlsoNamesTheConflicts() {
        subscribeOnEmptyMain("t");
        shards.crash("c");

        assertThatThrownBy(() -> shards.replace("main", false)).hasMessageContainingAll("--force", "'audit'", "miss");
    }

    @Test
    void messagesOfAPrunedPartitionAreReportedUntilItIsPlacedThereAgain() {
        place("q", "b");
        store("b", QUEUE, "q", new Draft());
        SimulatedDisk backup = shards.backUp("b");
        drain("b", "q");
        place("q", "c");
        admin(admin -> admin.prune("q", false));
        shards.restore("b", backup);
        shards.replace("b", false);
        assertThat(unreachableOn("b")).singleElement().asString().contains("placement set 'q' --shards b");

        place("q", "b");

        assertThat(unreachableOn("b")).isEmpty();
        assertThat(consume("b", "q").deliveries).hasSize(1);
    }

    @Test
    void theBacklogOfADeletedSubscriptionIsReportedUntilItIsDefinedAgain() {
        place("t", "b");
        define("t", "");
        store("b", TOPIC, "t", new Draft());
        SimulatedDisk backup = shards.backUp("b");
        shards.await(shards.broker("main")
                .shard
                .administrator()
                .submit(admin -> admin.changes().unsubscribe("", "audit", false)));
        shards.restore("b", backup);
        shards.replace("b", false);
        assertThat(unreachableOn("b")).singleElement().asString().contains("larchmq subscription create");

        define("t", "");

        assertThat(unreachableOn("b")).isEmpty();
        assertThat(state("b").findSubscription(true, "", "audit").unsettled()).isEqualTo(1);
    }

    private List<String> unreachableOn(String shard) {
        return shards.broker(shard).shard.administrator().unreachableData();
    }

    private void subscribeOnEmptyMain(String topic) {
        place("t", "main", "b");
        define("t", "a = 1");
        shards.network.isolate("main");
        shards.loseDisk("main");
        shards.start("main");
        shards.advance(100);
        assertThat(subscribeOnMain(topic, "")).isEqualTo(ErrorCode.OK);
        store("main", TOPIC, topic, new Draft());
        shards.network.heal();
        shards.advance(1_000);
    }

    private ErrorCode subscribeOnMain(String topic, String selector) {
        var client = connect("main");
        var reply = ask(then -> client.subscribe(1, topic, "audit", SHARED_DURABLE, selector, 10, then));
        client.disconnect();
        return reply.code();
    }

    private void restoreOnlyMain(SimulatedDisk backup) {
        shards.names.forEach(shards::crash);
        shards.restore("main", backup);
        shards.replace("main", true);
    }
}
