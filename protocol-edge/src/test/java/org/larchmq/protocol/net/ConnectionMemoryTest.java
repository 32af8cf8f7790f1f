package org.larchmq.protocol.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class ConnectionMemoryTest {
    private final ConnectionMemory memory = new ConnectionMemory(100);

    @Test
    void aConnectionThatReadsAlwaysGetsSomething() {
        memory.waiting(99);
        assertThat(memory.permits(50)).isTrue();
        memory.waiting(1);
        assertThat(memory.isOutputFull()).isTrue();
        assertThat(memory.permits(50)).isFalse();
        assertThat(memory.permits(0)).isTrue();
        memory.waiting(-100);
        assertThat(memory.isOutputFull()).isFalse();
    }

    @Test
    void partsOfFramesAreKeptToTheLimitAndARefusalTakesNothing() {
        assertThat(memory.keep(60)).isTrue();
        assertThat(memory.isInputShort()).isTrue();
        assertThat(memory.keep(41)).isFalse();
        assertThat(memory.inputBytes()).isEqualTo(60);
        assertThat(memory.keep(40)).isTrue();
        memory.release(50);
        assertThat(memory.isInputShort()).isFalse();
        assertThat(memory.outputBytes()).as("output has a limit of its own").isZero();
    }

    @Test
    void itNeedsAByteAtLeast() {
        assertThatThrownBy(() -> new ConnectionMemory(0)).hasMessageContaining("mostBytes");
    }
}
