package org.larchmq.broker.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.larchmq.message.DestinationKind.QUEUE;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.shard.Draft;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;

class ShardRemovalTest extends ShardScenario {
    @ParameterizedTest
    @CsvSource({"main b c, true", "main b c, false", "b c, true", "b c, false"})
    void twoLostShardsAreRemoved(String owners, boolean oneAfterTheOther) {
        place("lost.>", owners.split(" "));
        shards.crash("b");
        shards.crash("c");

        admin(admin -> admin.drain("b", false, false));
        if (oneAfterTheOther) admin(admin -> admin.removeShard("b", true, false));
        admin(admin -> admin.drain("c", false, false));
        if (!oneAfterTheOther) admin(admin -> admin.removeShard("b", true, false));
        admin(admin -> admin.removeShard("c", true, false));

        assertThat(shards.routes().shardNames()).containsExactly("main");
        store("main", QUEUE, "lost.q", new Draft());
    }

    @Test
    void newOwnerThatIsLostAfterTheSwitchIsRemovedByThePrintedRemedy() {
        store("main", QUEUE, "q", new Draft());
        place("q", "c");
        shards.crash("c");

        assertRefused(admin -> admin.drain("c", false, false), "larchmq placement release");
        admin(admin -> admin.release("q", false));
        admin(admin -> admin.drain("c", false, false));
        admin(admin -> admin.removeShard("c", true, false));
        shards.advance(2_000);

        store("main", QUEUE, "q", new Draft());
        assertThat(consume("main", "q").deliveries).hasSize(2);
    }

    @Test
    void temporaryQueueKeepsItsShardUntilItsConnectionCloses() {
        SimulatedClient requester = connect("c");
        assertThat(ask(then -> requester.open(DestinationKind.TEMPORARY_QUEUE, "", then))
                        .code())
                .isEqualTo(ErrorCode.OK);
        assertRefused(admin -> admin.removeShard("c", false), "1 temporary", "larchmq connection list --shard c");

        requester.disconnect();
        assertThat(admin(admin -> admin.removeShard("c", false)).isDone()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void unreachableDataIsGivenNoCommandThatARunningChangeWouldRefuse(boolean moves) {
        place("stays", "b");
        place("q", "b");
        store("b", QUEUE, "q", new Draft());
        var backup = shards.backUp("b");
        drain("b", "q");
        place("q", "main");
        admin(admin -> admin.prune("q", false));
        shards.restore("b", backup);
        shards.replace("b", false);
        shards.crash("c");
        if (moves) admin(admin -> admin.set("other", List.of("c"), null, false, OptionalInt.of(0), false));
        else place("q", "c");
        shards.advance(1_000);
        var ofB = shards.broker("b").shard.administrator();
        assertThat(ofB.unreachableData())
                .singleElement()
                .asString()
                .contains("check again")
                .doesNotContain("placement set");

        shards.start("c");
        shards.advance(10_000);
        new SimulatedOperator(shards, new ArrayList<>())
                .follow(ofB.unreachableData().get(0));

        assertThat(consume("b", "q").deliveries).hasSize(1);
    }

    @Test
    void bothOwnersOfARuleThatIsBeingUnsetAreRemoved() {
        place("s.>", "c");
        place("s.a", "b");
        shards.crash("b");
        shards.crash("c");
        admin(admin -> admin.unset("s.a", false, false));
        admin(admin -> admin.removeShard("b", true, false));

        new SimulatedOperator(shards, new ArrayList<>()).pursue("shard remove c --force");

        assertThat(shards.routes().shardNames()).containsExactly("main");
    }

    @Test
    void theRemedyForALostShardDoesNotWaitForIt() {
        place("q", "b");
        shards.crash("b");
        shards.advance(5_000);
        var transcript = new ArrayList<String>();

        new SimulatedOperator(shards, transcript).pursue("shard remove b --force");

        assertThat(transcript).contains("$ shard drain b --no-wait");
        assertThat(shards.routes().shardNames()).doesNotContain("b");
    }

    @Test
    void aDrainPassesOverAnUnreachableSuccessor() {
        place(">", "b");
        place("q", "c");
        shards.crash("b");

        admin(admin -> admin.drain("c", false, false));

        assertThat(shards.routes().route("q").finalOwners()).containsExactly("main");
    }
}
