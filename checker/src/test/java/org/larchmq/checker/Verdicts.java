package org.larchmq.checker;

import static org.assertj.core.api.Assertions.assertThat;

/** Assertions about the verdict on a story. */
final class Verdicts {
    private Verdicts() {}

    static void passes(Story story) {
        Verdict verdict = story.verdict();
        assertThat(verdict.violatedInvariants()).as(verdict.report()).isEmpty();
    }

    static void fails(String invariant, Story story) {
        Verdict verdict = story.verdict();
        assertThat(verdict.violatedInvariants()).as(verdict.report()).containsExactly(invariant);
        assertThat(verdict.violations().get(0).records()).isNotEmpty();
    }
}
