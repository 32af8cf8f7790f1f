package org.larchmq.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UnitsTest {
    @ParameterizedTest
    @CsvSource({
        "0, 0",
        "1B, 1",
        "10M, 10485760",
        "10Mi, 10485760",
        "10MB, 10485760",
        "10 mib, 10485760",
        "64k, 65536",
        "1.5GiB, 1610612736",
        "4KiB, 4096",
        "16MiB, 16777216",
        "16 MiB, 16777216",
        "2GiB, 2147483648",
        "1TiB, 1099511627776"
    })
    void readsSizes(String text, long bytes) {
        assertThat(Units.sizeBytes(text)).isEqualTo(bytes);
    }

    @ParameterizedTest
    @CsvSource({
        "0, 0",
        "100ms, 100",
        "10s, 10000",
        "2 min, 120000",
        "1h, 3600000",
        "1d, 86400000",
        "5m, 300000",
        "PT5M, 300000",
        "1.5h, 5400000",
        "1h30min, 5400000",
        "1h 30m, 5400000",
        "P1DT1S, 86401000",
        "100 MS, 100",
        "2 weeks, 1209600000",
        "30 seconds, 30000",
        "0.1ms, 1"
    })
    void readsDurations(String text, long millis) {
        assertThat(Units.durationMillis(text)).isEqualTo(millis);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "16", "16Mbit", "16min", "-1B", "1,5GiB", "MiB", "1 2B", "0x10B"})
    void refusesWhatIsNoSize(String text) {
        assertThatThrownBy(() -> Units.sizeBytes(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("such as 16MiB");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "100", "1h30", "1s1h", "1s 5s", "1,5s", "P1M", "PT-5M", "1MiB", "-1s", "s"})
    void refusesWhatIsNoDuration(String text) {
        assertThatThrownBy(() -> Units.durationMillis(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("such as 100ms");
    }

    @Test
    void capitalMIsAmbiguousInADuration() {
        assertThatThrownBy(() -> Units.durationMillis("6M")).hasMessageContaining("minutes or months");
    }

    @Test
    void refusesASizeThatDoesNotFitInALong() {
        assertThatThrownBy(() -> Units.sizeBytes("8388608TiB")).hasMessage("is too large");
        assertThat(Units.sizeBytes("8388607TiB")).isEqualTo(8_388_607L << 40);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1, 1023, 1024, 1536, 5L << 20, 3L << 30, 1L << 40})
    void whatIsFormattedReadsBackAsTheSame(long value) {
        assertThat(Units.sizeBytes(Units.size(value))).isEqualTo(value);
        assertThat(Units.durationMillis(Units.duration(value))).isEqualTo(value);
    }

    /** A setting that is shown and copied back must not change. */
    @Test
    void anyValueIsShownWithTheLargestUnitThatFitsAndReadBack() {
        Random random = new Random(7);
        for (int i = 0; i < 20_000; i++) {
            long value = (random.nextLong() >>> 1) >> random.nextInt(63);
            assertThat(Units.sizeBytes(Units.size(value))).isEqualTo(value);
            assertThat(Units.durationMillis(Units.duration(value))).isEqualTo(value);
        }
        assertThat(Units.sizeBytes(Units.size(Long.MAX_VALUE))).isEqualTo(Long.MAX_VALUE);
        assertThatThrownBy(() -> Units.sizeBytes("9223372036854775808B")).hasMessage("is too large");
        assertThat(Units.size(1536)).isEqualTo("1536B");
        assertThat(Units.size(3 << 20)).isEqualTo("3MiB");
        assertThat(Units.duration(90_000)).isEqualTo("90s");
        assertThat(Units.duration(7_200_000)).isEqualTo("2h");
        assertThat(Units.duration(172_800_000)).isEqualTo("2d");
    }
}
