package org.larchmq.checker;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Only what was sent arrives, where it was sent, as it was sent, and nothing that was refused or rolled back (6.2.7). */
final class J2NothingFromNowhere extends Invariant {
    private final Set<String> halves = new HashSet<>();
    /** One message of each half that was seen as a dead letter before anybody was told the outcome. */
    private final Map<String, Mid> givenUp = new HashMap<>();

    J2NothingFromNowhere() {
        super("J2");
    }

    @Override
    void delivered(Delivery delivery, History history, Findings findings) {
        String wrong = whatIsWrong(delivery, history);
        if (wrong != null) findings.violation(code, delivery.mid() + " " + wrong, delivery.mid());
    }

    private String whatIsWrong(Delivery delivery, History history) {
        MessageState message = delivery.message();
        if (message == null) return "was delivered and never sent";
        boolean elsewhere = !delivery.mid().dest().equals(delivery.record().dest()) && !delivery.isDeadLetter();
        if (elsewhere) return "was delivered on " + delivery.record().dest();
        if (delivery.bodyDiffers() && !history.damageInjected()) return "was delivered with another body";
        if (message.outcome() != MessageState.Outcome.REFUSED) return null;
        if (message.sendPhase == Phase.FAIL) return "was delivered although its send was refused";
        if (!isGivenUpHalf(delivery)) return "was delivered although its transaction is " + message.tx.outcome;
        givenUp.put(message.tx.id, delivery.mid());
        return null;
    }

    /** The broker makes dead letters of a half message that nobody decides, and a history says so only when somebody asks. */
    private boolean isGivenUpHalf(Delivery delivery) {
        TransactionState tx = delivery.message().tx;
        boolean wasDeadLetter = delivery.isDeadLetter() || delivery.record().redriven() > 0;
        return wasDeadLetter && tx.isUndecided() && halves.contains(tx.id);
    }

    @Override
    void other(HistoryRecord r, History history, Findings findings) {
        if (r.op() == Op.HALF && r.phase() != Phase.FAIL) halves.add(r.tx());
        Mid seen = r.op() == Op.HALF_DECIDED && r.phase() == Phase.FAIL ? givenUp.remove(r.tx()) : null;
        if (seen != null) findings.violation(code, seen + " was a dead letter, and its half is rolled back", seen);
    }

    @Override
    void sendFailed(MessageState message, HistoryRecord record, Findings findings) {
        if (message.copies == null) return;
        findings.violation(
                code, message.mid() + " was refused or rolled back after it had been delivered", message.mid());
    }
}
