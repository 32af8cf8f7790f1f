package org.larchmq.broker.selector;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.larchmq.message.MessageLayout;

/** Messages are passed over by the hash of their tag alone, and never one that the selector would have taken. */
class TagHashesTest {
    private static final String TAG = MessageLayout.TAG_PROPERTY;
    private static final String[] TAGS = {null, "a", "b", "c"};
    private static final String[] TERMS = {
        TAG + " = 'a'",
        "'b' = " + TAG,
        TAG + " <> 'a'",
        TAG + " IN ('a', 'b')",
        TAG + " NOT IN ('a')",
        TAG + " LIKE 'a%'",
        TAG + " IS NULL",
        "n = 1",
        "TRUE",
        TAG + " = other"
    };

    private static String selector(Random random, int depth) {
        if (depth == 0 || random.nextInt(3) == 0) return TERMS[random.nextInt(TERMS.length)];
        String left = selector(random, depth - 1);
        String right = selector(random, depth - 1);
        return switch (random.nextInt(5)) {
            case 0, 1 -> "(" + left + " AND " + right + ")";
            case 2, 3 -> "(" + left + " OR " + right + ")";
            default -> "NOT (" + left + ")";
        };
    }

    private static TestMessage message(String tag, int n) {
        TestMessage message = TestMessage.with("n", n, "other", "b");
        if (tag != null) message.properties.put(TAG, tag);
        return message;
    }

    @Test
    void noMessageThatMatchesIsPassedOver() {
        int passedOver = 0;
        for (long seed = 1; seed <= 3_000; seed++) {
            Selector selector = Selector.parse(selector(new Random(seed), 3));
            for (String tag : TAGS) {
                boolean mayMatch = selector.mayMatchTag(tag == null ? 0 : MessageLayout.tagHash(tag));
                if (!mayMatch) passedOver++;
                for (int n = 1; n <= 2 && !mayMatch; n++) {
                    boolean matches = selector.matches(message(tag, n).encode(), 0, 1);
                    assertThat(matches).as("%s with tag %s", selector, tag).isFalse();
                }
            }
        }
        assertThat(passedOver).as("it is of some use").isGreaterThan(1_000);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "JMS_LARCH_TAG = 'a' | 1",
                "JMS_LARCH_TAG IN ('a', 'b', 'a') | 2",
                "JMS_LARCH_TAG = 'a' AND n > 1 | 1",
                "JMS_LARCH_TAG = 'a' AND JMS_LARCH_TAG = 'b' | 0",
                "JMS_LARCH_TAG = 'a' OR JMS_LARCH_TAG = 'b' | 2"
            })
    void aSelectorSaysWhichTagsItNeeds(String text, int tags) {
        Selector selector = Selector.parse(text);
        assertThat(selector.requiresTag()).isTrue();
        assertThat(selector.requiredTagHashes()).hasSize(tags).isSorted();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"JMS_LARCH_TAG = 'a' OR n > 1", "NOT (JMS_LARCH_TAG = 'a')", "JMS_LARCH_TAG <> 'a'", "n = 1"})
    void otherSelectorsNeedNone(String text) {
        assertThat(Selector.parse(text).requiresTag()).isFalse();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "JMS_LARCH_TAG = 'a' | true",
                "JMS_LARCH_TAG = 'a' OR JMS_LARCH_TAG IN ('b', 'c') | true",
                "JMS_LARCH_TAG = 'a' AND n > 1 | false",
                "JMS_LARCH_TAG = 'a' OR JMS_LARCH_TAG = 'b' AND n > 1 | false",
                "JMS_LARCH_TAG NOT IN ('a') | false"
            })
    void aSelectorSaysWhetherItAsksOnlyForTags(String text, boolean expected) {
        assertThat(Selector.parse(text).asksOnlyForTags()).isEqualTo(expected);
    }
}
