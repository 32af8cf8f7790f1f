package org.larchmq.broker.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.message.Names;

class UserTest {
    @Test
    void zeroLiftsOneLimitAndANegativeOneIsRefused() {
        User user = User.named("ann").withLimits(Map.of(UserLimit.CONNECTIONS, 2L, UserLimit.CONSUMERS, 3L));
        assertThat(user.withLimits(Map.of(UserLimit.CONNECTIONS, 0L)).limits()).containsOnlyKeys(UserLimit.CONSUMERS);
        assertThatThrownBy(() -> user.withLimits(Map.of(UserLimit.CONSUMERS, -1L)))
                .hasMessageContaining("negative");
    }

    @Test
    void aPrintedUserShowsNoVerifier() {
        assertThat(User.named("ann").withVerifier("secret").toString())
                .contains("ann")
                .doesNotContain("secret");
    }

    @ParameterizedTest
    @ValueSource(ints = {0x85, 0xAD, 0x2028, 0x2029, 0x202E, 0xD800, 0xE0041})
    void anInvisibleCharacterCannotDisguiseAName(int codePoint) {
        assertThatThrownBy(() -> User.named("ad" + Character.toString(codePoint) + "min"))
                .hasMessageContaining("invisible");
    }

    @Test
    void aNameIsMeasuredInBytes() {
        assertThatThrownBy(() -> User.named("ö".repeat(Names.MAX_NAME_BYTES / 2 + 1)))
                .hasMessageContaining("shorter");
    }

    @ParameterizedTest
    @CsvSource({"none, 0", "999999999999999999, 999999999999999999", "999999GiB, 1073740750258176"})
    void theExtremesOfARateAreReadExactly(String text, long bytes) {
        assertThat(UserLimit.BYTES_PER_SECOND.read(text)).isEqualTo(bytes);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-1", "1.5", "9999999999999999999", "17179869184GiB", "10XB"})
    void aMistypedLimitIsNeverTakenForNoLimit(String text) {
        for (UserLimit limit : UserLimit.values()) {
            assertThatThrownBy(() -> limit.read(text)).hasMessageContaining(limit + " cannot be");
        }
    }

    @Test
    void aRateMayBeWrittenInMegabytes() {
        assertThat(UserLimit.BYTES_PER_SECOND.read("10MB")).isEqualTo(10L << 20);
    }
}
