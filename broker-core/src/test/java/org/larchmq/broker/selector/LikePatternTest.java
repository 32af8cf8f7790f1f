package org.larchmq.broker.selector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.larchmq.message.Utf8;

/** LIKE against regular expressions, over characters of one to four bytes. */
class LikePatternTest {
    private static final String[] CHARACTERS = {"a", "b", "é", "€", "😀"};
    private static final int NO_ESCAPE = -1;

    private static boolean matches(String pattern, int escape, String text) {
        byte[] bytes = Utf8.encode("x" + text + "ab"); // what stands around it does not count
        Evaluation evaluation = Evaluation.ofThisThread();
        evaluation.begin(TestMessage.with().encode(), 0, 1, new byte[0][], 0, Map.of());
        int result = new LikePattern(pattern, escape).test(ByteBuffer.wrap(bytes), 1, bytes.length - 3, evaluation);
        evaluation.end(0);
        return result == Expression.TRUE;
    }

    private static String any(Random random, String[] of, int most) {
        StringBuilder text = new StringBuilder();
        for (int left = random.nextInt(most + 1); left > 0; left--) text.append(of[random.nextInt(of.length)]);
        return text.toString();
    }

    @Test
    void anyPatternMatchesWhatItsRegularExpressionMatches() {
        String[] elements = {"a", "b", "é", "€", "😀", "_", "_", "%", "%"};
        for (long seed = 1; seed <= 30; seed++) {
            Random random = new Random(seed);
            for (int i = 0; i < 1_000; i++) {
                String pattern = any(random, elements, 7);
                String text = any(random, CHARACTERS, 9);
                String expression = pattern.replace("_", ".").replace("%", ".*");
                boolean expected = Pattern.compile(expression, Pattern.DOTALL)
                        .matcher(text)
                        .matches();
                assertThat(matches(pattern, NO_ESCAPE, text))
                        .as("'%s' LIKE '%s'", text, pattern)
                        .isEqualTo(expected);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "100!%, 100%, true",
        "100!%, 1000, false",
        "a!_b, a_b, true",
        "a!_b, axb, false",
        "a!!b, a!b, true",
        "!%%, %x, true",
        "!%%, x%, false"
    })
    void anEscapedCharacterIsItself(String pattern, String text, boolean expected) {
        assertThat(matches(pattern, '!', text)).isEqualTo(expected);
    }

    @Test
    void somethingFollowsTheEscapeCharacter() {
        assertThatThrownBy(() -> new LikePattern("a!", '!')).isInstanceOf(IllegalArgumentException.class);
    }

    /** A client chooses both: the cost is their product, and bounded. */
    @Test
    void aPatternThatTakesTooLongIsUnknown() {
        byte[] text = "a".repeat(10_000).getBytes(java.nio.charset.StandardCharsets.US_ASCII);
        Evaluation evaluation = Evaluation.ofThisThread();
        evaluation.begin(TestMessage.with().encode(), 0, 1, new byte[0][], 0, Map.of());
        LikePattern slow = new LikePattern("%" + "a".repeat(5_000) + "b", NO_ESCAPE);
        assertThat(slow.test(ByteBuffer.wrap(text), 0, text.length, evaluation)).isEqualTo(Expression.UNKNOWN);
        evaluation.end(0);
    }
}
