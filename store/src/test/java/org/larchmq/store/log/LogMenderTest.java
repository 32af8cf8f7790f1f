package org.larchmq.store.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/** What another replica sends for damaged bytes changes those bytes and no others. */
class LogMenderTest {
    private static final int ENTRY = 96;
    private static final long FIRST = 64, SECOND = FIRST + ENTRY, THIRD = SECOND + ENTRY, END = THIRD + ENTRY;

    private final SegmentFixture log = new SegmentFixture();
    private final Segment segment = withEntries(log);
    private final SegmentShape shape = SegmentShape.of(segment);
    private final byte[] whole = SegmentFixture.bytesOf(segment);
    private final LogMender mender = new LogMender(log.files, EntryChecksum.crc32c());

    private static Segment withEntries(SegmentFixture log) {
        Segment segment = log.begin(0);
        for (long at = FIRST; at < END; at += ENTRY) SegmentFixture.write(segment, at, LogFixture.MESSAGE, ENTRY, 0);
        segment.force(false);
        return segment;
    }

    private static LogRange second(SegmentShape of) {
        return new LogRange(of, SECOND, THIRD, SegmentFixture.message(of, SECOND, ENTRY));
    }

    private void assertRefused(LogRange range, long flushedOffset) {
        long changes = log.disk.changes();
        assertThatThrownBy(() -> mender.mend(range, flushedOffset)).isInstanceOf(RefusedRange.class);
        assertThat(log.disk.changes()).isEqualTo(changes);
    }

    @Test
    void aMendedEntrySurvivesALossOfPower() {
        for (long seed = 1; seed <= 10; seed++) {
            SegmentFixture own = new SegmentFixture(seed, SegmentFixture.SEGMENT_BYTES);
            Segment damaged = withEntries(own);
            byte[] before = SegmentFixture.bytesOf(damaged);
            own.flip(SECOND, 500);
            new LogMender(own.files, EntryChecksum.crc32c()).mend(second(SegmentShape.of(damaged)), THIRD);
            ByteBuffer after = ByteBuffer.allocate(before.length);
            own.disk.afterPowerLoss().open(damaged.path(), false).read(after, 0);
            assertThat(after.array()).as("seed %d", seed).isEqualTo(before);
        }
    }

    @Test
    void entriesOfAnotherSegmentAreRefused() {
        assertRefused(second(new SegmentShape(0, shape.sizeBytes(), shape.salt() + 1, false)), END);
        assertRefused(second(new SegmentShape(0, 2 * shape.sizeBytes(), shape.salt(), false)), END);
        SegmentShape absent = new SegmentShape(4096, 4096, shape.salt(), false);
        assertRefused(new LogRange(absent, 4160, 4256, SegmentFixture.message(absent, 4160, ENTRY)), Long.MAX_VALUE);
    }

    @Test
    void nothingIsWrittenPastWhatIsFlushed() {
        assertRefused(second(shape), THIRD - 8);
    }

    @Test
    void aRangeWithFewerBytesThanItClaimsIsRefused() {
        assertRefused(new LogRange(shape, SECOND, END, SegmentFixture.message(shape, SECOND, ENTRY)), END);
    }

    /** They would be written over the next entry, which is whole. */
    @Test
    void bytesAfterTheLastEntryAreRefused() {
        for (int more : new int[] {1, 8, EntryFormat.HEADER_BYTES - 1}) {
            ByteBuffer bytes = SegmentFixture.joined(second(shape).bytes(), ByteBuffer.allocate(more));
            assertRefused(new LogRange(shape, SECOND, THIRD, bytes), END);
        }
    }

    /** Of a hole only the header is there: what follows it would be written before its own place. */
    @Test
    void anEntryAfterAHoleIsRefused() {
        ByteBuffer hole = SegmentFixture.entry(shape, FIRST, EntryFormat.HOLE, ENTRY, 0, 0);
        ByteBuffer bytes = SegmentFixture.joined(hole, second(shape).bytes());
        assertRefused(new LogRange(shape, FIRST, THIRD, bytes), END);
    }

    @Test
    void aFillerIsMendedByItsHeader() {
        int rest = (int) (segment.endOffset() - END);
        SegmentFixture.write(segment, END, EntryFormat.FILLER, rest, 0);
        byte[] filled = SegmentFixture.bytesOf(segment);
        log.flip(THIRD, 3);
        log.flip(END, 3);
        ByteBuffer filler = SegmentFixture.entry(shape, END, EntryFormat.FILLER, rest, 1, 0);
        ByteBuffer bytes = SegmentFixture.joined(SegmentFixture.message(shape, THIRD, ENTRY), filler);
        mender.mend(new LogRange(shape, THIRD, segment.endOffset(), bytes), segment.endOffset());
        assertThat(SegmentFixture.bytesOf(segment)).isEqualTo(filled);
    }

    @Test
    void headersAndStrayBytesAreMendedAlone() {
        log.flip(SegmentHeader.SALT, 0);
        log.flip(END + 100, 0);
        assertThat(mender.mendAlone(0, FIRST)).isTrue();
        assertThat(mender.mendAlone(END + 100, END + 101)).isTrue();
        assertThat(SegmentFixture.bytesOf(segment)).isEqualTo(whole);
    }

    @Test
    void entriesAndDeletedSegmentsAreLeftAsTheyAre() {
        long changes = log.disk.changes();
        assertThat(mender.mendAlone(SECOND, THIRD)).as("needs another replica").isFalse();
        assertThat(mender.mendAlone(8192, 8193)).as("needs nothing").isTrue();
        assertThat(log.disk.changes()).isEqualTo(changes);
    }
}
