package org.larchmq.store.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.larchmq.store.io.Disk;
import org.larchmq.store.io.DiskFile;
import org.larchmq.store.io.DiskWrapper;
import org.larchmq.store.io.ReadPace;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.io.StoreError;
import org.larchmq.store.io.StoreException;

/** Blocks of the first segment cannot be read until they are written as a whole, as bad sectors are. */
class UnreadableSectorTest {
    private static final int BLOCK = 4096, ENTRY_BYTES = 144;
    private static final CommitLogSettings SETTINGS =
            new CommitLogSettings(2 << 20, 64 << 10, 1024, 0, 512 << 10, 512, 1024, 4);

    private final SimulatedDisk simulated = new SimulatedDisk(1);
    private final Disk disk = new DiskWrapper(simulated, this::failing);
    private final Set<Long> bad = new TreeSet<>();

    @Test
    void verifyReadsOnAfterAnUnreadableBlock() {
        List<Long> offsets = closedLog(200);
        bad.add(2L * BLOCK);
        VerifyReport report = LogVerifier.verify(disk, "commitlog");
        assertThat(report.entries())
                .isEqualTo(numbersOutside(offsets, 2L * BLOCK).size());
        assertThat(report.faults())
                .extracting(VerifyReport.Fault::description)
                .containsExactly("the disk cannot read a block in this range");
    }

    @Test
    void neighbouringBlocksAreOneFaultWithTheirEntries() {
        List<Long> offsets = closedLog(200);
        bad.addAll(List.of(2L * BLOCK, 3L * BLOCK, 5L * BLOCK));
        List<VerifyReport.Fault> faults = LogVerifier.verify(disk, "commitlog").faults();
        assertThat(faults).hasSize(2);
        VerifyReport.Fault first = faults.get(0);
        assertThat(first.physicalOffset()).isIn(offsets).isBetween(2L * BLOCK - ENTRY_BYTES, 2L * BLOCK);
        assertThat(first.filePosition()).isEqualTo(first.physicalOffset());
        assertThat(first.physicalOffset() + first.bytes()).isIn(offsets).isBetween(4L * BLOCK, 5L * BLOCK);
    }

    @Test
    void anUnreadableHeaderIsOneFault() {
        closedLog(200);
        bad.add(0L);
        assertThat(LogVerifier.verify(disk, "commitlog").faults())
                .extracting(VerifyReport.Fault::physicalOffset)
                .containsExactly(0L);
    }

    @Test
    void repairGivesUpWhatCannotBeRead() {
        List<Long> offsets = closedLog(200);
        bad.add(2L * BLOCK);
        assertThat(repair().lost()).hasSize(1);
        assertThat(LogVerifier.verify(disk, "commitlog").faults()).isEmpty();
        assertThat(recovered()).containsExactlyElementsOf(numbersOutside(offsets, 2L * BLOCK));
    }

    @Test
    void repairReplacesAnUnreadableHeader() {
        List<Long> offsets = closedLog(200);
        bad.add(0L);
        repair();
        assertThat(recovered()).containsExactlyElementsOf(numbersOutside(offsets, 0));
    }

    @Test
    void aDiskThatReadsNothingIsNotOverwritten() {
        closedLog(9000);
        for (long block = 0; block < 512; block++) bad.add(block * BLOCK);
        assertThatThrownBy(this::repair).hasMessageContaining("IO_ERROR");
        bad.clear();
        assertThat(recovered()).hasSize(9000);
    }

    @Test
    void aReplicaHasAnUnreadableBlockReplacedWithEntriesOfAnother() {
        closedLog(200);
        ReplicaLog other = replicaOn(simulated.copy());
        ReplicaLog own = replicaOn(disk);
        bad.addAll(List.of(2L * BLOCK, 5L * BLOCK));
        for (VerifyReport.Fault fault : scrubbed(own)) {
            long from = fault.physicalOffset();
            if (!own.mendAlone(from, from + fault.bytes())) own.mend(other.read(from, 3 * BLOCK));
        }
        assertThat(bad).isEmpty();
        assertThat(scrubbed(own)).isEmpty();
    }

    @Test
    void theScrubReportsAnUnreadableBlockThatHeldOnlyZeros() {
        var settings = new CommitLogSettings(2 << 20, 64 << 10, 4 * BLOCK, 0, 512 << 10, 32 << 10, 1024, 4);
        CommitLog log = LogFixture.create(disk, settings, SegmentHead.NONE);
        LogFixture.recover(log, 0);
        long zeros = LogFixture.append(log, 0, 3 * BLOCK);
        LogFixture.flush(log);
        ReplicaLog replica = log.replica();
        bad.add((long) BLOCK);
        assertThat(scrubbed(replica))
                .extracting(VerifyReport.Fault::physicalOffset)
                .containsExactly(zeros);
    }

    @Test
    void aSegmentWithTooManyUnreadableBlocksIsNotTakenForADamagedHeader() {
        closedLog(9000);
        ReplicaLog own = replicaOn(disk);
        for (long block = 1; block < 300; block++) bad.add(block * BLOCK);
        assertThat(scrubbed(own)).isNotEmpty().allSatisfy(fault -> {
            long from = fault.physicalOffset();
            assertThat(own.mendAlone(from, from + fault.bytes())).isFalse();
        });
    }

    private static ReplicaLog replicaOn(Disk on) {
        CommitLog log = LogFixture.create(on, SETTINGS, SegmentHead.NONE);
        LogFixture.recover(log, 0);
        return log.replica();
    }

    private static List<VerifyReport.Fault> scrubbed(ReplicaLog log) {
        List<VerifyReport.Fault> found = new ArrayList<>();
        log.scrubCommitted().run(ReadPace.NONE, found::add);
        return found;
    }

    private List<Long> closedLog(int messages) {
        CommitLog log = LogFixture.create(simulated, SETTINGS, SegmentHead.NONE);
        LogFixture.recover(log, 0);
        List<Long> offsets = LongStream.range(0, messages)
                .mapToObj(number -> LogFixture.append(log, number, 100))
                .toList();
        log.close();
        return offsets;
    }

    private RepairReport repair() {
        return LogRepair.repair(disk, "commitlog", SETTINGS, 0, lost -> {});
    }

    private List<Long> recovered() {
        return LogFixture.recover(LogFixture.create(disk, SETTINGS, SegmentHead.NONE), 0);
    }

    private static List<Long> numbersOutside(List<Long> offsets, long block) {
        return LongStream.range(0, offsets.size())
                .filter(n -> offsets.get((int) n) + ENTRY_BYTES <= block || offsets.get((int) n) >= block + BLOCK)
                .boxed()
                .toList();
    }

    private DiskFile failing(DiskFile file) {
        return new DiskWrapper.File(file) {
            @Override
            public int read(ByteBuffer destination, long position) {
                touch(file, false, position, destination.remaining());
                return super.read(destination, position);
            }

            @Override
            public void write(ByteBuffer source, long position) {
                touch(file, true, position, source.remaining());
                super.write(source, position);
            }
        };
    }

    private void touch(DiskFile file, boolean writes, long from, int bytes) {
        if (!file.path().endsWith(Segment.fileName(0))) return;
        if (writes) bad.removeIf(block -> from <= block && block + BLOCK <= from + bytes);
        if (bad.stream().anyMatch(block -> from < block + BLOCK && block < from + bytes)) {
            throw new StoreException(StoreError.IO_ERROR, file.path(), from, "", null);
        }
    }
}
