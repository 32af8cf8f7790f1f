package org.larchmq.broker.access;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AddressGroupTest {
    private static String group(String address) {
        return AddressGroup.of(new Caller("", address, "tls", false));
    }

    @ParameterizedTest
    @CsvSource({
        "2001:db8::1, 2001:0DB8:0:0:ffff:ffff:ffff:ffff",
        "fe80::1, [fe80::2%nosuchcard]",
        "10.0.0.1, ::ffff:10.0.0.1",
        "10.0.0.1, [::ffff:a00:1]"
    })
    void anotherSpellingGainsNoNewLimit(String one, String other) {
        assertThat(group(one)).isEqualTo(group(other));
    }

    @ParameterizedTest
    @CsvSource({"2001:db8::1, 2001:db8:0:1::1", "::ffff:10.0.0.1, ::ffff:10.0.0.2"})
    void neighboursCannotUseUpEachOthersLimit(String one, String other) {
        assertThat(group(one)).isNotEqualTo(group(other));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "localhost", "localhost:80", ":", "%:", "[:::]", "1:2:3:4:5:6:7:8:9"})
    void otherTextIsNeitherResolvedNorRefused(String text) {
        assertThat(group(text)).isEqualTo(text);
    }
}
