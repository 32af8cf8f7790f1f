package org.larchmq.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TextInputTest {
    private static final ZonedDateTime NOW = ZonedDateTime.parse("2026-12-30T13:00+01:00[Europe/Berlin]");

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "2026-12-30 | 2026-12-29T23:00:00Z",
                "2026-07-01 | 2026-06-30T22:00:00Z",
                "2026-12-30T00:00Z | 2026-12-30T00:00:00Z",
                "2026-12-30 00:53:05.936 | 2026-12-29T23:53:05.936Z",
                "2026-12-30 00:53:05,936 UTC | 2026-12-30T00:53:05.936Z",
                "2026-12-30 08:00:00 +0530 | 2026-12-30T02:30:00Z",
                "2026-12-30T13:00+01:00[Europe/Berlin] | 2026-12-30T12:00:00Z",
                "1000000000 | 2001-09-09T01:46:40Z",
                "1000000000001 | 2001-09-09T01:46:40.001Z",
                "now | 2026-12-30T12:00:00Z",
                "10min | 2026-12-30T11:50:00Z",
                "2 hours ago | 2026-12-30T10:00:00Z",
                "+10m | 2026-12-30T12:10:00Z"
            })
    void parsesInstants(String text, Instant expected) {
        assertThat(Instants.parse(text, NOW, Instants.Direction.PAST)).contains(expected);
    }

    @Test
    void unsignedDurationFollowsTheDirection() {
        assertThat(Instants.parse("1h", NOW, Instants.Direction.FUTURE))
                .contains(NOW.plusHours(1).toInstant());
        assertThat(Instants.parse("-1h", NOW, Instants.Direction.FUTURE))
                .contains(NOW.minusHours(1).toInstant());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "0", "10", "20261230", "01/02/2026", "2026-02-30", "2026-12-30 25:00", "2026-12-30 08:00 IST"
            })
    void rejectsInvalidAndAmbiguousInstants(String text) {
        assertThat(Instants.parse(text, NOW, Instants.Direction.PAST)).isEmpty();
    }

    @Test
    void parsesBooleansAndIntegers() {
        assertThat(List.of("True", "YES", " on", "1")).allMatch(TextValues::bool);
        assertThat(List.of("False", "no", "OFF", "0")).noneMatch(TextValues::bool);
        assertThatThrownBy(() -> TextValues.bool("")).hasMessage("must be true or false");
        assertThat(TextValues.wholeNumber("100_000")).isEqualTo(100_000);
        assertThatThrownBy(() -> TextValues.wholeNumber("100.000")).hasMessage("must be a whole number");
    }

    @Test
    void parsesLists() {
        for (String text : List.of("a:1,b:2", " a:1 ,\tb:2, ", "[a:1, b:2]", "a:1\r\nb:2\r\n")) {
            assertThat(TextValues.list(text)).containsExactly("a:1", "b:2");
        }
        assertThat(TextValues.list("[::1],[fe80::2]")).containsExactly("[::1]", "[fe80::2]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void dropsByteOrderMarks(Charset charset) throws IOException {
        byte[] bytes = ((char) 0xFEFF + "größe").getBytes(charset);
        assertThat(TextFiles.decode(bytes)).isEqualTo("größe");
        assertThat(TextFiles.reader(new ByteArrayInputStream(bytes)).readLine()).isEqualTo("größe");
    }

    @Test
    void neverReplacesMalformedText() {
        byte[] bytes = "größe".getBytes(StandardCharsets.ISO_8859_1);
        assertThatThrownBy(() -> TextFiles.decode(bytes)).isInstanceOf(CharacterCodingException.class);
        assertThatThrownBy(
                        () -> TextFiles.reader(new ByteArrayInputStream(bytes)).readLine())
                .isInstanceOf(CharacterCodingException.class);
    }
}
