package org.larchmq.store.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.io.StoreError;
import org.larchmq.store.io.StoreException;
import org.larchmq.store.log.ReplicaFixture.Replica;

/** A log with damage before its checkpoint says of its epochs what a whole log says, or that it cannot tell. */
class DamagedEpochsTest {
    private static final int LAST_EPOCH = 10;

    private final Replica leader = ReplicaFixture.open(new SimulatedDisk(1));
    private final ReplicaLog whole = leader.copy();
    private final List<LogRange> entries = writeEvenEpochs();

    /** Epoch 6 has one entry, and the others reach over the ends of segments. */
    private List<LogRange> writeEvenEpochs() {
        Random random = new Random(1);
        for (int epoch = 2; epoch <= LAST_EPOCH; epoch += 2) {
            ReplicaFixture.lead(leader, epoch);
            if (epoch != 6) ReplicaFixture.write(leader, random, 8);
        }
        leader.flush();
        List<LogRange> all = new ArrayList<>();
        for (LogRange next = whole.read(0, 1); next != null; next = whole.read(next.to(), 1)) all.add(next);
        return all;
    }

    private static void damage(SimulatedDisk disk, LogRange entry) {
        long base = entry.segment().baseOffset();
        disk.flipBit("commitlog/" + Segment.fileName(base), (entry.from() - base) * Byte.SIZE);
    }

    private Replica openWithDamaged(List<LogRange> damaged) {
        SimulatedDisk disk = leader.disk().copy().afterProcessDeath();
        damaged.forEach(entry -> damage(disk, entry));
        return ReplicaFixture.openFrom(disk, whole.endOffset());
    }

    /** Every run of 1, 2, 3 and 15 entries, except those with the last entry. */
    private List<List<LogRange>> runs() {
        List<List<LogRange>> runs = new ArrayList<>();
        for (int count : new int[] {1, 2, 3, 15}) {
            for (int first = 0; first + count < entries.size(); first++)
                runs.add(entries.subList(first, first + count));
        }
        return runs;
    }

    private static String describe(List<LogRange> run) {
        return run.size() + " corrupt entries from " + run.get(0).from();
    }

    private static <T> void assertRightOrRefused(Supplier<T> answer, T right, String as) {
        try {
            assertThat(answer.get()).as(as).isEqualTo(right);
        } catch (StoreException e) {
            assertThat(e.error()).as(as).isEqualTo(StoreError.DAMAGED_ENTRY);
        }
    }

    @Test
    void noEntryIsGivenAnotherEpoch() {
        for (List<LogRange> run : runs()) {
            ReplicaLog log = openWithDamaged(run).copy();
            for (LogRange entry : entries) {
                assertRightOrRefused(() -> log.epochBefore(entry.to()), whole.epochBefore(entry.to()), describe(run));
            }
        }
    }

    @Test
    void noEpochIsGivenAnotherEnd() {
        for (List<LogRange> run : runs()) {
            ReplicaLog log = openWithDamaged(run).copy();
            for (int epoch = LAST_EPOCH; epoch > 0; epoch--) {
                int asked = epoch;
                assertRightOrRefused(() -> log.endOf(asked), whole.endOf(asked), describe(run));
            }
        }
    }

    @Test
    void mendingTheDamageThatIsNamedBringsEveryAnswerBack() {
        for (List<LogRange> run : runs()) {
            ReplicaLog log = openWithDamaged(run).copy();
            for (int epoch = LAST_EPOCH; epoch > 0; epoch--) {
                for (int i = 0; i < run.size(); i++)
                    log.damageAtEndOf(epoch).ifPresent(at -> log.mend(whole.read(at, 1)));
                assertThat(log.endOf(epoch)).as(describe(run)).isEqualTo(whole.endOf(epoch));
            }
            for (LogRange entry : entries) {
                assertThat(log.epochBefore(entry.to())).as(describe(run)).isEqualTo(whole.epochBefore(entry.to()));
            }
        }
    }

    @Test
    void anEntryOfAnotherReplicaIsFoundOrDamageIsNamed() {
        for (List<LogRange> run : runs()) {
            ReplicaLog log = openWithDamaged(run).copy();
            for (LogRange entry : entries) {
                int epoch = whole.epochBefore(entry.to());
                if (!log.hasEntry(epoch, entry.to()))
                    assertThat(log.damageAtEndOf(epoch)).as(describe(run)).isPresent();
                assertThat(log.hasEntry(epoch - 2, entry.to()))
                        .as(describe(run))
                        .isFalse();
            }
        }
    }

    @Test
    void damageInsideOneEpochHidesNothing() {
        for (List<LogRange> run : runs()) {
            long from = run.get(0).from(), to = run.get(run.size() - 1).to();
            if (whole.epochBefore(from - SegmentHeader.HEADER_BYTES) != whole.epochBefore(to + 1)) continue;
            ReplicaLog log = openWithDamaged(run).copy();
            for (int epoch = 0; epoch <= LAST_EPOCH; epoch++) {
                assertThat(log.damageAtEndOf(epoch)).as(describe(run)).isEmpty();
            }
        }
    }

    /** Only this log may have the entry, and its replica gives it to others when it has heard that it is committed. */
    @Test
    void aDamagedFirstEntryOfAnEpochIsKnownByTheNextOne() {
        LogRange first = whole.read(whole.endOf(2).endOffset(), 1);
        assertThat(openWithDamaged(List.of(first)).copy().hasEntry(4, first.to()))
                .isTrue();
    }

    @Test
    void damageIsForgottenWithItsSegment() {
        LogRange first = whole.read(whole.endOf(2).endOffset(), 1);
        Replica replica = openWithDamaged(List.of(first));
        assertThat(replica.copy().damageAtEndOf(2)).isEqualTo(OptionalLong.of(first.from()));
        replica.log().deleteSegmentsBefore(whole.endOf(8).endOffset());
        assertThat(replica.copy().startOffset()).isGreaterThan(first.to());
        assertThat(replica.copy().endOf(2).epoch()).isEqualTo(-1);
    }

    /** A replica names that epoch in every vote and every fetch. */
    @Test
    void theLastEpochIsKnownWhenTheLogGoesBadAfterTheStart() {
        Replica replica = openWithDamaged(List.of());
        for (LogRange entry : entries) damage(replica.disk(), entry);
        assertThat(replica.copy().epochBefore(whole.endOffset())).isEqualTo(LAST_EPOCH);
    }
}
