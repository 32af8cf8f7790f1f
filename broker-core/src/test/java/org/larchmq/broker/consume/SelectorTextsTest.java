package org.larchmq.broker.consume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;

class SelectorTextsTest {
    private static final int OF_A_SESSION = (int) SelectorTexts.LIMIT_OF_A_SESSION;

    private final SelectorTexts texts = new SelectorTexts();
    private final SelectorTexts.Share share = texts.new Share("");

    private static void assertTooMuch(SelectorTexts.Share share, int more, String whose) {
        assertThatThrownBy(() -> share.check(more))
                .isInstanceOfSatisfying(
                        ProtocolException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.LIMIT_REACHED))
                .hasMessageContaining(whose);
    }

    @Test
    void aSessionMayUseItsLimitToTheLastCharacter() {
        share.add(1, OF_A_SESSION - 10);
        assertThatCode(() -> share.check(10)).doesNotThrowAnyException();
        assertTooMuch(share, 11, "this connection's consumers");
        share.remove(1);
        assertThatCode(() -> share.check(OF_A_SESSION)).doesNotThrowAnyException();
    }

    @Test
    void allSessionsTogetherHaveALimitToo() {
        for (int i = 0; i < SelectorTexts.LIMIT_OF_ALL / OF_A_SESSION; i++) texts.new Share("").add(1, OF_A_SESSION);
        assertTooMuch(share, 1, "all consumers of the broker");
    }

    @Test
    void whatIsRemovedTwiceOrNeverHadASelectorChangesNothing() {
        share.add(1, 100);
        share.add(2, 50);
        share.remove(1);
        share.remove(1);
        share.remove(7);
        assertThat(texts.all()).isEqualTo(50);
        share.removeAll();
        share.removeAll();
        share.remove(2);
        assertThat(texts.all()).isZero();
    }
}
