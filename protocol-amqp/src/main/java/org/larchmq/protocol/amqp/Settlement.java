package org.larchmq.protocol.amqp;

import java.util.Objects;
import org.apache.qpid.protonj2.engine.OutgoingDelivery;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.Modified;
import org.apache.qpid.protonj2.types.messaging.Outcome;
import org.apache.qpid.protonj2.types.messaging.Rejected;
import org.apache.qpid.protonj2.types.messaging.Released;
import org.apache.qpid.protonj2.types.transactions.TransactionalState;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.apache.qpid.protonj2.types.transport.ErrorCondition;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.OnReturn;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.session.EdgeDelivery;

/** Applies the receiver's outcome for one delivery (specification 3.4 and 4.4.2). */
@NullMarked
final class Settlement {
    private final ConsumerLink link;
    private final OutgoingDelivery delivery;
    private final EdgeDelivery held;
    private @Nullable Binary lastTransactionId;
    private boolean isInTransaction;

    Settlement(ConsumerLink link, OutgoingDelivery delivery, EdgeDelivery held) {
        this.link = link;
        this.delivery = delivery;
        this.held = held;
    }

    /** The receiver has changed the delivery's state, or settled it. */
    void updated() {
        if (delivery.isPartial() || delivery.isSettled()) return;
        held.keepOnRollback(!delivery.isRemotelySettled());
        if (delivery.isRemotelySettled()) settle(null);
        DeliveryState state = delivery.getRemoteState();
        if (state instanceof TransactionalState transactional
                && transactional.getOutcome() != null
                && !Objects.equals(transactional.getTxnId(), lastTransactionId)) {
            enlist(transactional);
        } else if (!isInTransaction) {
            applyRemoteState();
        }
    }

    private void applyRemoteState() {
        if (delivery.getRemoteState() instanceof Outcome outcome) {
            boolean isFirst = held.isHeld();
            apply(outcome);
            // the receiver waits for the broker to settle first, which confirms that the outcome is durable
            if (isFirst && !delivery.isSettled()) link.session.sync(done -> settle(outcome));
        } else if (delivery.isRemotelySettled()) {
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
        if (isInTransaction) {
            transaction
                    .work()
                    .setRollbackOnly(new Answer.Refused(
                            ErrorCode.ILLEGAL_STATE, "one of its deliveries is part of another transaction"));
            return;
        }
        isInTransaction = true;
        lastTransactionId = state.getTxnId();
        Outcome outcome = state.getOutcome();
        if (outcome instanceof Accepted) transaction.work().acknowledge(held);
        transaction.onCompletion(isCommitted -> {
            isInTransaction = false;
            if (isCommitted) {
                apply(outcome);
                settle(outcome);
            } else {
                applyRemoteState();
            }
        });
    }

    private void apply(@Nullable Outcome outcome) {
        if (outcome instanceof Accepted) {
            held.acknowledge();
        } else if (outcome instanceof Rejected rejected) {
            held.fail(new OnReturn(OnReturn.AS_SET, "rejected by the consumer", describe(rejected.getError())));
        } else if (outcome instanceof Released
                || (outcome instanceof Modified modified
                        && !modified.isDeliveryFailed()
                        && !modified.isUndeliverableHere())) {
            held.release();
        } else {
            held.fail(OnReturn.NOTHING_SAID);
        }
    }

    private static String describe(@Nullable ErrorCondition error) {
        if (error == null) return "";
        return error.getCondition() + (error.getDescription() == null ? "" : ": " + error.getDescription());
    }

    private void settle(@Nullable Outcome outcome) {
        if (link.isEnded() || delivery.isSettled()) return;
        delivery.disposition((DeliveryState) outcome, true);
        link.countUnsettled(-1);
    }
}
