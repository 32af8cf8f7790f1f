package org.larchmq.checker;

import java.util.HashSet;
import java.util.Set;

/** A message is dead-lettered after its attempts, once, and then it is nowhere else. */
final class J13DeadLetters extends Invariant {
    /** The half messages that the broker may give up undecided, which makes dead letters without an attempt. */
    private final Set<String> uncommittedHalves = new HashSet<>();

    J13DeadLetters() {
        super("J13");
    }

    @Override
    void other(HistoryRecord r, History history, Findings findings) {
        if (r.op() == Op.HALF && r.phase() != Phase.FAIL) uncommittedHalves.add(r.tx());
        if (r.phase() != Phase.OK) return;
        boolean isCommitted =
                r.op() == Op.HALF_DECIDED && r.note() != null && r.note().startsWith("outcome=committed");
        if (isCommitted) uncommittedHalves.remove(r.tx());
    }

    @Override
    void delivered(Delivery delivery, History history, Findings findings) {
        if (delivery.message() == null) return;
        String wrong = delivery.isDeadLetter() ? deadLettered(delivery, history) : delivered(delivery, history);
        if (wrong != null) findings.violation(code, delivery.mid() + " " + wrong, delivery.mid());
    }

    private String deadLettered(Delivery delivery, History history) {
        if (delivery.copy() != null) return null; // a redelivery from the dead-letter queue
        MessageState message = delivery.message();
        if (HistoryRecord.isTopic(message.stream.dest)) return null; // other subscriptions may have consumed it
        CopyState original = message.copy(message.stream.dest, null);
        int attempts = original == null ? 0 : original.deliveries;
        if (original != null && original.fate(history) == CopyState.Fate.ACKNOWLEDGED)
            return "is in the dead-letter queue although it was acknowledged";
        if (attempts == 0 && message.tx != null && uncommittedHalves.contains(message.tx.id)) return null;
        boolean countsAreExact = history.settings.maxDeliveries() > 0 && !history.brokerFailedSince(message.invokedAt);
        if (countsAreExact && attempts < history.settings.maxDeliveries())
            return "is in the dead-letter queue after %d attempts of %d"
                    .formatted(attempts, history.settings.maxDeliveries());
        return null;
    }

    private static String delivered(Delivery delivery, History history) {
        boolean isQueue = !HistoryRecord.isTopic(delivery.record().dest());
        String deadLetterQueue = history.settings.deadLetterQueue();
        if (!isQueue || delivery.record().dest().equals(deadLetterQueue)) return null;
        CopyState dead = delivery.message().copy(deadLetterQueue, null);
        boolean wasDeadLettered = dead != null && delivery.record().redriven() <= dead.redriven;
        return wasDeadLettered ? "was delivered after it had been dead-lettered" : null;
    }
}
