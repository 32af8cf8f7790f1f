package org.larchmq.broker.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.larchmq.broker.sharding.SimulatedShardNetwork.COPY;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Restored copies run beside the live shards, under the same cluster name. */
class RestoredCopyTest extends ShardScenario {
    @Test
    void aCopyCannotReplaceAMainThatAnotherShardStillReaches() {
        shards.network.cut("main", "main" + COPY);
        shards.restore("main" + COPY, shards.backUp("main"));

        assertThatThrownBy(this::replaceMainByCopy).hasMessageContainingAll("still reaches", "another --cluster");
    }

    @ParameterizedTest
    @CsvSource({"main, b", "b, main"})
    void aFinishedRehearsalRetiresNoLiveShard(String running, String leaderless) {
        for (String shard : shards.names) {
            shards.names.forEach(live -> shards.network.cut(live, shard + COPY));
            shards.restore(shard + COPY, shards.backUp(shard));
        }
        replaceMainByCopy();
        shards.advance(1_000);
        for (String shard : List.of("b", "c"))
            shards.await(
                    shards.broker("main" + COPY).shard.sharding().registry().replace(shard, false));
        shards.advance(1_000);
        long version = state(running).metadata().version();

        shards.crash(leaderless);
        shards.network.heal();
        shards.advance(10_000);

        assertThat(state(running).metadata().version()).isEqualTo(version);
    }

    private void replaceMainByCopy() {
        shards.await(shards.broker("main" + COPY).shard.sharding().registry().replace("main", true));
    }
}
