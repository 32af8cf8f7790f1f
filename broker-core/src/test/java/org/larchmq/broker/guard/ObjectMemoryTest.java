package org.larchmq.broker.guard;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.larchmq.broker.settings.HeapLimit;

class ObjectMemoryTest {
    private static final long LIMIT_BYTES = 4 << 20;

    private final ObjectMemory memory = new ObjectMemory(4 * LIMIT_BYTES, HeapLimit.NONE);

    private ObjectMemory.Share connect(boolean hasPermissions) {
        return memory.new Share(() -> hasPermissions);
    }

    private static int takeAll(ObjectMemory.Share share) {
        int count = 0;
        while (share.reserve(OpenObject.CONSUMER, count + 1)) count++;
        return count;
    }

    @Test
    void eachKindOfHogLeavesRoomForMoreModestConnections() {
        for (int i = 0; i < 100; i++) takeAll(connect(false));
        assertThat(memory.budget().used()).isEqualTo(LIMIT_BYTES / 4);
        takeAll(connect(true));
        assertThat(memory.budget().used()).isEqualTo(LIMIT_BYTES / 4 * 3);
        for (int i = 0; i < 100; i++) takeAll(connect(true));
        assertThat(memory.budget().used()).isEqualTo(LIMIT_BYTES);
        assertThat(takeAll(connect(true))).isEqualTo(5);
    }

    @Test
    void aConnectionKeepsWhatItHasReservedUntilItEnds() {
        ObjectMemory.Share first = connect(true);
        int most = takeAll(first);
        assertThat(takeAll(first)).isEqualTo(most);
        first.ended();
        assertThat(takeAll(connect(true))).isEqualTo(most);
    }
}
