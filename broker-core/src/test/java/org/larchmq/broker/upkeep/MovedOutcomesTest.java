package org.larchmq.broker.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.journal.ScheduleEntry.DelayCancelled;
import org.larchmq.broker.journal.ShardEntry.ClusterChanged;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.broker.state.Schedule;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.store.catalog.Catalog;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.log.CommitLog;

/** The remembered outcomes of a cluster are moved to the end of the log, also when they take several segments. */
class MovedOutcomesTest {
    private static final long SEGMENT_BYTES = 1 << 20;
    private static final BrokerSettings SETTINGS = SimulatedBroker.SETTINGS.with(new BrokerSettings.Store(
            BrokerSettings.Flush.SYNC, 100, SEGMENT_BYTES, 1 << 20, 2 * SEGMENT_BYTES, 300, 1 << 20, 0));
    private static final int BODY_BYTES = 60_000;
    private static final int IDS = 200_000, IDS_PER_ENTRY = 1_000;
    private static final long REMEMBERED_BYTES = 16L * IDS;
    private static final long PRODUCER = 5;

    private final SimulatedClock clock = new SimulatedClock();
    private final SimulatedDisk disk = new SimulatedDisk(1).capacity(40 << 20);
    private final SimulatedBroker broker = new SimulatedBroker(disk, clock, false, SETTINGS);
    private final SimulatedClient client = broker.connect();
    private final CommitLog log = broker.shard.log();

    private void cancelInACluster() {
        broker.journal().append(new ClusterChanged(7, 1, List.of(), List.of(), ""));
        for (long first = 0; first < IDS; first += IDS_PER_ENTRY) {
            broker.journal()
                    .append(new DelayCancelled(LongStream.range(first, first + IDS_PER_ENTRY)
                            .mapToObj(sequence -> new DelayCancelled.Cancelled(PRODUCER, sequence, 0))
                            .toList()));
        }
    }

    @Test
    void theLogStaysBoundedAndSaysAllOfThem() {
        cancelInACluster();
        long cancelledBefore = log.endOffset();
        for (int segment = 0; segment < 20; segment++) {
            Filling.fill(broker, client, SEGMENT_BYTES, BODY_BYTES);
            assertThat(log.endOffset() - log.startOffset()).isLessThan(2 * REMEMBERED_BYTES + 4 * SEGMENT_BYTES);
        }
        assertThat(log.startOffset()).isGreaterThan(cancelledBefore);

        SimulatedDisk after = disk.afterPowerLoss();
        try (Catalog catalog = new Catalog(after, "catalog")) {
            catalog.discard();
        }
        Schedule fromTheLog = OpenStore.on(after, clock).state().schedule();
        assertThat(LongStream.range(0, IDS).mapToObj(sequence -> fromTheLog.outcome(PRODUCER, sequence)))
                .containsOnly(Schedule.Outcome.CANCELLED);
    }

    @Test
    void anIdleLogComesToRest() {
        cancelInACluster();
        Filling.fill(broker, client, 8 * SEGMENT_BYTES, BODY_BYTES);
        pass(30);
        long end = log.endOffset();
        pass(60);
        assertThat(log.endOffset()).isEqualTo(end);
    }

    /** Nobody can consume outcomes, so it gains nothing to wait until most of the log is settled. */
    @Test
    void sendingResumesOnAFullDiskWhenAFewSegmentsBehindThemAreConsumed() {
        cancelInACluster();
        int sent = 0;
        while (send(sent) == ErrorCode.OK) sent++;
        pass(30);
        while (send(sent) == ErrorCode.OK) sent++;

        int consumed = (int) (5 * SEGMENT_BYTES / BODY_BYTES);
        client.consume(1, DestinationKind.QUEUE, "orders", "", consumed, reply -> {});
        broker.run();
        client.acknowledge(false, reply -> {}, new long[] {1, 1, consumed});
        pass(60);
        assertThat(send(sent)).isEqualTo(ErrorCode.OK);
    }

    private ErrorCode send(int sequence) {
        List<ErrorCode> answers = new ArrayList<>();
        byte[] message = SimulatedClient.message(7, sequence, new byte[BODY_BYTES], true, 4, 0);
        client.send(client.queue("orders"), message, answers::add);
        while (answers.isEmpty()) broker.advance(20);
        return answers.get(0);
    }

    private void pass(int seconds) {
        for (int second = 0; second < seconds; second++) broker.advance(1_000);
    }
}
