package org.larchmq.protocol.amqp;

import java.util.Map;
import java.util.Objects;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.Modified;
import org.apache.qpid.protonj2.types.messaging.Outcome;
import org.apache.qpid.protonj2.types.messaging.Rejected;
import org.apache.qpid.protonj2.types.messaging.Released;
import org.apache.qpid.protonj2.types.transactions.TransactionalState;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.apache.qpid.protonj2.types.transport.ErrorCondition;
import org.apache.qpid.protonj2.types.transport.Role;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.OnReturn;
import org.larchmq.broker.session.ScheduleRequest.MessageId;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.connection.EdgeConnection;
import org.larchmq.protocol.session.EdgeDelivery;

/** Applies the receiver's outcome for one delivery (specification 3.4 and 4.4.2). */
@NullMarked
final class Settlement {
    private static final String OVERTAKES =
            "it has a prefetched message that would overtake rolled-back messages of its group. That message comes"
                    + " again after them; repeat the transaction, or release prefetched messages after a rollback";

    private final ConsumerLink link;
    private final long id;
    private final EdgeDelivery held;
    private final MessageId message;
    private final int group;
    /** The receiver's first outcome outside a transaction. */
    private @Nullable Outcome outcome;

    private @Nullable Binary lastTransactionId;
    /** The transaction that has the outcome, until its end is known. */
    private @Nullable AmqpTransaction enlistedIn;

    /** Whether that transaction's commit takes the message off its queue. */
    private boolean isConsumed;

    private boolean isUndecided = true;
    private boolean isTakenBack;
    private boolean isRemotelySettled;
    private boolean isForgotten;

    /** @param group the hash of the group that waits for this delivery; 0 for none */
    Settlement(ConsumerLink link, long id, EdgeDelivery held, MessageId message, int group) {
        this.link = link;
        this.id = id;
        this.held = held;
        this.message = message;
        this.group = group;
    }

    int group() {
        return group;
    }

    EdgeDelivery delivery() {
        return held;
    }

    /** Whether an open transaction has accepted or rejected the delivery. */
    boolean isConsumedInOpenTransaction() {
        return enlistedIn != null && enlistedIn.isOpen() && isConsumed;
    }

    /** The receiver has changed the delivery's state, or settled it. */
    void update(@Nullable DeliveryState state, boolean isSettled) {
        if (isForgotten) return;
        isRemotelySettled = isSettled;
        held.keepOnRollback(!isSettled);
        if (isSettled) forget();
        if (outcome == null && state instanceof Outcome given) outcome = given;
        if (state instanceof TransactionalState transactional
                && transactional.getOutcome() != null
                && !Objects.equals(transactional.getTxnId(), lastTransactionId)) {
            enlist(transactional);
        } else if (enlistedIn == null) {
            applyOutsideTransaction();
            if (!held.isHeld()) link.batches.finished(this);
        }
        recount();
        link.batches.advance();
    }

    private void recount() {
        boolean awaitsOutcome = !isForgotten && enlistedIn == null && outcome == null;
        if (awaitsOutcome != isUndecided) link.batches.countUndecided(awaitsOutcome ? 1 : -1);
        isUndecided = awaitsOutcome;
    }

    private void applyOutsideTransaction() {
        Outcome given = outcome;
        if (given != null) {
            boolean isFirst = held.isHeld();
            apply(given);
            // the receiver waits for the broker to settle first, which confirms that the outcome is durable
            if (isForgotten) return;
            if (isFirst) link.session.sync(done -> settle(given));
            else if (isTakenBack) settle(Released.getInstance());
            else if (link.isBrowser()) settle(given);
        } else if (isRemotelySettled) {
            apply(link.defaultOutcome());
        }
    }

    private void enlist(TransactionalState state) {
        AmqpTransaction transaction;
        try {
            transaction = link.context.transactions().find(state.getTxnId());
        } catch (ProtocolException e) {
            link.fail(Errors.refusal(e));
            return;
        }
        if (link.isBrowser()) return;
        if (enlistedIn != null || !(held.isHeld() || isTakenBack)) {
            transaction.fail("one of its deliveries already has an outcome, or is part of another transaction");
            return;
        }
        enlistedIn = transaction;
        lastTransactionId = state.getTxnId();
        Outcome wanted = state.getOutcome();
        held.keepOnClose(true);
        isConsumed = wanted instanceof Accepted || wanted instanceof Rejected;
        boolean overtakes = isTakenBack && isConsumed;
        Settlement earlier = isConsumed ? link.batches.predecessorOf(this) : null;
        if (earlier != null && earlier.enlistedIn != null) transaction.follow(earlier.enlistedIn);
        link.batches.enlisted(transaction, overtakes);
        if (overtakes) {
            transaction.fail(OVERTAKES);
        } else if (isConsumed) {
            if (wanted instanceof Accepted) transaction.work().acknowledge(held);
            link.batches.consumed(this);
        }
        transaction.onCompletion(isCommitted -> completed(wanted, isCommitted));
    }

    private void completed(Outcome wanted, boolean isCommitted) {
        enlistedIn = null;
        held.keepOnClose(false);
        if (isTakenBack) {
            settle(Released.getInstance());
        } else if (isCommitted) {
            apply(wanted);
            settle(wanted);
            link.batches.finished(this);
        } else {
            applyOutsideTransaction();
            if (link.isEnded()) {
                held.fail(OnReturn.NOTHING_SAID);
                revoke();
            }
            link.batches.rolledBack(this);
        }
        recount();
        link.batches.advance();
    }

    /**
     * Requeues the message behind an earlier one of its group that was rolled back. The receiver is not told, because a client sends
     * no outcome for a delivery that the broker has settled, and would then commit its work on the message unnoticed.
     */
    void takeBack() {
        if (enlistedIn != null) {
            enlistedIn.fail(OVERTAKES);
        } else if (held.isHeld()) {
            isTakenBack = true;
            held.releaseFlagged();
        }
    }

    /** A rollback of the transaction takes the message away from the receiver (specification 4.4.4.3). */
    void acquiredBy(AmqpTransaction transaction) {
        transaction.onRollback(() -> {
            if (isForgotten || enlistedIn != null) return;
            held.release();
            link.parent.sent().revoked(id);
            settle(Released.getInstance());
        });
    }

    private void apply(Outcome given) {
        if (!held.isHeld()) return;
        if (given instanceof Accepted) {
            held.acknowledge();
        } else if (given instanceof Rejected rejected) {
            held.fail(new OnReturn(OnReturn.AS_SET, "rejected by the consumer", describe(rejected.getError())));
        } else if (given instanceof Modified modified) {
            Map<Symbol, Object> annotations = modified.getMessageAnnotations();
            if (annotations != null && !annotations.isEmpty()) reportAnnotations();
            if (modified.isUndeliverableHere()) link.decline(message);
            if (modified.isDeliveryFailed()) held.fail(OnReturn.NOTHING_SAID);
            else if (modified.isUndeliverableHere()) held.release();
            else release();
        } else {
            release();
        }
    }

    /** A disposition cannot be refused, and a stored message never changes. */
    private void reportAnnotations() {
        EdgeConnection connection = link.context.connection();
        connection
                .endpoint()
                .refusals()
                .report(
                        connection.route().client(),
                        ErrorCode.UNSUPPORTED,
                        "the annotations of a modified outcome are not applied; accept the message and send a changed copy");
    }

    private void release() {
        if (link.isPrefetchRelease(id)) held.release();
        else held.releasePaced();
    }

    private static String describe(@Nullable ErrorCondition error) {
        if (error == null) return "";
        return error.getCondition() + (error.getDescription() == null ? "" : ": " + error.getDescription());
    }

    private void settle(Outcome applied) {
        if (isForgotten) return;
        forget();
        if (!link.hasSentDetach())
            link.parent.settle(Role.SENDER, SentDeliveries.onTheWire(id), (DeliveryState) applied);
    }

    /** The message is requeued, unless a transaction has its outcome. */
    void linkEnded() {
        if (enlistedIn == null && outcome == null) revoke();
    }

    private void revoke() {
        if (isForgotten) return;
        link.parent.sent().revoked(id);
        forget();
    }

    void forget() {
        if (!isForgotten) link.untrack(this, id);
        isForgotten = true;
        recount();
    }
}
