package org.larchmq.broker.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.journal.MessageEntry.LargePart;
import org.larchmq.broker.journal.ShardEntry.CleanlyStopped;
import org.larchmq.broker.journal.ShardEntry.EpochStarted;
import org.larchmq.broker.journal.TransactionEntry.TransactionRolledBack;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.io.StoreError;
import org.larchmq.store.io.StoreException;
import org.larchmq.store.log.CommitLog;
import org.larchmq.store.log.CommitLogSettings;
import org.larchmq.store.log.SegmentHead;

/** What the state and the log say when the disk has no room, or an entry cannot be written or applied. */
class JournalTest {
    private static final long PLENTY = 1L << 40;

    private final SimulatedDisk disk = new SimulatedDisk(1);
    private final SimulatedClock clock = new SimulatedClock();
    private final List<Entry> applied = new ArrayList<>();
    private CommitLog log;
    private Journal journal;

    @BeforeEach
    void open() {
        log = newLog();
        log.recover(0, (offset, size, type, epoch, time, payload) -> {});
        journal = new Journal(log, clock::currentTimeMillis, (offset, bytes, entry) -> applied.add(entry));
    }

    private CommitLog newLog() {
        return new CommitLog(
                disk,
                "commitlog",
                CommitLogSettings.withSegmentSize(1 << 20, 1 << 30),
                clock,
                SegmentHead.NONE,
                Runnable::run);
    }

    /** Names of the entries that the log has, as a restart reads them. */
    private List<String> written() {
        log.write();
        log.force();
        List<String> names = new ArrayList<>();
        Replay replay =
                new Replay((offset, bytes, entry) -> names.add(entry.kind().name()));
        newLog().recover(0, (offset, size, type, epoch, time, payload) -> replay.read(offset, size, type, payload));
        return names;
    }

    private void makeRoom() {
        disk.capacity(PLENTY);
        clock.advanceMillis(10_000);
    }

    @Test
    void anEntryThatHasNoRoomIsNotApplied() {
        disk.capacity(0);
        assertThatThrownBy(() -> journal.append(new CleanlyStopped()))
                .isInstanceOfSatisfying(
                        StoreException.class, e -> assertThat(e.error()).isEqualTo(StoreError.DISK_FULL));
        assertThat(applied).isEmpty();
        makeRoom();
        journal.append(new TransactionRolledBack(1));
        assertThat(applied).hasSize(1);
        assertThat(written()).containsExactly("TRANSACTION_ROLLED_BACK");
    }

    @Test
    void anEpochThatHasNoRoomIsWrittenBeforeAnyOtherEntry() {
        disk.capacity(0);
        journal.startEpoch(3);
        assertThat(applied).containsExactly(new EpochStarted(3));
        assertThatThrownBy(() -> journal.append(new CleanlyStopped())).isInstanceOf(StoreException.class);
        makeRoom();
        journal.append(new TransactionRolledBack(1));
        journal.append(new TransactionRolledBack(2));
        assertThat(applied).hasSize(3);
        assertThat(written()).containsExactly("EPOCH_STARTED", "TRANSACTION_ROLLED_BACK", "TRANSACTION_ROLLED_BACK");
    }

    @Test
    void anEntryThatCannotBeAppliedIsNotWhatARestartReads() {
        journal.append(new TransactionRolledBack(1));
        log.write();
        log.force();
        Journal failing = new Journal(log, clock::currentTimeMillis, (offset, bytes, entry) -> {
            throw new IllegalStateException("broken");
        });
        assertThatThrownBy(() -> failing.append(new CleanlyStopped())).hasMessage("broken");
        assertThatThrownBy(() -> log.write()).isInstanceOf(StoreException.class);
        List<String> names = new ArrayList<>();
        Replay replay =
                new Replay((offset, bytes, entry) -> names.add(entry.kind().name()));
        newLog().recover(0, (offset, size, type, epoch, time, payload) -> replay.read(offset, size, type, payload));
        assertThat(names).containsExactly("TRANSACTION_ROLLED_BACK");
    }

    @Test
    void anEntryMayBeAsLargeAsTheLogTakesAndNotAByteLarger() {
        int most = journal.maxPartBytes();
        journal.append(new LargePart(ByteBuffer.allocate(most), 0, most));
        assertThatThrownBy(() -> journal.append(new LargePart(ByteBuffer.allocate(most + 1), 0, most + 1)))
                .hasMessageContaining("smaller steps");
        assertThat(written()).containsExactly("LARGE_PART");
    }

    @Test
    void whatIsSaidToFitOneEntryDoes() {
        AckList acknowledged = new AckList();
        long place = 0;
        while (journal.fitsOneEntry(100, acknowledged)) acknowledged.of(1, 4).add(place += 2);
        List<FirstOffset> places = new ArrayList<>();
        for (int i = 0; i < 100; i++) places.add(new FirstOffset(i, 4, 1L << 40));
        journal.append(new TransactionEntry.TransactionCommitted(1, places, acknowledged));
        assertThat(acknowledged.of(1, 4).size()).isGreaterThan(1_000);
    }

    @Test
    void anEntryAboveTheFeatureLevelIsRefusedUntilThatIsRaised() {
        journal.limitTo(0);
        assertThatThrownBy(() -> journal.append(new CleanlyStopped())).hasMessageContaining("larchmq cluster upgrade");
        assertThat(applied).isEmpty();
        journal.limitTo(1);
        journal.append(new CleanlyStopped());
        assertThat(written()).containsExactly("CLEANLY_STOPPED");
    }

    @Test
    void entryTypesAddedAfterLevel1DeclareAHigherLevel() {
        assertThat(EntryKinds.all())
                .filteredOn(kind -> kind.featureLevel() == FeatureLevel.V1)
                .extracting(kind -> (int) kind.number())
                .containsExactly(
                        1, 2, 3, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 17, 18, 21, 22, 23, 24, 27, 28, 29, 30, 31, 32, 50,
                        51, 52, 59, 64, 72, 73, 74, 80);
    }
}
