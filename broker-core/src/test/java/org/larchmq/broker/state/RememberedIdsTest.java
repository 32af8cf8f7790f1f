package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.journal.OutcomeEntry.Memory;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.store.catalog.CatalogKey;

/** The last ids are remembered, as many as promised and not many more, through checkpoints and restarts. */
class RememberedIdsTest {
    private static final int BLOCK = 1 << 12;

    private final Map<CatalogKey, byte[]> catalog = new HashMap<>();
    private final ByteWriter places = new ByteWriter(64);

    private int checkpoint(RememberedIds ids) {
        CheckpointCodec.Changed changed = new CheckpointCodec.Changed(new HashMap<>(), new HashSet<>());
        ids.checkpoint(changed);
        catalog.putAll(changed.puts());
        places.clear();
        ids.writePlaces(places);
        return changed.puts().size();
    }

    private RememberedIds restored(int numbers) {
        RememberedIds ids = new RememberedIds(Memory.DECIDED, "ids", numbers);
        catalog.values().forEach(ids::restore);
        ids.readPlaces(new ByteReader(ByteBuffer.wrap(places.toByteArray())));
        return ids;
    }

    @Test
    void theNumbersOfAnIdComeBackWithIt() {
        RememberedIds ids = new RememberedIds(Memory.DECIDED, "ids", 2);
        ids.add(0, 7, 1, 10, 20);
        ids.add(0, 7, 2, 30, 40);
        checkpoint(ids);
        for (RememberedIds each : new RememberedIds[] {ids, restored(2)}) {
            ByteBuffer found = each.find(7, 2);
            assertThat(found.getLong()).isEqualTo(30);
            assertThat(found.getLong()).isEqualTo(40);
            assertThat(found.hasRemaining()).isFalse();
            assertThat(each.find(2, 7)).isNull();
        }
    }

    @Test
    void theOldestAreForgottenWhenMoreThanPromisedHaveCome() {
        RememberedIds ids = new RememberedIds(Memory.DECIDED, "ids", 0);
        int all = RememberedIds.MOST + 3 * BLOCK + 5;
        for (int sequence = 0; sequence < all; sequence++) ids.add(0, 1, sequence);
        checkpoint(ids);
        RememberedIds after = restored(0);
        for (int sequence = 0; sequence < all; sequence += 977) {
            boolean isPromised = sequence >= all - RememberedIds.MOST;
            boolean isLongGone = sequence < all - RememberedIds.MOST - BLOCK;
            if (isPromised)
                assertThat(ids.contains(1, sequence)).as("%d", sequence).isTrue();
            if (isLongGone)
                assertThat(ids.contains(1, sequence)).as("%d", sequence).isFalse();
            assertThat(after.contains(1, sequence)).isEqualTo(ids.contains(1, sequence));
        }
    }

    @Test
    @Tag("slow")
    void anIdThatIsUsedOftenIsRememberedByItsLastUse() {
        RememberedIds ids = new RememberedIds(Memory.DECIDED, "ids", 1);
        for (int use = 0; use <= BLOCK; use++) ids.add(0, 7, 1, use);
        for (int sequence = 0; sequence < RememberedIds.MOST; sequence++) ids.add(0, 8, sequence, 0);
        checkpoint(ids);
        assertThat(ids.find(7, 1).getLong()).isEqualTo(BLOCK);
        assertThat(restored(1).find(7, 1).getLong()).isEqualTo(BLOCK);
    }

    @Test
    void aCheckpointWritesTheBlocksThatHaveGrown() {
        RememberedIds ids = new RememberedIds(Memory.DECIDED, "ids", 0);
        for (int sequence = 0; sequence < 5 * BLOCK; sequence++) ids.add(0, 1, sequence);
        assertThat(checkpoint(ids)).isEqualTo(5);
        assertThat(checkpoint(ids)).isZero();
        ids.add(0, 1, -1);
        assertThat(checkpoint(ids)).isEqualTo(1);
    }

    /** A restart in the middle of a block goes on there, and forgets nothing earlier than it would have. */
    @Test
    void restartsChangeNothing() {
        RememberedIds ids = new RememberedIds(Memory.DECIDED, "ids", 0);
        for (int sequence = 0; sequence < 3 * BLOCK; sequence++) {
            ids.add(0, 9, sequence);
            if (sequence % 1500 != 0) continue;
            checkpoint(ids);
            ids = restored(0);
        }
        for (int sequence = 0; sequence < 3 * BLOCK; sequence++)
            assertThat(ids.contains(9, sequence)).isTrue();
        assertThat(ids.contains(9, 3 * BLOCK)).isFalse();
    }
}
