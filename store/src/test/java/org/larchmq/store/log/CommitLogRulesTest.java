package org.larchmq.store.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.io.StoreError;
import org.larchmq.store.io.StoreException;

/** What a caller may do in which order, and what the log answers when it does not keep to it. */
class CommitLogRulesTest {
    private final SimulatedDisk disk = new SimulatedDisk(1);

    @Test
    void nothingWorksBeforeRecoveryAndRecoveryWorksOnce() {
        CommitLog log = LogFixture.create(disk);
        assertThatThrownBy(() -> log.begin((byte) 1, 8, 0)).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(log::write).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(log::force).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(log::scrub).isInstanceOf(IllegalStateException.class);
        LogFixture.recover(log, 0);
        assertThatThrownBy(() -> LogFixture.recover(log, 0)).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void recoveryBeginsOnlyWhereAnEntryCanBegin() {
        assertThatThrownBy(() -> LogFixture.recover(LogFixture.create(disk), 12))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("12");
    }

    @Test
    void anEntryIsEndedBeforeTheNextOneBegins() {
        CommitLog log = LogFixture.open(disk);
        assertThatThrownBy(log::end).isInstanceOf(IllegalStateException.class);
        log.begin((byte) 1, 8, 0);
        assertThatThrownBy(() -> log.begin((byte) 1, 8, 0)).isInstanceOf(IllegalStateException.class);
        log.end();
        assertThatThrownBy(log::end).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void anEntryThatWasOnlyBegunIsNeitherWrittenNorHidesTheOthers() {
        CommitLog log = LogFixture.open(disk);
        LogFixture.append(log, 1, 100);
        log.begin(LogFixture.MESSAGE, 100, 0).putLong(2);
        LogFixture.flush(log);
        log.close();
        CommitLog again = LogFixture.create(disk);
        assertThat(again.wasCleanlyClosed()).isFalse();
        assertThat(LogFixture.recover(again, 0)).containsExactly(1L);
    }

    @Test
    void theLargestPayloadIsTakenAndOneByteMoreIsNot() {
        CommitLog log = LogFixture.open(disk);
        int largest = log.maxPayloadBytes();
        assertThat(log.begin((byte) 1, largest, 0).remaining()).isEqualTo(largest);
        log.end();
        assertThat(log.begin((byte) 1, 0, 0).remaining()).isZero();
        log.end();
        assertError(StoreError.ENTRY_TOO_LARGE, () -> log.begin((byte) 1, largest + 1, 0));
        assertError(StoreError.ENTRY_TOO_LARGE, () -> log.begin((byte) 1, Integer.MAX_VALUE, 0));
        assertError(StoreError.ENTRY_TOO_LARGE, () -> log.begin((byte) 1, -1, 0));
        LogFixture.append(log, 1, 8);
    }

    /** The state no longer agrees with the log: what it does not have must not reach the disk. */
    @Test
    void anEntryThatCouldNotBeAppliedIsNeverWritten() {
        CommitLog log = LogFixture.open(disk);
        LogFixture.appendFlushed(log, 0, 3);
        LogFixture.append(log, 3, 100);
        log.applying();
        assertError(StoreError.STOPPED, log::write);
        assertError(StoreError.STOPPED, log::markFlushed);
        assertError(StoreError.STOPPED, () -> log.begin((byte) 1, 8, 0));
        log.force(); // runs beside an application
        log.close();
        assertThat(disk.exists("commitlog/closed")).isFalse();
        assertThat(LogFixture.recover(LogFixture.create(disk), 0)).containsExactly(0L, 1L, 2L);
    }

    @Test
    void anAbandonedLogRefusesEverythingAndNamesTheFirstCause() {
        CommitLog log = LogFixture.open(disk);
        LogFixture.append(log, 1, 100);
        log.abandon(new IllegalStateException("a bug"));
        log.abandon(new IllegalStateException("another"));
        for (ThrowingCallable call : List.<ThrowingCallable>of(
                log::write,
                log::force,
                log::markFlushed,
                log::scrub,
                () -> log.deleteSegmentsBefore(0),
                () -> log.begin((byte) 1, 8, 0))) {
            assertThatThrownBy(call).hasRootCauseMessage("a bug").hasMessageContaining("STOPPED");
        }
        log.close();
        assertThat(LogFixture.recover(LogFixture.create(disk), 0)).isEmpty();
    }

    @Test
    void closingTwiceIsHarmlessAndAClosedLogRefusesWork() {
        CommitLog log = LogFixture.open(disk);
        LogFixture.append(log, 1, 100);
        log.close();
        log.close();
        assertError(StoreError.STOPPED, log::write);
        CommitLog again = LogFixture.create(disk);
        assertThat(again.wasCleanlyClosed()).isTrue();
        assertThat(LogFixture.recover(again, 0)).containsExactly(1L);
    }

    @Test
    void readingWhatWasNeverAppendedIsTheCallersFault() {
        CommitLog log = LogFixture.open(disk);
        long offset = LogFixture.append(log, 1, 100);
        for (long[] wrong : new long[][] {
            {offset, 39}, {-8, 140}, {offset + 8, 140}, {offset, 132}, {log.endOffset(), 140}, {1L << 40, 140}
        }) {
            assertThatThrownBy(() -> log.read(wrong[0], (int) wrong[1]))
                    .as("%d of %d bytes", wrong[0], wrong[1])
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void epochsOnlyRiseAndNeverFurtherThanRecoveryFollows() {
        CommitLog log = LogFixture.open(disk);
        log.setEpoch(5);
        LogFixture.appendFlushed(log, 0, 1);
        assertThatThrownBy(() -> log.setEpoch(4)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> log.setEpoch(5 + 65_537)).isInstanceOf(IllegalArgumentException.class);
        log.setEpoch(5 + 65_536);
        LogFixture.appendFlushed(log, 1, 2);
        assertThat(LogFixture.recover(LogFixture.create(disk.afterPowerLoss()), 0))
                .containsExactly(0L, 1L);
    }

    @Test
    void messagesAreAcceptedOnlyWhileWhatIsDerivedFromThemHasRoom() {
        CommitLog log = LogFixture.open(disk);
        boolean[] room = {true};
        log.heedPressure(() -> room[0] ? 0 : CommitLog.REFUSING);
        LogFixture.append(log, 1, 100);
        assertThat(log.acceptsMessages()).isTrue();
        assertThat(log.spacePressure()).isZero();
        room[0] = false;
        assertThat(log.acceptsMessages()).isFalse();
        assertThat(log.spacePressure()).isEqualTo(4);
        LogFixture.append(log, 2, 8); // an acknowledgement is taken all the same
    }

    @Test
    void theEndOfASegmentIsThatOfTheFileOrOfTheLog() {
        CommitLog log = LogFixture.open(disk);
        assertThat(log.segmentEnd(0)).isZero();
        LogFixture.appendFlushed(log, 0, 40);
        assertThat(log.segmentEnd(0)).isEqualTo(4096);
        assertThat(log.segmentEnd(4095)).isEqualTo(4096);
        assertThat(log.segmentEnd(4096)).isEqualTo(8192);
        assertThat(log.segmentEnd(1L << 40)).isEqualTo(log.endOffset());
    }

    /** Idle: it says once how far the log was flushed, and then nothing. */
    @Test
    void anIdleLogMarksWhatWasFlushedOnce() {
        CommitLog log = LogFixture.open(disk);
        log.markFlushed();
        assertThat(log.endOffset()).isZero();
        LogFixture.appendFlushed(log, 0, 1);
        long end = log.endOffset();
        for (int i = 0; i < 3; i++) log.markFlushed();
        assertThat(log.endOffset()).isEqualTo(end + EntryFormat.HEADER_BYTES);
    }

    /** The room was enough for the segment and not for its head: a checkpoint then names a place before any entry. */
    @Test
    void aCheckpointAtASegmentWithoutAnEntryIsFoundAgain() {
        SegmentHead head = log -> {
            log.begin((byte) 7, 900, 0).putLong(-1);
            log.end();
        };
        int met = 0;
        for (int room = 0; room < 3 * 4096; room += 56) {
            SimulatedDisk small = new SimulatedDisk(room).capacity(room);
            CommitLog log = LogFixture.create(small, LogFixture.SMALL, head);
            log.recover(0, (offset, size, type, epoch, millis, payload) -> {});
            appendUntilFull(log);
            if (log.endOffset() % 4096 != 64) continue;
            met++;
            long checkpoint = log.endOffset();

            SimulatedDisk restarted = small.afterPowerLoss().capacity(1 << 30);
            for (int idle = 0; idle < 2; idle++) {
                assertThat(LogFixture.recover(LogFixture.create(restarted, LogFixture.SMALL, head), checkpoint))
                        .isEmpty();
                restarted = restarted.afterPowerLoss();
            }
            CommitLog next = LogFixture.create(restarted, LogFixture.SMALL, head);
            LogFixture.recover(next, checkpoint);
            LogFixture.append(next, 1000, 100);
            LogFixture.flush(next);
            CommitLog last = LogFixture.create(restarted.afterPowerLoss(), LogFixture.SMALL, head);
            assertThat(LogFixture.recover(last, checkpoint)).containsExactly(-1L, 1000L);
        }
        assertThat(met).isPositive();
    }

    private static void appendUntilFull(CommitLog log) {
        try {
            while (true) LogFixture.append(log, 1, 8);
        } catch (StoreException e) {
            assertThat(e.error()).isEqualTo(StoreError.DISK_FULL);
        }
        LogFixture.flush(log);
    }

    private static void assertError(StoreError error, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        StoreException.class, e -> assertThat(e.error()).isEqualTo(error));
    }
}
