package org.larchmq.broker.session;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RootCauseTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                                                   | none            | ''
            Timeout: no stock                                    | none            | Timeout: no stock
            a.NullException                                      | a.NullException | a.NullException
            a.Shop$SoldOut: item 7                               | a.Shop$SoldOut  | a.Shop$SoldOut: item 7
            ValueError: item 7                                   | ValueError      | ValueError: item 7
            a.OuterException: order 1; root cause: b.SoldOut: 7  | b.SoldOut       | b.SoldOut: 7
            a.OuterException: failed: b.SqlException: deadlock   | b.SqlException  | b.SqlException: deadlock
            a.CastException: not a b.Order                       | a.CastException | a.CastException: not a b.Order
            """)
    void findsTheInnermostException(String cause, String exception, String text) {
        assertThat(RootCause.of(cause)).isEqualTo(new RootCause(exception, text));
    }
}
