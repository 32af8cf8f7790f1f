package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.journal.FeatureLevel;
import org.larchmq.store.catalog.CatalogKey;

class HeadFeatureLevelTest {
    private record EmptyRecord(int type) implements StatePart {
        @Override
        public Set<String> sections() {
            return Set.of();
        }

        @Override
        public void checkpoint(CheckpointCodec.Changed into) {}

        @Override
        public void restore(Map<CatalogKey, byte[]> records) {}

        @Override
        public void writeHead(SnapshotWriter head) {
            head.begin(type);
            head.end();
        }
    }

    private static List<Integer> typesWrittenAt(int level) {
        List<Integer> types = new ArrayList<>();
        new SnapshotWriter().write(List.of(new EmptyRecord(0), new EmptyRecord(9), new EmptyRecord(8)), level, part -> {
            for (int at = 0; at < part.bulkBytes(); at += SnapshotWriter.RECORD_HEADER_BYTES) {
                types.add((int) part.bulk().get(part.bulkAt() + at));
            }
        });
        return types;
    }

    @Test
    void aHeadHasOnlyRecordsThatEveryReplicaCanRead() {
        assertThat(typesWrittenAt(FeatureLevel.V1)).containsExactly(0, 8);
        assertThat(typesWrittenAt(FeatureLevel.V2)).containsExactly(0, 9, 8);
    }
}
