package org.larchmq.broker.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HalfSettingsTest {
    private static HalfSettings with(String name, int value) {
        Map<String, Integer> given = Map.of(name, value);
        return new HalfSettings(
                given.getOrDefault("checkAfter", 100),
                given.getOrDefault("executeTimeout", 100),
                given.getOrDefault("maxChecks", 100),
                HalfSettings.Undecided.KEEP,
                given.getOrDefault("max", 100));
    }

    @ParameterizedTest
    @CsvSource({"checkAfter,10,3600000", "executeTimeout,0,86400000", "maxChecks,1,10000", "max,0,10000000"})
    void boundsAreInclusiveAndARefusalNamesThem(String name, int lowest, int highest) {
        assertThat(with(name, lowest)).isNotEqualTo(with(name, highest));
        for (int outside : new int[] {lowest - 1, highest + 1}) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> with(name, outside))
                    .withMessage("transactional.%s must be from %s to %s, is %s", name, lowest, highest, outside);
        }
    }
}
