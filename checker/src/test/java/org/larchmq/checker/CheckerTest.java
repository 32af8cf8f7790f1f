package org.larchmq.checker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.larchmq.checker.Story.QUEUE;
import static org.larchmq.checker.Story.TOPIC;
import static org.larchmq.checker.Verdicts.passes;

import org.junit.jupiter.api.Test;

/** The verdict as a whole. The other tests have histories that must fail one invariant, and near misses. */
class CheckerTest {
    @Test
    void theEmptyHistoryPasses() {
        passes(new Story());
    }

    @Test
    void aFullLifeWithoutFaultsPasses() {
        passes(new Story()
                .open("c1", AckMode.AUTO)
                .subscribed("c1", QUEUE)
                .open("c2", AckMode.AUTO)
                .subscribed("c2", TOPIC)
                .sent(QUEUE, 0, 1, 2)
                .sent(TOPIC, 0, 1)
                .delivered("c1", QUEUE, 0, 1, 2)
                .delivered("c2", TOPIC, 0, 1)
                .session(Op.CLOSE, Phase.INVOKE, "c1")
                .session(Op.CLOSE, Phase.OK, "c1")
                .drained());
    }

    @Test
    void aHistoryThatWasNotDrainedIsNotJudgedForLosses() {
        Verdict verdict =
                new Story().sent(QUEUE, 0).verdict(CheckerSettings.defaults().withDrained(false));
        assertThat(verdict.passed()).isTrue();
    }
}
