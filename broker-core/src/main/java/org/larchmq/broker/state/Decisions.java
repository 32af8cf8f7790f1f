package org.larchmq.broker.state;

import java.util.List;
import java.util.function.LongConsumer;
import org.larchmq.broker.journal.BranchEntry;
import org.larchmq.broker.journal.BranchEntry.BranchCommitted;
import org.larchmq.broker.journal.BranchEntry.BranchExcused;
import org.larchmq.broker.journal.BranchEntry.BranchForgotten;
import org.larchmq.broker.journal.BranchEntry.BranchPrepared;
import org.larchmq.broker.journal.BranchEntry.BranchRolledBack;
import org.larchmq.broker.journal.FirstOffset;
import org.larchmq.broker.journal.TransactionEntry;
import org.larchmq.broker.journal.TransactionEntry.TransactionCommitted;
import org.larchmq.broker.journal.TransactionEntry.TransactionNamed;
import org.larchmq.broker.journal.TransactionEntry.TransactionRolledBack;
import org.larchmq.broker.journal.TransactionEntry.TransactionsFenced;

/**
 * Ends transactions, and prepares and ends branches of distributed ones: applies the entries about both. Shard thread only.
 *
 * <pre>
 * entry                             open transaction       prepared branch
 * BRANCH_PREPARED                   becomes a branch       holds what the entry names now
 * committed                         published, settled     published, settled; gone, or remembered when heuristic
 * rolled back                       forgotten              given back; gone, or remembered when heuristic
 * BRANCH_FORGOTTEN                  -                      gone
 * EPOCH_STARTED                     forgotten              stays
 * </pre>
 */
final class Decisions {
    private final OpenTransactions open;
    private final PreparedBranches branches;
    private final Publisher publisher;
    private final Cursors cursors;
    private final DuplicateDetection duplicates;
    private LongConsumer whenEnded = transactionId -> {};

    Decisions(
            OpenTransactions open,
            PreparedBranches branches,
            Publisher publisher,
            Cursors cursors,
            DuplicateDetection duplicates) {
        this.open = open;
        this.branches = branches;
        this.publisher = publisher;
        this.cursors = cursors;
        this.duplicates = duplicates;
    }

    /** @param listener told the number in the log of each transaction or branch that has nothing staged any more */
    void whenEnded(LongConsumer listener) {
        whenEnded = listener;
    }

    void apply(long physicalOffset, TransactionEntry entry) {
        if (entry instanceof TransactionCommitted committed) {
            commit(committed);
        } else if (entry instanceof TransactionRolledBack rolledBack) {
            open.remove(rolledBack.transactionId());
            whenEnded.accept(rolledBack.transactionId());
            duplicates.rolledBack(rolledBack.transactionId());
        } else if (entry instanceof TransactionNamed named) {
            duplicates.named(physicalOffset, named.transactionId(), named.producerId(), named.number());
        } else if (entry instanceof TransactionsFenced fenced) {
            duplicates.fenced(physicalOffset, fenced.producerId(), fenced.upTo());
        } else {
            throw ShardState.noRule(entry);
        }
    }

    private void commit(TransactionCommitted committed) {
        List<StagedMessage> staged = open.remove(committed.transactionId());
        whenEnded.accept(committed.transactionId());
        duplicates.committed(committed.transactionId());
        publisher.publish(staged, committed.places());
        cursors.settle(committed.acknowledged());
    }

    void apply(BranchEntry entry) {
        if (entry instanceof BranchPrepared prepared) prepare(prepared);
        else if (entry instanceof BranchCommitted committed) commit(committed);
        else if (entry instanceof BranchRolledBack rolledBack) rollBack(rolledBack, true);
        else if (entry instanceof BranchExcused excused)
            rollBack(new BranchRolledBack(excused.transactionId(), false), false);
        else if (entry instanceof BranchForgotten forgotten) forget(forgotten);
        else throw ShardState.noRule(entry);
    }

    private void prepare(BranchPrepared prepared) {
        List<StagedMessage> staged = open.remove(prepared.transactionId());
        PreparedBranch before = branches.of(prepared.transactionId());
        if (before != null) staged = before.staged();
        branches.add(new PreparedBranch(prepared, PreparedBranch.Outcome.PREPARED, staged));
    }

    private void commit(BranchCommitted committed) {
        PreparedBranch branch = branches.of(committed.transactionId());
        if (branch == null) { // a repair has discarded its prepare, but perhaps not its messages
            publisher.publish(open.remove(committed.transactionId()), committed.places());
            return;
        }
        whenEnded.accept(committed.transactionId());
        publisher.publish(branch.staged(), committed.places());
        cursors.settle(branch.acknowledged());
        branches.markChanged();
        if (committed.heuristic()) branch.decided(PreparedBranch.Outcome.HEURISTICALLY_COMMITTED);
        else branches.remove(branch);
    }

    private void rollBack(BranchRolledBack rolledBack, boolean isAttempt) {
        PreparedBranch branch = branches.of(rolledBack.transactionId());
        if (branch == null) return;
        whenEnded.accept(rolledBack.transactionId());
        cursors.giveBack(branch.acknowledged(), isAttempt);
        branches.markChanged();
        if (rolledBack.heuristic()) branch.decided(PreparedBranch.Outcome.HEURISTICALLY_ROLLED_BACK);
        else branches.remove(branch);
    }

    /** Where the staged messages of a transaction go when it commits now. */
    List<FirstOffset> placesOf(long transactionId) {
        return publisher.planOffsets().takeAll(open.of(transactionId));
    }

    private void forget(BranchForgotten forgotten) {
        PreparedBranch branch = branches.of(forgotten.transactionId());
        if (branch != null) branches.remove(branch);
    }
}
