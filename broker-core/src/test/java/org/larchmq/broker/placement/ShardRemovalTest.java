package org.larchmq.broker.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.larchmq.message.DestinationKind.QUEUE;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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
}
