package org.larchmq.broker.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DestinationSettingsTest {
    @Test
    void everyDefaultCanBeRead() {
        for (DestinationSetting<?> setting : DestinationSettings.all()) {
            assertThat(setting.read(setting.defaultText())).as(setting.name()).isNotNull();
            assertThat(DestinationSettings.find(setting.name())).isSameAs(setting);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "redelivery.maxDelivery, redelivery.maxDeliveries",
        "maxdeliveries, redelivery.maxDeliveries",
        "redelivery.delay, redelivery.delays",
        "order, ordering",
        "expiryQueue, expiry.queue"
    })
    void anUnknownSettingNamesTheNearest(String name, String meant) {
        assertThatThrownBy(() -> DestinationSettings.find(name)).hasMessageContaining("did you mean '" + meant + "'?");
    }

    @Test
    void theLastDelayRepeats() {
        RedeliveryDelays delays = DestinationSettings.REDELIVERY_DELAYS.read("0, 1s,1min");
        assertThat(delays.after(1)).isZero();
        assertThat(delays.after(2)).isEqualTo(1_000);
        assertThat(delays.after(3)).isEqualTo(60_000);
        assertThat(delays.after(Integer.MAX_VALUE)).isEqualTo(60_000);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "redelivery.delays       | 1s, 5         | has no unit",
                "redelivery.delays       | 5sek          | unknown unit 'sek'",
                "redelivery.delays       | 31d           | delays up to 30d",
                "redelivery.delays       | 1s,,2s        | such as 100ms",
                "redelivery.deadLetterQueue | ''           | must be the name of a queue",
                "redelivery.maxDeliveries| 65536         | whole number from 1 to 65535",
                "redelivery.maxDeliveries| 0             | whole number from 1 to 65535",
                "redelivery.maxDeliveries| 99999999999   | whole number from 1 to 65535",
                "ordering                | keys          | must be key or none",
                "ordering.exhausted      | dead          | must be deadLetter or park"
            })
    void aValueThatIsNoneSaysWhatIsExpected(String name, String value, String expected) {
        assertThatThrownBy(() -> DestinationSettings.find(name).read(value))
                .hasMessageStartingWith(name + " ")
                .hasMessageContainingAll(expected, "'" + value + "'");
    }

    @Test
    void aListOfDelaysHasALimit() {
        String most = "1s,".repeat(RedeliveryDelays.MOST - 1) + "1s";
        assertThat(DestinationSettings.REDELIVERY_DELAYS.read(most).millis()).hasSize(RedeliveryDelays.MOST);
        assertThatThrownBy(() -> DestinationSettings.REDELIVERY_DELAYS.read(most + ",1s"))
                .hasMessageContaining("1 to 100 delays");
    }
}
