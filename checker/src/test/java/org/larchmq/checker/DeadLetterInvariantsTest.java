package org.larchmq.checker;

import static org.larchmq.checker.Story.QUEUE;
import static org.larchmq.checker.Verdicts.fails;
import static org.larchmq.checker.Verdicts.passes;

import org.junit.jupiter.api.Test;

/** Dead letters and their way back: J13. */
class DeadLetterInvariantsTest {
    @Test
    void j13AMessageIsDeadLetteredAfterItsAttemptsOnly() {
        Story story = new Story()
                .open("c1", AckMode.CLIENT)
                .sent(QUEUE, 0)
                .delivered("c1", QUEUE, 0)
                .session(Op.RECOVER, Phase.OK, "c1");
        fails("J13", story.delivered("c2", QUEUE, 0, r -> r.dest("queue:DLQ")));
    }

    @Test
    void j13ADeadLetterIsNowhereElse() {
        Story story = new Story().open("c1", AckMode.CLIENT).sent(QUEUE, 0);
        for (int attempt = 1; attempt <= 3; attempt++) {
            int count = attempt;
            story.delivered("c1", QUEUE, 0, r -> r.redelivered(count > 1).deliveryCount(count));
            story.session(Op.RECOVER, Phase.OK, "c1");
        }
        story.delivered("c2", QUEUE, 0, r -> r.dest("queue:DLQ"));
        passes(story);
        fails("J13", story.delivered("c1", QUEUE, 0, r -> r.redelivered(true).deliveryCount(4)));
    }

    /** Given up after three attempts, looked at in the dead-letter queue, and brought back. */
    private static Story deadLettered(boolean isConsumedThere) {
        Story story = new Story()
                .open("c1", AckMode.CLIENT)
                .open("c2", AckMode.CLIENT)
                .sent(QUEUE, 0);
        for (int attempt = 1; attempt <= 3; attempt++) {
            int count = attempt;
            story.delivered("c1", QUEUE, 0, r -> r.redelivered(count > 1).deliveryCount(count));
            story.session(Op.RECOVER, Phase.OK, "c1");
        }
        story.delivered("c2", QUEUE, 0, r -> r.dest("queue:DLQ"));
        return isConsumedThere ? story.acknowledged("c2") : story.session(Op.RECOVER, Phase.OK, "c2");
    }

    @Test
    void aMessageThatIsBroughtBackBeginsAnew() {
        Story story = deadLettered(false).delivered("c1", QUEUE, 0, r -> r.redriven(1));
        for (int attempt = 2; attempt <= 3; attempt++) {
            int count = attempt;
            story.session(Op.RECOVER, Phase.OK, "c1");
            story.delivered(
                    "c1",
                    QUEUE,
                    0,
                    r -> r.redelivered(true).deliveryCount(count).redriven(1));
        }
        story.session(Op.RECOVER, Phase.OK, "c1");
        passes(story.delivered("c2", QUEUE, 0, r -> r.dest("queue:DLQ").redriven(1)));
        fails(
                "J13",
                story.delivered(
                        "c1",
                        QUEUE,
                        0,
                        r -> r.redelivered(true).deliveryCount(4).redriven(1)));
    }

    @Test
    void j3WhatWasConsumedIsNotBroughtBack() {
        fails("J3", deadLettered(true).delivered("c1", QUEUE, 0, r -> r.redriven(1)));
        Story acknowledged = deadLettered(false).delivered("c1", QUEUE, 0, r -> r.redriven(1));
        passes(acknowledged.acknowledged("c1"));
        fails("J3", acknowledged.delivered("c1", QUEUE, 0, r -> r.redriven(2)));
    }
}
