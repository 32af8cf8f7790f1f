package org.larchmq.store.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.larchmq.checker.waiting.Await;
import org.larchmq.store.io.Disk;
import org.larchmq.store.io.DiskFile;
import org.larchmq.store.io.RecordingDisk;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.io.StoreError;
import org.larchmq.store.io.StoreException;

class SegmentFilesTest {
    private static final String LOG = "commitlog";
    private static final int BYTES = 4096;

    private final SimulatedDisk simulated = new SimulatedDisk(1);
    private final RecordingDisk disk = new RecordingDisk(simulated);
    private final Random salts = new Random(5);

    @Test
    void segmentsAreFoundInOrderWithSaltAndFlags() {
        SegmentFiles files = open(disk);
        for (int i = 0; i < 5; i++)
            files.begin(files.create(i * BYTES, 512), i % 2 == 1).force(true);
        long[] before = salts(files);
        SegmentFiles again = open(simulated.afterPowerLoss());
        assertThat(salts(again)).isEqualTo(before).doesNotHaveDuplicates();
        for (int i = 0; i < 5; i++) {
            assertThat(again.all()[i].baseOffset()).isEqualTo(i * BYTES);
            assertThat(again.all()[i].mayBeFirst()).isEqualTo(i % 2 == 0);
            assertThat(again.hasValidHeader(again.all()[i])).isTrue();
        }
    }

    @Test
    void anOffsetBelongsToTheSegmentThatHoldsIt() {
        SegmentFiles files = open(disk);
        for (int i = 0; i < 20; i++) if (i != 7) files.begin(files.create(i * BYTES, 512), false);
        for (long offset = -8; offset < 21 * BYTES; offset += 8) {
            Segment found = files.find(offset);
            boolean held = offset >= 0 && offset < 20 * BYTES && offset / BYTES != 7;
            if (held) assertThat(found.baseOffset()).isEqualTo(offset / BYTES * BYTES);
            else assertThat(found).as("offset %d", offset).isNull();
        }
    }

    @Test
    void onlyNamesThatTheLogWritesAreSegments() {
        assertThat(Segment.baseOffsetOf(Segment.fileName(4096))).isEqualTo(4096);
        assertThat(Segment.baseOffsetOf(Segment.fileName(Long.MAX_VALUE))).isEqualTo(Long.MAX_VALUE);
        for (String name : List.of(
                "closed",
                "spare-1",
                "0000000000000004096.log", // one digit is missing
                "000000000000000004096.log",
                "99999999999999999999.log",
                "00000000000000004096.log.bak",
                "00000000000000004096",
                "-0000000000000004096.log")) {
            assertThat(Segment.baseOffsetOf(name)).as(name).isEqualTo(-1);
        }
    }

    @Test
    void aStrayFileDoesNotKeepTheLogFromOpening() {
        SegmentFiles files = open(disk);
        files.begin(files.create(0, 512), false);
        for (String stray : List.of("0000000000000004096.log", "00000000000000004097.log", "notes.txt")) {
            disk.open(LOG + "/" + stray, true).close();
        }
        assertThat(open(disk).all()).hasSize(1);
    }

    @Test
    void aSegmentOfAnotherVersionIsNamedAndNothingStaysOpen() {
        SegmentFiles files = open(disk);
        for (int i = 0; i < 3; i++) files.begin(files.create(i * BYTES, 512), false);
        files.close();
        ByteBuffer header = SegmentHeader.encode(BYTES, BYTES, 0, 1, EntryChecksum.crc32c());
        header.putInt(SegmentHeader.VERSION, 3);
        header.putInt(SegmentHeader.CRC, EntryChecksum.crc32c().of(header, 4, 64));
        try (DiskFile file = disk.open(LOG + "/" + Segment.fileName(BYTES), false)) {
            file.write(header.clear(), 0);
        }
        assertThatThrownBy(() -> open(disk))
                .hasMessageContaining("UNSUPPORTED_FORMAT")
                .hasMessageContaining("version 3")
                .hasMessageContaining(Segment.fileName(BYTES));
        assertThat(disk.openFiles()).isZero();
    }

    @Test
    void aLogThatCannotBeReadAtAnyStepLeavesNoFileOpen() {
        CommitLog log = LogFixture.open(simulated);
        LogFixture.appendFlushed(log, 0, 100);
        log.close();
        for (String step : List.of("sync", "open", "read " + LOG + "/" + Segment.fileName(2 * BYTES), "read")) {
            disk.refuse(step, StoreError.IO_ERROR);
            assertThatThrownBy(() -> LogFixture.create(disk)).isInstanceOf(StoreException.class);
            assertThat(disk.openFiles()).as(step).isZero();
        }
    }

    @Test
    void aUsedFileThatCannotBeOpenedIsNotTakenForANewOneLater() {
        SegmentFiles files = open(disk);
        files.begin(fullOf(files, 0, (byte) 0x77), false);
        files.begin(files.create(BYTES, BYTES), false);
        files.deleteFirst(1, true);
        disk.refuse("open " + LOG + "/" + Segment.fileName(2 * BYTES), StoreError.TOO_MANY_OPEN_FILES);
        assertThatThrownBy(() -> files.create(2 * BYTES, 512)).hasMessageContaining("TOO_MANY_OPEN_FILES");
        assertThat(simulated.paths()).as("no half-made segment").hasSize(1);

        Segment created = files.create(2 * BYTES, BYTES);
        ByteBuffer rest = ByteBuffer.allocate(BYTES - 64);
        created.read(rest, created.firstEntryOffset());
        boolean zero = Arrays.equals(rest.array(), new byte[BYTES - 64]);
        assertThat(created.isRecycled())
                .as("what is not zero is said to be old")
                .isEqualTo(!zero);
    }

    @Test
    void aLeftoverThatCouldNotBeDeletedIsUsedAsAnOldFile() {
        SegmentFiles files = open(disk);
        files.begin(fullOf(files, 0, (byte) 0x77), false);
        files.begin(files.create(BYTES, BYTES), false);
        files.deleteFirst(1, true);
        String path = LOG + "/" + Segment.fileName(2 * BYTES);
        disk.refuse("write " + path, StoreError.IO_ERROR).refuse("delete " + path, StoreError.IO_ERROR);
        assertThatThrownBy(() -> files.create(2 * BYTES, 512))
                .satisfies(e -> assertThat(e.getSuppressed()).hasSize(1));
        assertThat(files.create(2 * BYTES, 512).isRecycled()).isTrue();
    }

    @Test
    void aDeletionThatWasNotMadeDurableIsMadeSoBeforeTheNextOne() {
        for (int seed = 1; seed <= 50; seed++) {
            SimulatedDisk failing = new SimulatedDisk(seed);
            RecordingDisk recorded = new RecordingDisk(failing);
            CommitLog log = LogFixture.open(recorded);
            LogFixture.appendFlushed(log, 0, 200);
            long first = log.segmentEnd(0);
            recorded.refuse("sync", StoreError.TOO_MANY_OPEN_FILES);
            log.deleteSegmentsBefore(first);
            failing.losePowerAtWrite(seed % 3 + 1);
            try {
                log.deleteSegmentsBefore(first + 2 * BYTES);
            } catch (org.larchmq.store.io.PowerLoss lost) {
                // at any step
            }
            List<Long> found = LogFixture.recover(LogFixture.create(failing.afterPowerLoss()), 0);
            assertThat(found).as("seed %d", seed).endsWith(199L);
        }
    }

    @Test
    void aRetiredFileIsNotUsedAgainBeforeItsOldNameIsGoneForGood() throws Exception {
        SegmentFiles files = open(disk);
        for (int i = 0; i < 2; i++) files.begin(files.create(i * BYTES, BYTES), false);
        disk.forget();
        Thread creator = new Thread(() -> files.create(2 * BYTES, 512));
        disk.before("sync", () -> {
            creator.start();
            Await.until("the creator waits", () -> creator.getState() == Thread.State.BLOCKED || !creator.isAlive());
        });
        files.deleteFirst(1, true);
        creator.join(60_000);
        assertThat(disk.changes())
                .startsWith(
                        "rename " + LOG + "/" + Segment.fileName(0) + " to " + LOG + "/spare-1",
                        "sync " + LOG,
                        "rename " + LOG + "/spare-1 to " + LOG + "/" + Segment.fileName(2 * BYTES));
    }

    @Test
    void atMostTwoWholeFilesAreKeptForLater() {
        SegmentFiles files = open(disk);
        files.begin(files.create(0, 512), false); // not whole: it is never kept
        for (int i = 1; i < 6; i++) files.begin(files.create(i * BYTES, BYTES), false);
        files.deleteFirst(5, true);
        assertThat(disk.list(LOG)).containsExactly(Segment.fileName(5 * BYTES), "spare-1", "spare-2");
        files.deleteSpares();
        assertThat(disk.list(LOG)).containsExactly(Segment.fileName(5 * BYTES));
    }

    @Test
    void aSegmentThatCannotBeDeletedStaysInTheList() {
        SegmentFiles files = open(disk);
        for (int i = 0; i < 3; i++) files.begin(files.create(i * BYTES, BYTES), false);
        disk.refuse("delete", StoreError.IO_ERROR);
        assertThatThrownBy(() -> files.deleteFirst(2, false)).isInstanceOf(StoreException.class);
        assertThat(files.all()).hasSize(3);
        files.deleteFirst(2, false);
        assertThat(files.all()).hasSize(1);
    }

    private SegmentFiles open(Disk on) {
        SegmentFiles files = new SegmentFiles(on, LOG, BYTES, salts::nextLong);
        files.load();
        return files;
    }

    private static Segment fullOf(SegmentFiles files, long baseOffset, byte value) {
        Segment segment = files.create(baseOffset, BYTES);
        byte[] bytes = new byte[BYTES - 64];
        Arrays.fill(bytes, value);
        segment.write(ByteBuffer.wrap(bytes), segment.firstEntryOffset());
        return segment;
    }

    private static long[] salts(SegmentFiles files) {
        return Arrays.stream(files.all()).mapToLong(Segment::salt).toArray();
    }
}
