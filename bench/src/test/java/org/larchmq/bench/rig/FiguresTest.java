package org.larchmq.bench.rig;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.larchmq.bench.rig.Figures.Shown;

class FiguresTest {
    private static final String PAGE = """
            {"items":[{"destination":"queue://a.b","unsettled":1,"counts":{"in":1,"out":0,"expired":0}},
            {"destination":"queue://a","unsettled":7,"counts":{"in":20,"out":9,"deadLettered":1,"expired":2,"dropped":3}}]}
            """;

    @Test
    void aDestinationIsFoundByItsWholeName() {
        assertThat(Shown.parse(PAGE, "queue://a")).isEqualTo(new Shown(7, 20, 9, 6));
        assertThat(Shown.parse(PAGE, "topic://a")).isEqualTo(new Shown(0, 0, 0, 0));
    }

    @Test
    void whatComesAndExpiresDuringADrainIsAllowedFor() {
        assertThat(new Shown(7, 20, 9, 6).takenUntil(new Shown(1, 25, 18, 8))).isEqualTo(9);
    }

    @Test
    void aNegativeFigureIsRefusedAndANameThatLooksLikeOneIsNot() {
        assertThatThrownBy(() -> AdminApi.withoutNegative("overview", "{\"unsettled\":-1}"))
                .hasMessageContaining("a negative figure in overview");
        String odd = "{\"destination\":\"queue://\\\"a\\\":-1\"}";
        assertThat(AdminApi.withoutNegative("overview", odd)).isEqualTo(odd);
    }
}
