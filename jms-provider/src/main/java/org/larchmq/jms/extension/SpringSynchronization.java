package org.larchmq.jms.extension;

import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import javax.sql.DataSource;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.jms.internal.error.JmsErrors;
import org.larchmq.jms.internal.error.Unchecked;
import org.larchmq.jms.internal.half.Knowledge;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Decides a half message when its Spring transaction completes. The only class of the client that needs spring-tx. */
@NullMarked
final class SpringSynchronization implements TransactionSynchronization {
    private final HalfMessage half;
    /** Savepoints that follow the outbox row, so that a rollback to them keeps it. Weak, because a batch can set very many. */
    private final Set<Object> laterSavepoints = Collections.newSetFromMap(new WeakHashMap<>());

    private boolean rolledBackToSavepoint;
    /** Spring reports most failed commits as rollbacks, even if only the database's reply was lost. */
    private boolean commitAttempted;

    private boolean isDecidedEarly;
    private @Nullable RuntimeException earlyFailure;

    private SpringSynchronization(HalfMessage half) {
        this.half = half;
    }

    static boolean isTransactionActive() {
        return TransactionSynchronizationManager.isActualTransactionActive();
    }

    static void register(HalfMessage half) {
        if (!TransactionSynchronizationManager.isActualTransactionActive()
                || !TransactionSynchronizationManager.isSynchronizationActive()) {
            throw Unchecked.of(JmsErrors.illegalState(
                    "No Spring transaction is active to decide " + half + "; call join() in a @Transactional method"));
        }
        TransactionSynchronizationManager.registerSynchronization(new SpringSynchronization(half));
        half.begins();
    }

    /** Cannot be this class's own afterCommit: Spring also calls that for a scope inside a JTA transaction that is still open. */
    static void decideCommitted() {
        for (TransactionSynchronization each : TransactionSynchronizationManager.getSynchronizations()) {
            if (each instanceof SpringSynchronization own && !own.isDecidedEarly) own.decideEarly();
        }
    }

    /** A failure waits for afterCompletion, where Spring logs it. From afterCommit it would look like a failed commit. */
    private void decideEarly() {
        isDecidedEarly = true;
        try {
            decide(STATUS_COMMITTED);
        } catch (RuntimeException e) {
            earlyFailure = e;
        }
    }

    @Override
    public void savepoint(Object savepoint) {
        if (half.unverifiedRow() != null) laterSavepoints.add(savepoint);
    }

    @Override
    public void savepointRollback(Object savepoint) {
        if (!laterSavepoints.contains(savepoint)) rolledBackToSavepoint = true;
    }

    @Override
    public void beforeCommit(boolean readOnly) {
        commitAttempted = true;
    }

    @Override
    public void afterCompletion(int status) {
        if (earlyFailure != null) throw earlyFailure;
        if (!isDecidedEarly) decide(status);
    }

    private void decide(int status) {
        half.ended();
        if (status == STATUS_COMMITTED) committed();
        else if (status == STATUS_ROLLED_BACK && !commitAttempted) rolledBack();
        else half.decide(Knowledge.UNKNOWN);
    }

    /** Spring still holds the transaction's connection. Reading through it cannot exhaust the pool. */
    private void committed() {
        OutboxRow row = half.unverifiedRow();
        if (row == null) {
            committedWithoutOutbox();
            return;
        }
        Knowledge verified = isInsideAnotherTransaction() ? Knowledge.UNKNOWN : row.readBack(half.id());
        if (verified == Knowledge.UNKNOWN) half.commit(true);
        else half.decide(rolledBackToSavepoint ? verified : half.reportSilentRollback(verified));
    }

    /** Then the row may belong to the enclosing transaction, whose connection sees it although it is not committed. */
    private static boolean isInsideAnotherTransaction() {
        return TransactionSynchronizationManager.getResourceMap().keySet().stream()
                        .filter(DataSource.class::isInstance)
                        .count()
                > 1;
    }

    /** A listener that denies the commit may have read a lagging replica, so its answer only postpones the decision. */
    private void committedWithoutOutbox() {
        if (rolledBackToSavepoint) half.decide(Knowledge.UNKNOWN);
        else half.decideByCheck(true, answer -> answer == Decision.ROLLBACK ? Knowledge.UNKNOWN : Knowledge.COMMITTED);
    }

    /**
     * The row may exist all the same: after an implicit commit, or a failed commit that began before the join. Only the check waits
     * for a commit that is still under way.
     */
    private void rolledBack() {
        OutboxRow row = half.unverifiedRow();
        if (row == null || (!row.isStaged() && row.readBack(half.id()) == Knowledge.ROLLED_BACK))
            half.decide(Knowledge.ROLLED_BACK);
        else half.decideByCheck(true, TransactionalProducer::knowledge);
    }
}
