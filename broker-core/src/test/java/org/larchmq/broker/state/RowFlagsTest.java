package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.larchmq.message.GroupId;

class RowFlagsTest {
    /** Queue pages hold these numbers, so a change is a new format. */
    @ParameterizedTest
    @CsvSource({
        "false, false, 0, 00000000",
        "true, false, 0, 00000001",
        "false, true, 0, 00000004",
        "false, false, 1, 00000010",
        "false, false, 134217728, 80000000",
        "false, false, 268435455, fffffff0",
        "true, true, 268435455, fffffff5"
    })
    void eachFieldKeepsItsBitsOnDisk(boolean isVolatile, boolean mayExpire, int keyHash, String bits) {
        int flags = HexFormat.fromHexDigits(bits);
        assertThat(RowFlags.of(isVolatile, mayExpire, keyHash)).isEqualTo(flags);
        assertThat(RowFlags.isVolatile(flags)).isEqualTo(isVolatile);
        assertThat(RowFlags.mayExpire(flags)).isEqualTo(mayExpire);
        assertThat(RowFlags.keyHash(flags)).isEqualTo(keyHash);
    }

    @Test
    void theHashOfARealKeyFitsAndIsNoMarker() {
        assertThat(IntStream.range(0, 10_000).map(i -> GroupId.hash("order " + i)))
                .allMatch(hash -> hash > RowFlags.KEY_IN_MESSAGE)
                .allMatch(hash -> RowFlags.keyHash(RowFlags.of(true, true, hash)) == hash);
    }
}
