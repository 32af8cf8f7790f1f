package org.larchmq.jms.internal.transaction;

import jakarta.jms.JMSException;
import jakarta.jms.TransactionRolledBackException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.jms.error.ClientError;
import org.larchmq.jms.internal.error.JmsErrors;
import org.larchmq.jms.internal.link.Link;
import org.larchmq.message.ErrorCode;

/** Commits a session's {@link Transaction}s, one per shard, atomically. Confined to the session's thread. */
@NullMarked
public final class LocalCommit {
    private final Link.Step rollback;

    /** Set after a failure whose exception did not report the rollback. */
    private boolean isRollbackUnreported;

    /** The failure of the last commit if its outcome is unknown, until the application goes on to other work. */
    private @Nullable JMSException unknownOutcome;

    private List<Transaction> committed = List.of();

    /** @param rollback rolls the session back */
    public LocalCommit(Link.Step rollback) {
        this.rollback = rollback;
    }

    /** Uses a two-phase commit only if there are several shards. */
    static void commit(List<Transaction> used) throws JMSException {
        if (used.size() == 1) used.get(0).commit();
        if (used.size() <= 1) return;
        List<TwoPhaseCommit.Work> work = new ArrayList<>();
        for (Transaction each : used) work.add(each.asParticipant());
        new TwoPhaseCommit(work, used.get(0).timeoutMillis()).run();
    }

    /**
     * Commits, and after a failure leaves nothing that a later commit could take along: a session cache, such as Spring's, does not
     * roll back after a failed commit. An application that only repeats the call is told of the rollback, or that the
     * outcome is still unknown.
     */
    public void commitOrRollBack(List<Transaction> all) throws JMSException {
        if (unknownOutcome != null && all.stream().noneMatch(LocalCommit::hasNewWork) && !SpringCommits.isCaller())
            throw JmsErrors.again(unknownOutcome);
        unknownOutcome = null;
        boolean isRepeated =
                isRollbackUnreported && all.stream().noneMatch(Transaction::hasWork) && !SpringCommits.isCaller();
        isRollbackUnreported = false;
        if (isRepeated) throw JmsErrors.rolledBack("its first commit() has failed");
        List<Transaction> used = all.size() == 1
                ? all
                : all.stream().filter(Transaction::hasWork).toList();
        try {
            commit(used);
            committed = used;
        } catch (JMSException e) {
            if (TwoPhaseCommit.isUnknown(e)) unknownOutcome = e;
            if (Excuses.isTemporary(e)) used.forEach(Transaction::excuse);
            throw e instanceof TransactionRolledBackException ? rollBackAfter(e) : endAfter(e, used);
        }
    }

    /** A link that has ended keeps what the previous transaction had received. */
    private static boolean hasNewWork(Transaction transaction) {
        return transaction.hasWork() && transaction.link().end() == null;
    }

    /** Must be called for each receive: a polling loop also commits after one that returns no message. */
    public void receiveBegins() {
        unknownOutcome = null;
    }

    /** How many messages the last commit has dropped as duplicates; empty if an answer was lost. */
    public OptionalInt duplicates() {
        if (committed.stream().anyMatch(each -> each.duplicates() < 0)) return OptionalInt.empty();
        return OptionalInt.of(
                committed.stream().mapToInt(Transaction::duplicates).sum());
    }

    /** Must be called whenever the session rolls back. */
    public void rolledBack() {
        unknownOutcome = null;
        isRollbackUnreported = false;
    }

    private JMSException endAfter(JMSException failure, List<Transaction> used) {
        Link link = used.get(0).link();
        if (link.end() != null || TwoPhaseCommit.isUnknown(failure)) return failure; // nothing is left to commit
        if (JmsErrors.is(ErrorCode.STALE_ROUTE, failure)) {
            return rollBackAfter(
                    JmsErrors.withCause(JmsErrors.rolledBack("a destination has moved to another shard"), failure));
        }
        if (used.size() == 1 && ClientError.TIMEOUT.text().equals(failure.getErrorCode()) && !link.isDown()) {
            used.get(0).refuseCommit(); // a rollback would wait for the silent broker once more
            return failure;
        }
        rollBackAfter(failure);
        isRollbackUnreported = true;
        return failure;
    }

    private JMSException rollBackAfter(JMSException failure) {
        try {
            rollback.run();
        } catch (JMSException e) {
            if (!e.equals(failure)) failure.addSuppressed(e);
        }
        return failure;
    }
}
