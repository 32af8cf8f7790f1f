package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.journal.SettingEntry.AccessChanged;
import org.larchmq.broker.journal.ShardEntry.SnapshotPart;

/** A head is cut into parts by bytes, wherever its records begin and end. */
class SnapshotWriterTest {
    private static final int PART = SnapshotWriter.PART_BYTES;

    private final TestState shard = new TestState();

    /** Makes a state whose head has exactly so many bytes; returns the value that fills it. */
    private String fillHeadTo(int bytes) {
        shard.apply(new AccessChanged("key", "x"));
        shard.beginSegment();
        int missing = bytes - shard.head().get(0).bulkBytes();
        StringBuilder value = new StringBuilder("x");
        for (int i = 0; i < missing; i++) value.append((char) ('a' + i % 23));
        shard.apply(new AccessChanged("key", value.toString()));
        shard.beginSegment();
        return value.toString();
    }

    private static String describe(SnapshotPart part) {
        return (part.first() ? "first " : "") + (part.last() ? "last " : "") + part.bulkBytes();
    }

    @Test
    void aHeadEndingBesideAPartsEndIsReadWhole() {
        for (int bytes : new int[] {PART - 1, PART, PART + 1, 2 * PART, 2 * PART + 1}) {
            String value = fillHeadTo(bytes);
            assertThat(shard.head()).as("%d bytes", bytes).hasSize((bytes + PART - 1) / PART);
            String read = shard.rebuilt().settings().access().under("").get("key");
            assertThat(value.equals(read)).as("%d bytes", bytes).isTrue();
        }
    }

    /** The log has one writer, and a full disk may stop it at any part. */
    @Test
    void aHeadThatFailedLeavesNothingInTheNext() {
        fillHeadTo(2 * PART + 10);
        SnapshotWriter writer = new SnapshotWriter();
        assertThatThrownBy(() -> writer.write(shard.state, part -> {
                    if (!part.first()) throw new IllegalStateException("no room");
                }))
                .hasMessage("no room");
        List<String> parts = new ArrayList<>();
        writer.write(shard.state, part -> parts.add(describe(part)));
        assertThat(parts).containsExactly("first " + PART, "" + PART, "last 10");
    }
}
