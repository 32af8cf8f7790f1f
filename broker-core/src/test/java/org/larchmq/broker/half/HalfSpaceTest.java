package org.larchmq.broker.half;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.session.HalfRequest.Knowledge;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.broker.state.SpaceCount;
import org.larchmq.broker.state.SpaceUsage.Holder;
import org.larchmq.broker.upkeep.Filling;
import org.larchmq.store.io.SimulatedDisk;

/** Half messages are counted by the sums of their blocks, unless some are before the offset that a count asks about. */
class HalfSpaceTest {
    private final HalfFixture shop = new HalfFixture();

    private SpaceCount countBefore(long physicalOffset) {
        SpaceCount count = new SpaceCount(shop.broker.shard.state(), physicalOffset, 1);
        boolean isDone = false;
        while (!isDone) isDone = count.step(1_000);
        return count;
    }

    private void assertSumsAgreeWithRows(long messages) {
        assertThat(countBefore(0).result())
                .isEqualTo(countBefore(Long.MAX_VALUE).result());
        assertThat(countBefore(0).result().holders())
                .extracting(Holder::messages)
                .containsExactly(messages);
    }

    @Test
    void theSumsFollowDecisionsMovesAndRestarts() {
        shop.prepare(1, 3);
        shop.prepare(4, 2);
        assertSumsAgreeWithRows(5);
        shop.decide(1, Knowledge.ROLLED_BACK);
        assertSumsAgreeWithRows(2);
        Filling.fill(shop.broker, shop.sender, 4 << 20, 50_000);
        assertThat(shop.broker.shard.log().startOffset()).isPositive();
        assertSumsAgreeWithRows(2);
        shop.restartAfterPowerLoss();
        assertSumsAgreeWithRows(2);
    }

    @Test
    void aBlockOnBothSidesOfTheOffsetIsCountedRowByRow() {
        shop.prepare(1, 3);
        long firstBytes = countBefore(0).unsettledBytes();
        long between = shop.broker.shard.log().endOffset();
        shop.prepare(4, 3);
        assertThat(countBefore(between).bytesBefore()).isEqualTo(firstBytes);
        assertThat(countBefore(between).unsettledBytes()).isEqualTo(2 * firstBytes);
    }

    @Test
    void aStepCountsManyBlocksWithoutReadingTheirRows() {
        SimulatedBroker broker = SimulatedBroker.on(new SimulatedDisk(1), shop.clock);
        SimulatedClient sender = broker.connect();
        for (int i = 1; i <= 5_000; i++) {
            sender.prepareHalf(HalfFixture.GROUP, sender.queue("orders"), List.of(HalfFixture.message(i)), r -> {});
        }
        SpaceCount count = new SpaceCount(broker.shard.state(), 0, 1);
        count.step(1_000); // queues and the schedule
        assertThat(count.step(1_000)).isTrue();
        assertThat(count.result().holders()).extracting(Holder::messages).containsExactly(5_000L);
    }
}
