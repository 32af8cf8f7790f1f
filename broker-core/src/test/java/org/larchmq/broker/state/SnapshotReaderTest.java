package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.journal.AckList;
import org.larchmq.broker.journal.BranchEntry.BranchPrepared;
import org.larchmq.broker.journal.MessageEntry;
import org.larchmq.broker.journal.MessageEntry.MessageStored;
import org.larchmq.broker.journal.SettingEntry.AccessChanged;
import org.larchmq.broker.journal.SettingEntry.SettingChanged;
import org.larchmq.broker.journal.ShardEntry.SnapshotPart;
import org.larchmq.broker.journal.TransactionEntry.TransactionNamed;
import org.larchmq.message.BranchId;
import org.larchmq.message.ProtocolException;

class SnapshotReaderTest {
    private static final byte[] HEAD = FullState.head(FullState.of(1).state);

    private final TestState shard = new TestState();
    private final SnapshotReader reader = new SnapshotReader(shard.state);

    private static SnapshotPart part(byte[] head, int from, int to) {
        return new SnapshotPart(from == 0, to == head.length, ByteBuffer.wrap(head), from, to - from);
    }

    private void readWhole(byte[] head) {
        reader.read(part(head, 0, head.length));
    }

    private void assertHasReadOnlyTheHead() {
        ShardState expected = new TestState().state;
        new SnapshotReader(expected).read(part(HEAD, 0, HEAD.length));
        assertThat(FullState.head(shard.state)).hasSameSizeAs(HEAD).isEqualTo(FullState.head(expected));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 1_000})
    void partsMayEndAnywhereAndShareOneBuffer(int partBytes) {
        ByteBuffer buffer = ByteBuffer.allocateDirect(7 + partBytes);
        for (int at = 0; at < HEAD.length; at += partBytes) {
            int bytes = Math.min(partBytes, HEAD.length - at);
            reader.read(new SnapshotPart(at == 0, at + bytes == HEAD.length, buffer.put(7, HEAD, at, bytes), 7, bytes));
        }
        assertHasReadOnlyTheHead();
    }

    @Test
    void fragmentsOfOtherHeadsBeforeAndAfterAreIgnored() {
        reader.read(part(HEAD, 20, HEAD.length));
        reader.read(part(HEAD, 0, 20));
        readWhole(HEAD);
        reader.read(part(HEAD, 20, HEAD.length));
        assertHasReadOnlyTheHead();
    }

    @Test
    void anUnfinishedHeadDiscardsNothingThatEntriesHaveTold() {
        shard.apply(new SettingChanged("queue://a", "ordering", "none"));
        reader.read(part(HEAD, 0, HEAD.length - 1));
        assertThat(shard.state.settings().values()).containsOnlyKeys("queue://a");
    }

    /** Repair may have given up the entries that ended these transactions. */
    @Test
    void aHeadReplacesWhatEarlierEntriesHaveTold() {
        shard.apply(new TransactionNamed(5_000, 99, 1));
        shard.apply(new MessageStored().set(1, 5_000, MessageEntry.IN_TRANSACTION, false, null, shard.message(4)));
        shard.apply(new BranchPrepared(5_001, new BranchId(9, new byte[1], new byte[0]), "", 5, new AckList()));
        shard.apply(new AccessChanged("rules/user/gone", "gone"));
        readWhole(HEAD);
        assertHasReadOnlyTheHead();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 8, 10, -5, Integer.MAX_VALUE})
    void aRecordThatMisstatesItsLengthIsRefused(int length) {
        byte[] wrong = ByteBuffer.wrap(HEAD.clone()).putInt(1, length).array();
        assertThatThrownBy(() -> readWhole(wrong)).hasMessageContaining("type 0 has another length");
    }

    @Test
    void aHeadThatEndsInsideARecordIsRefused() {
        assertThatThrownBy(() -> readWhole(Arrays.copyOf(HEAD, HEAD.length - 1)))
                .isInstanceOf(ProtocolException.class);
    }
}
