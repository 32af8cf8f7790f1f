package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.journal.MessageEntry;
import org.larchmq.broker.journal.MessageEntry.MessageStored;
import org.larchmq.broker.journal.ShardEntry.EpochStarted;
import org.larchmq.broker.journal.ShardEntry.SnapshotPart;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.ProtocolException;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.queue.ConsumeQueueStore;

/** The state at the head of a log segment, from which a log is read whose first segments are gone. */
class SnapshotTest {
    private final SnapshotWriter writer = new SnapshotWriter();
    private final TestState shard = new TestState();

    private static ShardState empty(boolean skipSnapshots) {
        ConsumeQueueStore queues = new ConsumeQueueStore(new SimulatedDisk(1), "queues");
        return new ShardState(queues, new MemoryBudget(1 << 20), skipSnapshots);
    }

    /** The parts as the log has them. */
    private List<SnapshotPart> head(ShardState of) {
        List<SnapshotPart> parts = new ArrayList<>();
        writer.write(of, part -> {
            byte[] copy = new byte[part.bulkBytes()];
            part.bulk().get(part.bulkAt(), copy);
            parts.add(new SnapshotPart(part.first(), part.last(), ByteBuffer.wrap(copy), 0, copy.length));
        });
        return parts;
    }

    private static void read(ShardState into, List<SnapshotPart> parts) {
        for (SnapshotPart part : parts) into.apply(0, 96, part);
    }

    private void stageMany(Destination queue) {
        for (int i = 0; i < 10_000; i++) {
            shard.apply(
                    new MessageStored().set(queue.id(), 7, MessageEntry.IN_TRANSACTION, false, null, shard.message(4)));
        }
    }

    @Test
    void aStateOfAnySizeComesInPartsThatFitTheSmallestSegments() {
        stageMany(shard.queue("orders"));
        List<SnapshotPart> parts = head(shard.state);
        assertThat(parts).hasSizeGreaterThan(2).allMatch(part -> part.bulkBytes() <= SnapshotWriter.PART_BYTES);
        assertThat(parts).filteredOn(SnapshotPart::first).containsExactly(parts.get(0));
        assertThat(parts).filteredOn(SnapshotPart::last).containsExactly(parts.get(parts.size() - 1));
        ShardState rebuilt = empty(false);
        read(rebuilt, parts);
        assertThat(rebuilt.openTransactions().of(7))
                .isEqualTo(shard.state.openTransactions().of(7));
        assertThat(head(rebuilt)).hasSameSizeAs(parts);
    }

    @Test
    void aHeadThatACrashHasCutOffChangesNothingAndTheNextOneCounts() {
        stageMany(shard.queue("orders"));
        List<SnapshotPart> parts = head(shard.state);
        ShardState rebuilt = empty(false);
        read(rebuilt, parts.subList(0, parts.size() - 1));
        assertThat(rebuilt.destinations()).isEmpty();
        read(rebuilt, parts);
        assertThat(rebuilt.find(false, "orders")).isNotNull();
        assertThat(rebuilt.openTransactions().of(7)).hasSize(10_000);
    }

    @Test
    void aHeadWhoseBeginningIsNotThereChangesNothing() {
        stageMany(shard.queue("orders"));
        List<SnapshotPart> parts = head(shard.state);
        ShardState rebuilt = empty(false);
        read(rebuilt, parts.subList(1, parts.size()));
        assertThat(rebuilt.destinations()).isEmpty();
    }

    @Test
    void aStateThatKnowsWhatWasBeforeDoesNotReadHeads() {
        shard.queue("orders");
        ShardState fromCheckpoint = empty(true);
        read(fromCheckpoint, head(shard.state));
        assertThat(fromCheckpoint.destinations()).isEmpty();
        shard.queue("more orders");
        int before = shard.state.nextId();
        read(shard.state, head(new TestState().state));
        assertThat(shard.state.nextId()).isEqualTo(before);
    }

    /** A broker may have temporary destinations only, of which no head tells. */
    @Test
    void theHeadsOfSeveralSegmentsCountOnceThoughNoDestinationWasMade() {
        shard.apply(new EpochStarted(1));
        for (int producer = 1; producer <= 3; producer++)
            shard.state.duplicates().stored(100, producer, 1);
        byte[] once = bytes(shard.state);
        ShardState rebuilt = empty(false);
        for (int segment = 0; segment < 3; segment++) read(rebuilt, head(shard.state));
        assertThat(bytes(rebuilt)).isEqualTo(once);
    }

    private static byte[] bytes(ShardState of) {
        ByteWriter out = new ByteWriter(64);
        of.duplicates().encode(out);
        return out.toByteArray();
    }

    @Test
    void aRecordThatThisVersionDoesNotKnowIsRefused() {
        ByteBuffer record = ByteBuffer.wrap(new byte[] {99, 0, 0, 0, 0});
        assertThatThrownBy(() -> empty(false).apply(0, 96, new SnapshotPart(true, true, record, 0, 5)))
                .isInstanceOf(ProtocolException.class)
                .hasMessageContaining("99");
    }

    @Test
    void theNextHeadCountsWhenRepairGaveUpTheFirst() {
        shard.apply(new EpochStarted(3));
        Destination orders = shard.queue("orders");
        shard.durable(shard.topic("prices"), "eu");
        shard.store(orders, 4, 1);
        ShardState rebuilt = empty(false);
        rebuilt.apply(4096, 96, new MessageStored().set(orders.id(), 0, 0, false, null, shard.message(4)));
        read(rebuilt, head(shard.state));
        assertThat(rebuilt.epoch()).isEqualTo(3);
        assertThat(rebuilt.find(false, "orders")).isNotNull();
        assertThat(rebuilt.findSubscription(true, "client", "eu")).isNotNull();
    }

    @Test
    void wholeMessagesOutliveTheirStandIn() {
        shard.apply(new EpochStarted(3));
        Destination orders = shard.queue("orders");
        shard.store(orders, 4, 1);
        ShardState rebuilt = empty(false);
        rebuilt.apply(4096, 96, new MessageStored().set(orders.id(), 0, 0, false, null, shard.message(4)));
        read(rebuilt, head(shard.state));
        assertThat(rebuilt.settleMissing()).isZero();
        assertThat(rebuilt.find(false, "orders").lane(4).logged().hasRow(0)).isTrue();
    }

    @Test
    void whatWasStagedBeforeTheNextHeadIsStagedOnce() {
        shard.apply(new EpochStarted(3));
        Destination orders = shard.queue("orders");
        shard.store(orders, 4, 1);
        var staged =
                new MessageStored().set(orders.id(), 7, MessageEntry.IN_TRANSACTION, false, null, shard.message(4));
        shard.apply(staged);
        ShardState rebuilt = empty(false);
        rebuilt.apply(4096, 96, new MessageStored().set(orders.id(), 0, 0, false, null, shard.message(4)));
        rebuilt.apply(4192, 96, staged);
        read(rebuilt, head(shard.state));
        assertThat(rebuilt.openTransactions().of(7)).hasSize(1);
    }
}
