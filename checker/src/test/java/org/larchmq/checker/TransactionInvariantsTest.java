package org.larchmq.checker;

import static org.larchmq.checker.Story.QUEUE;
import static org.larchmq.checker.Verdicts.fails;
import static org.larchmq.checker.Verdicts.passes;

import org.junit.jupiter.api.Test;

/** Transactions, prepared branches and half messages: J8, J9 and J15. */
class TransactionInvariantsTest {
    // J8

    private static Story undecided() {
        return new Story()
                .sent(QUEUE, 0, r -> r.tx("t1"))
                .sent("queue:other", 0, r -> r.tx("t1"))
                .tx(Op.COMMIT, Phase.INVOKE, "ps", "t1")
                .brokerKilled()
                .tx(Op.COMMIT, Phase.INFO, "ps", "t1")
                .lost("ps");
    }

    @Test
    void j8AnUndecidedTransactionHappensWhollyOrNotAtAll() {
        passes(undecided().drained());
        passes(undecided().delivered("c1", QUEUE, 0).delivered("c1", "queue:other", 0));
        fails("J8", undecided().delivered("c1", QUEUE, 0));
    }

    @Test
    void j8WhatAnUndecidedTransactionSentMayHaveBeenConsumedByADeliveryInDoubt() {
        passes(undecided().deliveryInDoubt("c1", "queue:other", 0, null).delivered("c2", QUEUE, 0));
        passes(undecided().deliveryInDoubt("c1", "queue:other", 0, null).drained());
        fails("J8", undecided().deliveryInDoubt("c1", QUEUE, 0, null).delivered("c2", QUEUE, 0));
    }

    private static Story undecidedConsumption() {
        return new Story()
                .open("c1", AckMode.TRANSACTED)
                .sent(QUEUE, 0, 1)
                .delivered("c1", QUEUE, 0, r -> r.tx("t1"))
                .delivered("c1", QUEUE, 1, r -> r.tx("t1"))
                .tx(Op.COMMIT, Phase.INVOKE, "c1", "t1")
                .brokerKilled()
                .lost("c1");
    }

    @Test
    void j8WhatAnUndecidedTransactionConsumedComesBackWhollyOrNotAtAll() {
        passes(undecidedConsumption());
        passes(undecidedConsumption().redelivered("c2", QUEUE, 0, 1));
        fails("J8", undecidedConsumption().redelivered("c2", QUEUE, 1));
    }

    /** Of messages 0 and 1, both consumed in t1, 1 may not have been there. */
    private static Story consumptionInDoubt() {
        return new Story()
                .open("c1", AckMode.TRANSACTED)
                .sent(QUEUE, 0, 1)
                .delivered("c1", QUEUE, 0, r -> r.tx("t1"))
                .deliveryInDoubt("c1", QUEUE, 1, "t1")
                .tx(Op.COMMIT, Phase.INVOKE, "c1", "t1")
                .brokerKilled()
                .lost("c1");
    }

    @Test
    void j8WhatATransactionConsumedByADeliveryInDoubtIsNotGoneButMayComeBack() {
        passes(consumptionInDoubt());
        passes(consumptionInDoubt().redelivered("c2", QUEUE, 0));
        passes(consumptionInDoubt().redelivered("c2", QUEUE, 0, 1));
        passes(consumptionInDoubt().redelivered("c2", QUEUE, 0).delivered("c2", QUEUE, 1));
        fails("J8", consumptionInDoubt().delivered("c2", QUEUE, 1));
    }

    // J9

    /** Branch t1 consumes 0 and sends 1; its prepare is confirmed, then everything dies. */
    private static Story prepared() {
        return new Story()
                .open("c1", AckMode.TRANSACTED)
                .open("ps", AckMode.TRANSACTED)
                .sent(QUEUE, 0)
                .delivered("c1", QUEUE, 0, r -> r.tx("t1"))
                .sent(QUEUE, 1, r -> r.tx("t1"))
                .tx(Op.PREPARE, Phase.INVOKE, "c1", "t1")
                .tx(Op.PREPARE, Phase.OK, "c1", "t1")
                .brokerKilled()
                .lost("c1");
    }

    private static Story scanned(Story story, String... listed) {
        for (String tx : listed) story.add(Op.XA_LISTED, Phase.OK, r -> r.tx(tx));
        return story.add(Op.XA_SCAN, Phase.OK, r -> r);
    }

    private static Story decided(Story story, Op decision, Phase outcome) {
        return story.add(decision, Phase.INVOKE, r -> r.tx("t1")).add(decision, outcome, r -> r.tx("t1"));
    }

    @Test
    void j9APreparedBranchIsListedAndThenDecided() {
        passes(decided(scanned(prepared(), "t1"), Op.COMMIT, Phase.OK)
                .delivered("c2", QUEUE, 1)
                .drained());
        passes(decided(scanned(prepared(), "t1"), Op.ROLLBACK, Phase.OK)
                .redelivered("c2", QUEUE, 0)
                .drained());
    }

    @Test
    void j7WhatARolledBackBranchHeldComesBackWhenItIsAnswered() {
        Story asked = scanned(prepared().sent(QUEUE, 2, 3), "t1")
                .add(Op.ROLLBACK, Phase.INVOKE, r -> r.tx("t1"))
                .redelivered("c2", QUEUE, 2);
        passes(asked.add(Op.ROLLBACK, Phase.OK, r -> r.tx("t1"))
                .redelivered("c2", QUEUE, 0, 3)
                .drained());
        Story early = decided(scanned(prepared().sent(QUEUE, 2, 3), "t1"), Op.ROLLBACK, Phase.OK);
        fails("J7", early.redelivered("c2", QUEUE, 2, 0, 3).drained());
    }

    @Test
    void j9AnUndecidedBranchIsListedExactlyOnce() {
        fails(
                "J9",
                decided(scanned(prepared()), Op.COMMIT, Phase.OK)
                        .delivered("c2", QUEUE, 1)
                        .drained());
        fails(
                "J9",
                decided(scanned(prepared(), "t1", "t1"), Op.COMMIT, Phase.OK)
                        .delivered("c2", QUEUE, 1)
                        .drained());
    }

    @Test
    void j9ABranchThatHasEndedIsNotListed() {
        Story committed = decided(scanned(prepared(), "t1"), Op.COMMIT, Phase.OK);
        passes(scanned(committed).delivered("c2", QUEUE, 1).drained());
        committed = decided(scanned(prepared(), "t1"), Op.COMMIT, Phase.OK);
        fails("J9", scanned(committed, "t1").delivered("c2", QUEUE, 1).drained());
    }

    @Test
    void j9WhatAPreparedBranchConsumedNobodyElseGets() {
        fails(
                "J9",
                decided(scanned(prepared().redelivered("c2", QUEUE, 0), "t1"), Op.ROLLBACK, Phase.OK)
                        .drained());
    }

    @Test
    void j9WhatAPreparedBranchSentNobodySees() {
        fails(
                "J2",
                decided(scanned(prepared().delivered("c2", QUEUE, 1), "t1"), Op.COMMIT, Phase.OK)
                        .drained());
    }

    @Test
    void j9ThePreparedBranchTakesItsDecision() {
        Story refused = decided(scanned(prepared(), "t1"), Op.COMMIT, Phase.FAIL);
        fails("J9", refused.redelivered("c2", QUEUE, 0).drained());
    }

    @Test
    void j9ADecisionThatWasLostIsRepeated() {
        Story repeated = decided(scanned(prepared(), "t1"), Op.COMMIT, Phase.INFO);
        passes(scanned(repeated, "t1")
                .add(Op.COMMIT, Phase.OK, r -> r.tx("t1"))
                .delivered("c2", QUEUE, 1)
                .drained());
    }

    @Test
    void j9NoPreparedBranchIsLeftInTheEnd() {
        fails("J9", scanned(prepared(), "t1").drained());
    }

    @Test
    void j9ADecidedCommitHasAllItsEffects() {
        fails("J1", decided(scanned(prepared(), "t1"), Op.COMMIT, Phase.OK).drained());
        fails(
                "J3",
                decided(scanned(prepared(), "t1"), Op.COMMIT, Phase.OK)
                        .delivered("c2", QUEUE, 1)
                        .redelivered("c2", QUEUE, 0)
                        .drained());
    }

    @Test
    void j9ARolledBackBranchHasNone() {
        fails(
                "J2",
                decided(scanned(prepared(), "t1"), Op.ROLLBACK, Phase.OK)
                        .redelivered("c2", QUEUE, 0)
                        .delivered("c2", QUEUE, 1)
                        .drained());
        fails("J1", decided(scanned(prepared(), "t1"), Op.ROLLBACK, Phase.OK).drained());
    }

    @Test
    void j9APrepareInDoubtMayGoEitherWay() {
        Story story = new Story()
                .open("c1", AckMode.TRANSACTED)
                .sent(QUEUE, 0)
                .delivered("c1", QUEUE, 0, r -> r.tx("t1"))
                .tx(Op.PREPARE, Phase.INVOKE, "c1", "t1")
                .brokerKilled()
                .lost("c1");
        passes(decided(scanned(story, "t1"), Op.ROLLBACK, Phase.OK)
                .redelivered("c2", QUEUE, 0)
                .drained());
        Story unprepared = new Story()
                .open("c1", AckMode.TRANSACTED)
                .sent(QUEUE, 0)
                .delivered("c1", QUEUE, 0, r -> r.tx("t1"))
                .tx(Op.PREPARE, Phase.INVOKE, "c1", "t1")
                .brokerKilled()
                .lost("c1");
        passes(scanned(unprepared).redelivered("c2", QUEUE, 0).drained());
    }

    // J15

    private static Story half() {
        return new Story()
                .sent(QUEUE, 0, r -> r.tx("h"))
                .add(Op.HALF, Phase.OK, r -> r.tx("h"))
                .add(Op.COMMIT, Phase.INVOKE, r -> r.tx("h"));
    }

    @Test
    void j15AHalfMessageIsDecidedOnce() {
        passes(half().add(Op.HALF_DECIDED, Phase.OK, r -> r.tx("h"))
                .add(Op.HALF_DECIDED, Phase.OK, r -> r.tx("h"))
                .delivered("c1", QUEUE, 0));
        passes(half().add(Op.HALF_DECIDED, Phase.FAIL, r -> r.tx("h")));
        fails(
                "J15",
                half().add(Op.HALF_DECIDED, Phase.FAIL, r -> r.tx("h")).add(Op.HALF_DECIDED, Phase.OK, r -> r.tx("h")));
    }

    @Test
    void j15AStoredHalfMessageIsKnownAndDecidedInTheEnd() {
        fails(
                "J15",
                half().add(Op.HALF_DECIDED, Phase.INFO, r -> r.tx("h"))
                        .add(Op.HALF_DECIDED, Phase.FAIL, r -> r.tx("h")));
        fails("J15", half());
    }

    @Test
    void j15ItsMessagesAreDeliveredWhenItIsCommittedAndOnlyThen() {
        fails("J1", half().add(Op.HALF_DECIDED, Phase.OK, r -> r.tx("h")));
        fails("J2", half().add(Op.HALF_DECIDED, Phase.FAIL, r -> r.tx("h")).delivered("c1", QUEUE, 0));
    }

    private static Story undecidedHalfDelivered(int redriven) {
        return new Story()
                .sent(QUEUE, 0, r -> r.tx("h"))
                .add(Op.HALF, Phase.OK, r -> r.tx("h"))
                .delivered("c1", QUEUE, 0, r -> r.redriven(redriven));
    }

    @Test
    void j2AHalfMessageWhoseAnswerWasLostMayComeBackFromTheDeadLetters() {
        passes(new Story()
                .sent(QUEUE, 0, r -> r.tx("h"))
                .add(Op.HALF, Phase.INVOKE, r -> r.tx("h"))
                .delivered("c1", QUEUE, 0, r -> r.redriven(1))
                .add(Op.HALF_DECIDED, Phase.OK, r -> r.tx("h")));
    }

    @Test
    void j2AnUndecidedHalfMessageMayComeBackFromTheDeadLetters() {
        passes(undecidedHalfDelivered(1).add(Op.HALF_DECIDED, Phase.OK, r -> r.tx("h")));
        fails("J2", undecidedHalfDelivered(1).add(Op.HALF_DECIDED, Phase.FAIL, r -> r.tx("h")));
        fails("J2", undecidedHalfDelivered(0).add(Op.HALF_DECIDED, Phase.OK, r -> r.tx("h")));
    }

    @Test
    void j13AHalfMessageThatWasGivenUpIsADeadLetterWithoutAnAttempt() {
        passes(halfAsDeadLetter("outcome=dead_lettered"));
        fails("J13", halfAsDeadLetter("outcome=committed"));
    }

    private static Story halfAsDeadLetter(String outcome) {
        return half().add(Op.HALF_DECIDED, Phase.OK, r -> r.tx("h").note(outcome))
                .delivered("c1", QUEUE, 0, r -> r.dest("queue:DLQ"));
    }
}
