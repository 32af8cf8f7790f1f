package org.larchmq.checker;

import static org.larchmq.checker.Story.QUEUE;
import static org.larchmq.checker.Verdicts.fails;
import static org.larchmq.checker.Verdicts.passes;

import org.junit.jupiter.api.Test;

/** Expiry, delivery times and cancellation: J11, J12 and J20. */
class TimeInvariantsTest {
    // J11

    @Test
    void j11NothingArrivesAfterItsExpiry() {
        Story story = new Story().sent(QUEUE, 0, r -> r.ttlMillis(50));
        fails("J11", story.pass(1000).delivered("c1", QUEUE, 0, r -> r.expirationMillis(51)));
    }

    @Test
    void j11WhatExpiredIsNotLostAndWhatDidNotExpireIs() {
        passes(new Story().sent(QUEUE, 0, r -> r.ttlMillis(50)).pass(1000).drained());
        fails(
                "J1",
                new Story().sent(QUEUE, 0, r -> r.ttlMillis(50_000)).pass(1000).drained());
    }

    // J12

    @Test
    void j12NothingArrivesEarly() {
        Story story = new Story().sent(QUEUE, 0, r -> r.delayMillis(500));
        fails("J12", story.delivered("c1", QUEUE, 0));
        passes(new Story().sent(QUEUE, 0, r -> r.delayMillis(500)).pass(600).delivered("c1", QUEUE, 0));
    }

    // J20

    private static Story askedToCancel(Phase answer) {
        return new Story()
                .sent(QUEUE, 0, r -> r.delayMillis(50))
                .add(Op.CANCEL, answer, r -> r.mid(Story.mid(QUEUE, 0)));
    }

    @Test
    void j20ACancelledMessageIsNotMissingAndNotDelivered() {
        passes(askedToCancel(Phase.OK));
        passes(askedToCancel(Phase.INFO));
        fails("J20", askedToCancel(Phase.OK).delivered("c1", QUEUE, 0));
    }

    @Test
    void j20ADeliveredMessageWasNotCancelled() {
        fails(
                "J20",
                new Story()
                        .sent(QUEUE, 0)
                        .delivered("c1", QUEUE, 0)
                        .add(Op.CANCEL, Phase.OK, r -> r.mid(Story.mid(QUEUE, 0))));
    }

    @Test
    void j20TheAnswerStaysTheSame() {
        fails("J20", askedToCancel(Phase.OK).add(Op.CANCEL, Phase.FAIL, r -> r.mid(Story.mid(QUEUE, 0))));
    }
}
