package org.larchmq.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.larchmq.routing.PartitionedSeek.Part;
import org.larchmq.routing.SeekPosition.AtMessage;
import org.larchmq.routing.SeekPosition.AtTime;
import org.larchmq.routing.SeekPosition.Beginning;

class PartitionedSeekTest {
    private final Map<String, Long> retainedSince = new HashMap<>(Map.of("a", 10L, "b", 10L, "c", 50L));
    private final Map<String, Long> clocks = new HashMap<>(Map.of("a", 100L, "b", 100L, "c", 100L));
    private final Map<String, SeekPosition> rewound = new LinkedHashMap<>();
    private String consumed = "";
    private String down = "";
    private String full = "";

    /** Only shard b has a message, from time 20. A result is the name of its shard. */
    private final class Shards implements PartitionedSeek.Partitions<String, IOException> {
        @Override
        public String seek(String shard, SeekPosition position, boolean dryRun) throws IOException {
            if (shard.equals(down)) throw new IOException("down");
            if (!retainedSince.containsKey(shard)) throw new IOException("missing");
            if (!retains(shard, position)) throw new IOException("out of range");
            if (dryRun) return shard;
            if (shard.equals(consumed)) throw new IOException("in use");
            if (shard.equals(full)) throw new IOException("disk full");
            rewound.put(shard, position);
            return shard;
        }

        private boolean retains(String shard, SeekPosition position) {
            if (position instanceof AtTime time)
                return time.millis() >= retainedSince.get(shard) && time.millis() <= nowMillis(shard);
            return position instanceof Beginning || shard.equals("b");
        }

        @Override
        public long messageMillis(String shard, String messageId) {
            assertThat(shard).isEqualTo("b");
            return 20;
        }

        @Override
        public long nowMillis(String shard) {
            return clocks.get(shard);
        }

        @Override
        public boolean hasConsumers(String dryRun) {
            return dryRun.equals(consumed);
        }

        @Override
        public boolean isMissing(IOException failure) {
            return failure.getMessage().equals("missing");
        }

        @Override
        public boolean isOutOfRange(IOException failure) {
            return failure.getMessage().equals("out of range");
        }

        @Override
        public IOException prefixed(String explanation, IOException failure) {
            return new IOException(explanation + ": " + failure.getMessage());
        }
    }

    private List<Part<String>> seek(SeekPosition position, boolean dryRun) throws IOException {
        return new PartitionedSeek<>(IOException.class, new Shards()).run(List.of("a", "b", "c"), position, dryRun);
    }

    private void assertRefused(SeekPosition position, String reason) {
        assertThatThrownBy(() -> seek(position, false)).hasMessage(reason);
        assertThat(rewound).isEmpty();
    }

    @Test
    void otherPartitionsUseTheTimeOfAMessageOrTheirBeginning() throws IOException {
        assertThat(seek(new AtMessage("ID:1"), false))
                .flatMap(Part::warnings)
                .singleElement()
                .asString()
                .startsWith("shard 'c' replays from its beginning");
        assertThat(rewound)
                .containsOnly(
                        entry("a", new AtTime(20)), entry("b", new AtMessage("ID:1")), entry("c", new Beginning()));
    }

    @Test
    void aDryRunPredictsTheSeekAndRewindsNothing() throws IOException {
        List<Part<String>> predicted = seek(new AtTime(20), true);
        assertThat(rewound).isEmpty();
        assertThat(seek(new AtTime(20), false)).hasSize(3).isEqualTo(predicted);
    }

    @Test
    void onePartitionMustRetainThePosition() {
        retainedSince.remove("a");
        assertRefused(new AtTime(5), "out of range");
        retainedSince.clear();
        assertRefused(new Beginning(), "missing");
    }

    @Test
    void aShardWithASlowClockIsNotRewoundToItsBeginning() {
        clocks.put("c", 80L);
        assertRefused(new AtTime(90), "out of range");
    }

    @Test
    void aMissingPartitionIsSkipped() throws IOException {
        retainedSince.remove("a");
        assertThat(seek(new Beginning(), false)).map(Part::shard).containsExactly("b", "c");
    }

    @Test
    void theLastPartitionCanPreventTheWholeSeek() {
        consumed = "c";
        assertRefused(new Beginning(), "in use");
        down = "c";
        assertRefused(new Beginning(), "down");
    }

    @Test
    void aFailureHalfWayNamesWhatIsRewound() {
        full = "b";
        assertThatThrownBy(() -> seek(new Beginning(), false))
                .hasMessage("the seek has rewound [a] but failed on shard 'b': disk full");
    }
}
