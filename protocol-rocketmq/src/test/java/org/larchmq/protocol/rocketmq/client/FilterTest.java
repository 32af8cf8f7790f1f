package org.larchmq.protocol.rocketmq.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.larchmq.broker.selector.Selector;
import org.larchmq.message.ExtensionRules;
import org.larchmq.message.MessageRef;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.message.MessageBuilder;

class FilterTest {
    private static final MessageRef MESSAGE = new MessageBuilder()
            .property(ExtensionRules.TAG, "it's")
            .property("a", "10")
            .property("price", "2.5")
            .property("paid", "true")
            .property("id", "9007199254740993")
            .property("text", "50%_TAGS")
            .encode(1, 1, ByteBuffer.allocate(0));

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '"', textBlock = """
    TAG;   x || it's;                           true
    TAG;   x||y;                                false
    SQL92; a > 3 and a = 10 and a = '10';       true
    SQL92; a between 1 and 2;                   false
    SQL92; price * 4 = a and price < a;         true
    SQL92; paid = TRUE;                         true
    SQL92; id = 9007199254740992;               false
    SQL92; text > 3 or text <= 3;               false
    SQL92; TAGS in ('it''s') and b = NULL;      true
    SQL92; text = '50%_TAGS';                   true
    SQL92; text CONTAINS '%_' and a <> null;    true
    SQL92; text STARTSWITH '5_';                false
    SQL92; text not endswith '50';              true
    SELECTOR; a > 3;                            false
    """)
    void matchesAsInRocketMq(Filter.Type type, String expression, boolean matches) {
        assertThat(Selector.parse(new Filter(type, expression).selector()).matches(MESSAGE.buffer(), 0, 1))
                .isEqualTo(matches);
    }

    @Test
    void malformedExpressionsAreRefused() {
        for (String expression :
                List.of("a = 1) OR (b = 2", "'".repeat(30_001), "(".repeat(30_000), "a".repeat(40_000))) {
            assertThatThrownBy(() -> new Filter(Filter.Type.SQL92, expression).selectorWith("c = 3"))
                    .isInstanceOf(ProtocolException.class);
        }
    }
}
