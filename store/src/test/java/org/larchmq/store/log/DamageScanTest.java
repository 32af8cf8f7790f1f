package org.larchmq.store.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Repair gives up what the scan names: it must name all that was flushed and is bad, and no whole entry. */
class DamageScanTest {
    private static final int ENTRY = 96;
    /** So many entries fill a segment exactly. */
    private static final int FULL = 42;

    private SegmentFixture log = new SegmentFixture();

    /** Begins a segment whose entries all say that the log was flushed up to an offset. */
    private void segment(long base, int entries, long flushedOffset) {
        Segment segment = log.begin(base);
        long at = segment.firstEntryOffset();
        for (int i = 0; i < entries; i++) {
            at = SegmentFixture.write(segment, at, LogFixture.MESSAGE, ENTRY, flushedOffset);
        }
    }

    private DamageScan.Result scan(long oldestNeeded, long knownFlushed) {
        LogScanner scanner = new LogScanner(EntryChecksum.crc32c());
        return new DamageScan(log.files, scanner, "commitlog").run(oldestNeeded, knownFlushed);
    }

    private List<String> damages(long knownFlushed) {
        return named(scan(LogNeeds.ANYWHERE, knownFlushed));
    }

    private static List<String> named(DamageScan.Result result) {
        return result.damages().stream()
                .map(damage -> (damage.segment() == null ? "missing " : "") + damage.from() + "-" + damage.to())
                .toList();
    }

    @Test
    void exactlyTheRunsOfBadEntriesAreNamed() {
        for (long seed = 1; seed <= 50; seed++) {
            Random random = new Random(seed);
            log = new SegmentFixture(seed, SegmentFixture.SEGMENT_BYTES);
            List<String> runs = new ArrayList<>();
            long whole = 0;
            for (long base = 0; base < 3 * 4096; base += 4096) {
                segment(base, FULL, 0);
                long runFrom = -1;
                for (long at = base + 64; at < base + 4096; at += ENTRY) {
                    if (random.nextInt(4) == 0) {
                        log.flip(at, random.nextInt(ENTRY * Byte.SIZE));
                        if (runFrom < 0) runFrom = at;
                        continue;
                    }
                    if (runFrom >= 0) runs.add(runFrom + "-" + at);
                    runFrom = -1;
                    whole++;
                }
                if (runFrom >= 0) runs.add(runFrom + "-" + (base + 4096));
            }
            DamageScan.Result result = scan(LogNeeds.ANYWHERE, 3 * 4096);
            assertThat(named(result)).as("seed %d", seed).isEqualTo(runs);
            assertThat(result.entries()).as("seed %d", seed).isEqualTo(whole);
            assertThat(result.validBytes()).as("seed %d", seed).isEqualTo(whole * ENTRY);
        }
    }

    /** A hole in a torn batch could make a commit count without its messages. */
    @Test
    void badBytesAreATornTailUnlessProvenFlushed() {
        segment(0, 5, 0);
        log.flip(160, 500);
        assertThat(damages(160)).isEmpty();
        assertThat(damages(256)).as("by the checkpoint").containsExactly("160-256");
        SegmentFixture.write(log.files.last(), 544, LogFixture.MESSAGE, ENTRY, 160);
        assertThat(damages(0)).isEmpty();
        SegmentFixture.write(log.files.last(), 640, EntryFormat.WATERMARK, EntryFormat.HEADER_BYTES, 256);
        assertThat(damages(0)).as("by a later entry").containsExactly("160-256");
    }

    @Test
    void flushedEntriesThatReadAsZerosAreNamed() {
        segment(0, 2, 0);
        assertThat(damages(256)).isEmpty();
        assertThat(damages(448)).containsExactly("256-448");
        segment(4096, 1, 4096);
        assertThat(damages(0)).as("the next segment goes on").containsExactly("256-4096");
    }

    @Test
    void aSegmentThatWasOnlyPreparedProvesNothing() {
        segment(0, 2, 0);
        segment(8192, 0, 0);
        DamageScan.Result result = scan(LogNeeds.ANYWHERE, 256);
        assertThat(result.damages()).isEmpty();
        assertThat(result.endOffset()).isEqualTo(256);
    }

    @Test
    void aMissingFileProvesThatAllBeforeItWasFlushed() {
        segment(0, FULL, 0);
        segment(8192, 1, 0);
        log.flip(160, 500);
        assertThat(damages(0)).containsExactly("160-256", "missing 4096-8192");
    }

    @Test
    void firstFilesAreMissedOnlyWhenTheyAreNeeded() {
        segment(8192, 1, 0);
        assertThat(named(scan(8192, 0))).isEmpty();
        assertThat(named(scan(4160, 0))).containsExactly("missing 4096-8192");
    }

    /** Repair makes a file for it, which needs room for a header and a hole. */
    @Test
    void aMissingLastFileIsLongEnoughForAHole() {
        segment(0, FULL, 0);
        assertThat(damages(4096)).isEmpty();
        assertThat(damages(4160)).containsExactly("missing 4096-4200");
        assertThat(damages(5000)).containsExactly("missing 4096-5000");
    }
}
