package org.larchmq.broker.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DestinationRulesTest {
    @Test
    void derivingRulesLeavesTheOriginalUnchanged() {
        DestinationRules original = DestinationRules.NONE.with("queue://a", DestinationSettings.PAUSED, "true");
        original.with("queue://a", DestinationSettings.PAUSED, "false");
        assertThat(original).isEqualTo(DestinationRules.parse(Map.of("queue://a", Map.of("paused", "true"))));
        assertThat(DestinationRules.NONE.values()).isEmpty();
    }

    /** In the log an empty value takes a setting back. */
    @Test
    void noSettingAcceptsAnEmptyValue() {
        for (DestinationSetting<?> setting : DestinationSettings.all()) {
            assertThatIllegalArgumentException().isThrownBy(() -> DestinationRules.NONE.with("queue://a", setting, ""));
        }
    }

    @ParameterizedTest
    @CsvSource({"limit.bytes, 0", "limit.bytes, 17179869185GiB", "limit.age, 0s", "limit.age, 213503982335d"})
    void aLimitThatIsZeroOrOverflowsIsRefused(String setting, String value) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> DestinationRules.parse(Map.of("topic://a", Map.of(setting, value))))
                .withMessageStartingWith(setting);
    }
}
