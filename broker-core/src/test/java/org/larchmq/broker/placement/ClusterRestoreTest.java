package org.larchmq.broker.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.larchmq.message.DestinationKind.QUEUE;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.shard.Draft;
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

    private void restoreOnlyMain(SimulatedDisk backup) {
        shards.names.forEach(shards::crash);
        shards.restore("main", backup);
        shards.replace("main", true);
    }
}
