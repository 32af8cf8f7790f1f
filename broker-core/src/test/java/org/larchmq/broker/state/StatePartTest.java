package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.message.ByteReader;
import org.larchmq.store.catalog.CatalogKey;

/** What every part of the state must keep to. A new part is tested here without being named. */
class StatePartTest {
    static Stream<Named<StatePart>> parts() {
        return FullState.of(1).state.parts().stream()
                .map(part -> Named.of(part.getClass().getSimpleName(), part));
    }

    private static CheckpointCodec.Changed checkpoint(StatePart part) {
        CheckpointCodec.Changed changed = new CheckpointCodec.Changed(new HashMap<>(), new HashSet<>());
        part.checkpoint(changed);
        return changed;
    }

    @Test
    void noTwoPartsShareASection() {
        assertThat(new TestState().state.parts())
                .flatExtracting(StatePart::sections)
                .doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @MethodSource("parts")
    void aPartTouchesOnlyItsOwnSections(StatePart part) {
        CheckpointCodec.Changed changed = checkpoint(part);
        assertThat(changed.puts().keySet())
                .isNotEmpty()
                .extracting(CatalogKey::section)
                .isSubsetOf(part.sections());
        assertThat(changed.deletes()).extracting(CatalogKey::section).isSubsetOf(part.sections());
    }

    @ParameterizedTest
    @MethodSource("parts")
    void anUnchangedPartWritesNextToNothing(StatePart part) {
        checkpoint(part);
        CheckpointCodec.Changed again = checkpoint(part);
        assertThat(again.deletes()).isEmpty();
        assertThat(again.puts().values().stream()
                        .mapToInt(record -> record.length)
                        .sum())
                .isLessThan(64);
    }

    @ParameterizedTest
    @MethodSource("parts")
    void aPartNeverReleasesLogThatOthersNeed(StatePart part) {
        for (long forOthers = 0; forOthers < 1L << 40; forOthers = 2 * forOthers + 1) {
            assertThat(part.oldestNeeded(forOthers)).isBetween(0L, forOthers);
        }
    }

    @Test
    void exactlyOnePartReadsEachRecordOfAHead() {
        ByteReader head = new ByteReader(ByteBuffer.wrap(FullState.head(FullState.of(1).state)));
        List<StatePart> parts = new TestState().state.parts();
        while (head.remaining() > 0) {
            int type = head.getByte();
            byte[] record = head.getBytes(head.getInt());
            int readers = 0;
            for (StatePart part : parts) {
                ByteReader in = new ByteReader(ByteBuffer.wrap(record));
                boolean isOwn = part.readHead(type, in);
                assertThat(in.remaining()).as("left of type %d", type).isEqualTo(isOwn ? 0 : record.length);
                if (isOwn) readers++;
            }
            assertThat(readers).as("readers of type %d", type).isEqualTo(1);
        }
    }

    @Test
    void writingAHeadTakesNothingFromTheNextCheckpoint() {
        TestState withHead = FullState.of(2);
        withHead.beginSegment();
        assertThat(withHead.checkpoint().keySet())
                .isEqualTo(FullState.of(2).checkpoint().keySet());
    }

    /** Another thread writes the records while the shard goes on. */
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3})
    void recordsAreUnambiguousAndNeverChangedAfterwards(long seed) {
        TestState shard = new TestState();
        RandomHistory history = new RandomHistory(seed, shard);
        Map<byte[], byte[]> copies = new IdentityHashMap<>();
        for (int round = 0; round < 40; round++) {
            for (int step = 0; step < 10; step++) history.step();
            CheckpointCodec.Changed changed = shard.state.drainChanged();
            assertThat(changed.deletes()).noneMatch(changed.puts()::containsKey);
            changed.puts().values().forEach(record -> copies.putIfAbsent(record, record.clone()));
        }
        copies.forEach((record, copy) -> assertThat(record).isEqualTo(copy));
    }
}
