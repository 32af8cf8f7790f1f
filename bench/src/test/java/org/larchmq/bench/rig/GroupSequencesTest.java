package org.larchmq.bench.rig;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class GroupSequencesTest {
    @Test
    void groupsMayInterleaveButNotSkipOrRepeat() {
        var sequences = new GroupSequences();
        sequences.accept("q", "a", 1);
        sequences.accept("q", "b", 1);
        sequences.accept("q", "a", 2);
        assertThatThrownBy(() -> sequences.accept("q", "a", 2)).hasMessageContaining("duplicated");
        assertThatThrownBy(() -> sequences.accept("q", "b", 3)).hasMessageContaining("lost or reordered");
    }
}
