package org.larchmq.broker.bulk;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.larchmq.routing.Routes;

class TargetPlacementTest {
    @ParameterizedTest
    @CsvSource({"orders, orders", "a*b, >", "a/#, >"})
    void aRemedyNamesAnOriginWithoutARuleOnlyIfThatIsAValidPattern(String origin, String pattern) {
        assertThat(TargetPlacement.patternToMove(Routes.SINGLE.ruleFor(origin), origin))
                .isEqualTo(pattern);
    }
}
