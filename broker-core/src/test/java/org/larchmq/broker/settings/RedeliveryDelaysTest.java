package org.larchmq.broker.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The last delay repeats, and nobody waits for longer than a month. */
class RedeliveryDelaysTest {
    @ParameterizedTest
    @CsvSource({"1, 0", "2, 1000", "3, 60000", "4, 60000", "65535, 60000", "0, 0"})
    void eachAttemptHasItsDelayAndTheLastOneRepeats(int failed, long millis) {
        assertThat(RedeliveryDelays.parse("0, 1s ,1min").after(failed)).isEqualTo(millis);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ",", "soon", "-1s", "31d", "1s 2s"})
    void whatIsNoListOfDelaysIsRefused(String text) {
        assertThatThrownBy(() -> RedeliveryDelays.parse(text)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aListHasAnEnd() {
        String most = "1s" + ",1s".repeat(RedeliveryDelays.MOST - 1);
        assertThat(RedeliveryDelays.parse(most).millis()).hasSize(RedeliveryDelays.MOST);
        assertThatThrownBy(() -> RedeliveryDelays.parse(most + ",1s"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("1 to " + RedeliveryDelays.MOST);
    }

    @Test
    void aTrailingCommaIsAccepted() {
        assertThat(RedeliveryDelays.parse("1s,")).usingRecursiveComparison().isEqualTo(RedeliveryDelays.parse("1s"));
    }
}
