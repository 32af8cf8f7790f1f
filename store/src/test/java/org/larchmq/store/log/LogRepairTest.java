package org.larchmq.store.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.larchmq.store.io.DiskFile;
import org.larchmq.store.io.PowerLoss;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.log.RepairReport.LostRange;

class LogRepairTest {
    private static final int MESSAGES = 200, SEGMENT_BYTES = 4096;

    @Test
    void repairCostsTheDamagedMessagesAndNoOthers() {
        for (int seed = 1; seed <= 150; seed++) {
            Random random = new Random(seed);
            SimulatedDisk disk = new SimulatedDisk(seed);
            List<Long> offsets = closedLog(disk);
            Set<Long> damaged = new TreeSet<>();
            for (int i = 1 + random.nextInt(8); i > 0; i--) {
                int message = random.nextInt(MESSAGES);
                if (damaged.add((long) message))
                    flip(disk, offsets.get(message) + random.nextInt(140), random.nextInt(8));
            }
            RepairReport report = repair(disk);
            assertThat(report.lost()).as("seed %d", seed).isNotEmpty();
            assertThat(recovered(disk)).as("seed %d", seed).containsExactlyElementsOf(numbersWithout(damaged));
            assertThat(LogVerifier.verify(disk, "commitlog").faults()).isEmpty();
        }
    }

    @Test
    void nothingIsGivenUpInAnUndamagedLog() {
        SimulatedDisk disk = new SimulatedDisk(1);
        closedLog(disk);
        long changes = disk.changes();
        assertThat(repair(disk).lost()).isEmpty();
        assertThat(LogVerifier.verify(disk, "commitlog").entries()).isEqualTo(MESSAGES);
        assertThat(disk.changes() - changes)
                .as("beside the flushes of the directory")
                .isEqualTo(2);
    }

    @Test
    void aFileThatWasCutShortCostsWhatItHadBehindTheCut() {
        SimulatedDisk disk = new SimulatedDisk(1);
        List<Long> offsets = closedLog(disk);
        long cut = offsets.get(50);
        try (DiskFile file = disk.open(file(cut), false)) {
            file.truncate(cut % SEGMENT_BYTES + 60);
        }
        assertThat(repair(disk).lost())
                .singleElement()
                .satisfies(lost -> assertThat(lost.physicalOffset()).isEqualTo(cut));
        Set<Long> gone = new HashSet<>();
        for (long i = 50; offsets.get((int) i) / SEGMENT_BYTES == cut / SEGMENT_BYTES; i++) gone.add(i);
        assertThat(recovered(disk)).containsExactlyElementsOf(numbersWithout(gone));
    }

    @Test
    void aRepairThatWasCutShortIsTakenUpAgainAndEveryLossIsTold() {
        for (int step = 1; step <= 25; step++) {
            SimulatedDisk disk = new SimulatedDisk(step);
            List<Long> offsets = closedLog(disk);
            for (int message : new int[] {10, 11, 90}) flip(disk, offsets.get(message) + 50, 1);
            disk.delete(file(2 * SEGMENT_BYTES));
            disk.syncDirectory("commitlog");
            Set<Long> told = new TreeSet<>();
            disk.losePowerAtWrite(step);
            try {
                repair(disk, told);
            } catch (PowerLoss lost) {
                // at this step
            }
            SimulatedDisk restarted = disk.afterPowerLoss();
            repair(restarted, told);
            Set<Long> gone = new TreeSet<>(Set.of(10L, 11L, 90L));
            for (long i = 0; i < MESSAGES; i++) if (offsets.get((int) i) / SEGMENT_BYTES == 2) gone.add(i);
            assertThat(recovered(restarted)).as("step %d", step).containsExactlyElementsOf(numbersWithout(gone));
            assertThat(told).contains(offsets.get(10), offsets.get(90), 2L * SEGMENT_BYTES + 64);
        }
    }

    /** After it the first segments may be deleted: what is left must begin with a whole head. */
    @Test
    void aSegmentWithoutAHeadIsNotTakenForOneWithAHeadAfterItsHeaderWasDamaged() {
        int checked = 0;
        for (int segment = 1; segment < 12; segment++) {
            for (boolean missing : new boolean[] {false, true}) {
                SimulatedDisk disk = new SimulatedDisk(segment);
                CommitLog log = LogFixture.create(disk, LogFixture.SMALL, LogRepairTest::writeHead);
                log.recover(0, (offset, size, type, epoch, millis, payload) -> {});
                LogFixture.appendFlushed(log, 0, MESSAGES);
                log.close();
                long base = (long) segment * SEGMENT_BYTES;
                if (missing) disk.delete(file(base));
                else disk.flipBit(file(base), 100);
                repair(disk);
                CommitLog repaired = LogFixture.create(disk, LogFixture.SMALL, LogRepairTest::writeHead);
                LogFixture.recover(repaired, 0);
                repaired.deleteSegmentsBefore(base);
                if (repaired.startOffset() == 0) continue;
                checked++;
                assertThat(repaired.startOffset()).as("segment %d", segment).isLessThan(base);
                if (missing) continue; // it may have had a part of that head
                List<Byte> types = new ArrayList<>();
                CommitLog last = LogFixture.create(disk.afterProcessDeath(), LogFixture.SMALL, SegmentHead.NONE);
                last.recover(0, (offset, size, type, epoch, millis, payload) -> types.add(type));
                assertThat(types.subList(0, 12)).as("segment %d", segment).containsOnly((byte) 7);
            }
        }
        assertThat(checked).isGreaterThan(5);
    }

    /** Twelve entries that take more than one segment. */
    private static void writeHead(CommitLog log) {
        for (int i = 0; i < 12; i++) {
            log.begin((byte) 7, 400, 0).putLong(-1);
            log.end();
        }
    }

    /** With segments of 256 MiB, five missing ones are a gap that no single file can fill. */
    @Test
    void aGapOfManyGibibytesIsBridged() {
        SimulatedDisk disk = new SimulatedDisk(1);
        CommitLog log = LogFixture.open(disk);
        LogFixture.appendFlushed(log, 0, 3);
        log.close();
        disk.delete("commitlog/closed");
        long far = 9L << 30;
        try (SegmentFiles files = new SegmentFiles(disk, "commitlog", SEGMENT_BYTES, () -> 5)) {
            files.load();
            Segment behind = files.create(far, 1024);
            LogFixture.writeEntry(behind, behind.firstEntryOffset(), 8, 0);
            behind.force(true);
        }
        assertThat(LogVerifier.verify(disk, "commitlog").faults()).isNotEmpty();
        RepairReport report = repair(disk);
        long lost = report.lost().stream().mapToLong(LostRange::bytes).sum();
        assertThat(lost).isBetween(far - (1 << 20), far);
        assertThat(LogVerifier.verify(disk, "commitlog").faults()).isEmpty();
        assertThat(recovered(disk)).containsExactly(0L, 1L, 2L, far + 64);
    }

    @Test
    void damageBelowTheCheckpointIsGivenUpOnlyWhenTheCheckpointIsKnown() {
        SimulatedDisk disk = new SimulatedDisk(1);
        CommitLog log = LogFixture.open(disk);
        List<Long> offsets = LogFixture.appendFlushed(log, 0, 10);
        long checkpoint = log.endOffset();
        SimulatedDisk restarted = disk.afterProcessDeath();
        flip(restarted, offsets.get(9) + 50, 0);
        assertThat(repair(restarted).lost()).as("it may be a torn tail").isEmpty();
        RepairReport report = LogRepair.repair(restarted, "commitlog", LogFixture.SMALL, checkpoint, lost -> {});
        assertThat(report.lost()).hasSize(1);
        assertThat(LogFixture.recover(LogFixture.create(restarted), checkpoint)).isEmpty();
    }

    private static RepairReport repair(SimulatedDisk disk) {
        return LogRepair.repair(disk, "commitlog", LogFixture.SMALL, 0, lost -> {});
    }

    private static void repair(SimulatedDisk disk, Set<Long> told) {
        LogRepair.repair(disk, "commitlog", LogFixture.SMALL, 0, lost -> told.add(lost.physicalOffset()));
    }

    private static List<Long> closedLog(SimulatedDisk disk) {
        CommitLog log = LogFixture.open(disk);
        List<Long> offsets = LogFixture.appendFlushed(log, 0, MESSAGES);
        log.close();
        return offsets;
    }

    private static List<Long> recovered(SimulatedDisk disk) {
        return LogFixture.recover(LogFixture.create(disk), 0);
    }

    private static List<Long> numbersWithout(Set<Long> gone) {
        return LongStream.range(0, MESSAGES)
                .filter(n -> !gone.contains(n))
                .boxed()
                .toList();
    }

    private static String file(long physicalOffset) {
        return "commitlog/" + Segment.fileName(physicalOffset / SEGMENT_BYTES * SEGMENT_BYTES);
    }

    private static void flip(SimulatedDisk disk, long physicalOffset, int bit) {
        disk.flipBit(file(physicalOffset), physicalOffset % SEGMENT_BYTES * 8 + bit);
    }

    @Test
    void aLogIsReadFromACheckpointInsideWhatWasGivenUp() {
        SimulatedDisk disk = new SimulatedDisk(1);
        List<Long> offsets = closedLog(disk);
        long checkpoint = offsets.get(40);
        flip(disk, offsets.get(39) + 50, 0);
        flip(disk, checkpoint + 50, 0);
        LogRepair.repair(disk, "commitlog", LogFixture.SMALL, checkpoint, lost -> {});
        assertThat(LogFixture.recover(LogFixture.create(disk), checkpoint)).startsWith(41L);
    }

    @Test
    void aMissingLastFileIsFoundAndGivenUp() {
        SimulatedDisk disk = new SimulatedDisk(1);
        List<Long> offsets = closedLog(disk);
        long base = offsets.get(MESSAGES - 1) / SEGMENT_BYTES * SEGMENT_BYTES;
        disk.delete(file(base));
        assertThat(LogVerifier.verify(disk, "commitlog").faults()).isNotEmpty();
        assertThat(repair(disk).lost()).isNotEmpty();
        assertThat(recovered(disk))
                .hasSize((int) offsets.stream().filter(at -> at < base).count());
    }

    @Test
    void aBatchThatWasTornInItsMiddleIsLeftToRecovery() {
        SimulatedDisk disk = new SimulatedDisk(1);
        CommitLog log = LogFixture.open(disk);
        LogFixture.appendFlushed(log, 0, 10);
        long torn = LogFixture.append(log, 10, 100);
        LogFixture.append(log, 11, 100);
        log.write();
        SimulatedDisk restarted = disk.afterProcessDeath();
        flip(restarted, torn + 50, 0);
        assertThat(LogVerifier.verify(restarted, "commitlog").faults()).isEmpty();
        assertThat(repair(restarted).lost()).isEmpty();
        assertThat(recovered(restarted)).hasSize(10);
    }

    @Test
    void theOnlyFileIsMissedToo() {
        SimulatedDisk disk = new SimulatedDisk(1);
        CommitLog log = LogFixture.open(disk);
        LogFixture.appendFlushed(log, 0, 3);
        log.close();
        disk.delete(file(0));
        assertThat(LogVerifier.verify(disk, "commitlog").faults()).isNotEmpty();
        assertThat(repair(disk).lost()).isNotEmpty();
        assertThat(recovered(disk)).isEmpty();
    }
}
