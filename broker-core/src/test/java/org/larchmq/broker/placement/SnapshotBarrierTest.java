package org.larchmq.broker.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.larchmq.message.DestinationKind.QUEUE;

import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.administration.SnapshotBarrier;
import org.larchmq.broker.shard.Draft;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.ErrorCode;
import org.larchmq.store.io.SimulatedDisk;

class SnapshotBarrierTest extends ShardScenario {
    @Test
    void aPausedShardRevealsNothingThatComesAfterItsOffset() {
        SimulatedClient consumer = consume("main", "q");
        SimulatedClient producer = connect("main");
        int handle = open(producer, QUEUE, "q");
        pause(1);
        long before = resume(1);

        assertThat(pause(2)).containsExactly("main", "b", "c");
        CompletableFuture<ErrorCode> sent = new CompletableFuture<>();
        producer.send(handle, encode(new Draft()), sent::complete);
        shards.advance(1_000);
        assertThat(sent).isNotDone();
        assertThat(consumer.deliveries).isEmpty();
        long offset = resume(2);

        assertThat(shards.await(sent)).isEqualTo(ErrorCode.OK);
        shards.advance(100);
        assertThat(consumer.deliveries).hasSize(1);
        pause(3);
        assertThat(offset).isGreaterThanOrEqualTo(before).isLessThan(resume(3));
    }

    @Test
    void anAbandonedPauseEndsAndYieldsNoOffset() {
        pause(1);
        assertThatThrownBy(() -> pause(2)).hasMessageContaining("another backup");
        assertThatThrownBy(() -> resume(2)).hasMessageContaining("repeat the command");

        store("main", QUEUE, "q", new Draft());

        assertThatThrownBy(() -> resume(1)).hasMessageContaining("took more than");
    }

    @Test
    void aNewLeaderYieldsNoOffset() {
        pause(1);
        shards.crash("main");
        shards.start("main");

        assertThatThrownBy(() -> resume(1)).hasMessageContaining("the leader changed");
    }

    @Test
    void aWaitingChangeIsRestoredWithItsHolds() {
        store("main", QUEUE, "q", new Draft());
        place("q", "b");
        store("b", QUEUE, "q", new Draft());
        pause(1);
        resume(1);
        Map<String, SimulatedDisk> backups = new TreeMap<>();
        for (String shard : shards.names) backups.put(shard, shards.backUp(shard));
        shards.names.forEach(shards::crash);
        backups.forEach(shards::restore);
        for (String shard : shards.names) shards.replace(shard, false);

        SimulatedClient consumer = consume("b", "q");
        shards.advance(1_000);
        assertThat(consumer.deliveries).isEmpty();
        drain("main", "q");
        assertThat(consumer.deliveries).hasSize(1);
        assertThat(shards.routes().ruleFor("q").isChanging()).isFalse();
    }

    @Test
    void aMovePreventsThePause() {
        store("main", QUEUE, "q", new Draft());
        admin(admin -> admin.set("q", List.of("b"), null, false, OptionalInt.of(1), false));
        assertThatThrownBy(() -> pause(1)).hasMessageContaining("larchmq move show");
    }

    private List<String> pause(long id) {
        return onMain(barrier -> CompletableFuture.completedFuture(barrier.pause(id)));
    }

    private long resume(long id) {
        return onMain(barrier -> barrier.resume(id));
    }

    private <T> T onMain(Function<SnapshotBarrier, CompletableFuture<T>> step) {
        return shards.await(shards.broker("main").shard.administrator().submit(admin -> step.apply(admin.snapshot())));
    }
}
