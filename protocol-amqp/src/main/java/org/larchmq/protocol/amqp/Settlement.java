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
    private final ConsumerLink link;
    private final long id;
    private final EdgeDelivery held;
    private final MessageId message;
    private final boolean blocksGroup;
    /** The receiver's first outcome outside a transaction. */
    private @Nullable Outcome outcome;

    private @Nullable Binary lastTransactionId;
    private boolean isInTransaction;
    private boolean isRemotelySettled;
    private boolean isForgotten;

    Settlement(ConsumerLink link, long id, EdgeDelivery held, MessageId message, boolean blocksGroup) {
        this.link = link;
        this.id = id;
        this.held = held;
        this.message = message;
        this.blocksGroup = blocksGroup;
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
        } else if (!isInTransaction) {
            applyOutsideTransaction();
        }
    }

    private void applyOutsideTransaction() {
        Outcome given = outcome;
        if (given != null) {
            boolean isFirst = held.isHeld();
            apply(given);
            // the receiver waits for the broker to settle first, which confirms that the outcome is durable
            if (isForgotten) return;
            if (isFirst) link.session.sync(done -> settle(given));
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
        if (isInTransaction || !held.isHeld()) {
            transaction.fail("one of its deliveries already has an outcome, or is part of another transaction");
            return;
        }
        isInTransaction = true;
        lastTransactionId = state.getTxnId();
        Outcome wanted = state.getOutcome();
        held.keepOnClose(true);
        if (blocksGroup) link.groupWaitsFor(transaction);
        if (wanted instanceof Accepted) transaction.work().acknowledge(held);
        transaction.onCompletion(isCommitted -> {
            isInTransaction = false;
            held.keepOnClose(false);
            if (isCommitted) {
                apply(wanted);
                settle(wanted);
                return;
            }
            applyOutsideTransaction();
            if (!link.isEnded()) return;
            held.fail(OnReturn.NOTHING_SAID);
            revoke();
        });
    }

    /** A rollback of the transaction takes the message away from the receiver (specification 4.4.4.3). */
    void acquiredBy(AmqpTransaction transaction) {
        transaction.onRollback(() -> {
            if (isForgotten || isInTransaction) return;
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
        if (!isInTransaction && outcome == null) revoke();
    }

    private void revoke() {
        if (isForgotten) return;
        link.parent.sent().revoked(id);
        forget();
    }

    void forget() {
        if (!isForgotten) link.untrack(this, id);
        isForgotten = true;
    }
}
