package org.larchmq.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ForeignPropertiesTest {
    @Test
    void eachInstructionIsReportedOnce() {
        List<String> reported = new ArrayList<>();
        var properties = new ForeignProperties((name, remedy) -> reported.add(name));
        Map.of("JMSXGroupSeq", 1, "AMQ_SCHEDULED_PERIOD", 0L, "_AMQ_LVQ_NAME", "a")
                .forEach(properties::check);
        assertThat(reported).isEmpty();

        Map<String, Object> instructions =
                Map.of("JMSXGroupSeq", -1, "AMQ_SCHEDULED_PERIOD", "5", "AMQ_SCHEDULED_TIME", 5L, "_AMQ_GROUP_ID", "a");
        instructions.forEach(properties::check);
        instructions.forEach(properties::check);
        assertThat(reported).containsExactlyInAnyOrderElementsOf(instructions.keySet());
    }

    @Test
    void delayNeitherOverflowsNorGivesAMessageAnExpiration() {
        long longest = ExtensionRules.delayMillis("9".repeat(30));
        assertThat(ExtensionRules.postponed(5, longest)).isEqualTo(Long.MAX_VALUE);
        assertThat(ExtensionRules.postponed(0, longest)).isZero();
        for (Object invalid : List.of(-1, "5s", true, Double.NaN))
            assertThatThrownBy(() -> ExtensionRules.delayMillis(invalid)).hasMessageContaining("milliseconds");
    }
}
