package org.larchmq.server.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JsonInputTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {"total": 20.20, "checksum": 18000000000000000000} | $.total | 20.20
            {"n": 18000000000000000000} | n | 18000000000000000000
            {"n": 1e999} | $.n | 1e999
            {"a": {"b": [0.10, "x", null, {}]}, "c": 1} | $.a | {"b":[0.10,"x",null,{}]}
            {"a": [[1], {"b": true}]} | $.a[1].b | true
            ["x", "y"] | $[1] | y
            ["x", "y"] | $.1 | y
            "text" | $ | text
            {"a": 1, "a": 2} | $.a | 2
            {"a.b": {"c d": 1}} | $."a.b"['c d'] | 1
            {"$ref": 1} | $ref | 1
            {"a": null} | $.a |
            {"a": 1} | $.a.b |
            {"a": 1 | $.a |
            {"a": 1} x | $.a |
            1, "root": 2 | $ |
            plain text | $ |
            """)
    void aPathSelectsTheValueAsItWasWritten(String document, String path, String expected) {
        assertThat(JsonPath.parse(path).select(document)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"$.*", "$..a", "$.a[*]", "$.a[0:2]", "$.a[", "$.a[?(@.b)]"})
    void aPathToSeveralValuesIsRefused(String path) {
        assertThatThrownBy(() -> JsonPath.parse(path)).hasMessageContaining("not a path to one JSON value");
    }

    @Test
    void unusualPartsOfADocumentDoNotHideItsOtherValues() {
        String deep = "[".repeat(2_000) + "]".repeat(2_000);
        String document =
                "\uFEFF{\"deep\":%s,\"%s\":%s,\"a\":1}".formatted(deep, "n".repeat(70_000), "9".repeat(5_000));

        assertThat(JsonPath.parse("$.a").select(document)).isEqualTo("1");
        assertThat(JsonPath.parse("$.deep").select(document)).isEqualTo(deep);
        assertThatThrownBy(() -> JsonPath.parse("$.a").select("[".repeat(20_000)))
                .hasMessageContaining("more than 10000 levels");
    }

    @Test
    void readingAnObjectNamesTheLimitThatItExceeds() {
        Map.of(
                        "12345678901234567890",
                        "of 'a' does not fit a long",
                        "1e999",
                        "of 'a' does not fit a double",
                        "[".repeat(9_000),
                        "nested too deeply: the limit is 32",
                        "1".repeat(101),
                        "more than 100 digits")
                .forEach((value, limit) -> assertThatThrownBy(
                                () -> Json.readObject(("{\"a\":" + value + "}").getBytes(UTF_8)))
                        .isInstanceOf(InputLimits.ExceededException.class)
                        .hasMessageContaining(limit));
    }
}
