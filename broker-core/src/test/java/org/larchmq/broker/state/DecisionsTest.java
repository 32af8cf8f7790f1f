package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.journal.AckList;
import org.larchmq.broker.journal.BranchEntry.BranchCommitted;
import org.larchmq.broker.journal.BranchEntry.BranchForgotten;
import org.larchmq.broker.journal.BranchEntry.BranchPrepared;
import org.larchmq.broker.journal.BranchEntry.BranchRolledBack;
import org.larchmq.broker.journal.Entry;
import org.larchmq.broker.journal.MessageEntry;
import org.larchmq.broker.journal.MessageEntry.MessageStored;
import org.larchmq.broker.journal.ShardEntry.EpochStarted;
import org.larchmq.broker.journal.TopologyEntry.DestinationDeleted;
import org.larchmq.broker.journal.TransactionEntry.TransactionCommitted;
import org.larchmq.broker.journal.TransactionEntry.TransactionRolledBack;
import org.larchmq.message.BranchId;
import org.larchmq.message.DestinationKind;

/** Each entry about a transaction or branch, against each state that it can meet: the table of {@link Decisions}. */
class DecisionsTest {
    private static final long TX = 7;
    private static final BranchId BRANCH = new BranchId(1, new byte[] {1}, new byte[] {2});

    private final TestState shard = new TestState();
    private final ShardState state = shard.state;
    private final Destination from = shard.queue("from");
    private final Destination to = shard.queue("to");
    private final List<Long> ended = new ArrayList<>();

    /** The transaction has received the first message of one queue, and staged two for another. */
    @BeforeEach
    void work() {
        shard.store(from, 4, 2);
        stage();
        stage();
        state.whenTransactionEnds(ended::add);
    }

    private void stage() {
        shard.apply(new MessageStored().set(to.id(), TX, MessageEntry.IN_TRANSACTION, false, null, shard.message(4)));
    }

    private AckList received() {
        AckList acks = new AckList();
        acks.of(from.id(), 4).add(0);
        return acks;
    }

    private Entry prepared() {
        return new BranchPrepared(TX, BRANCH, "alice", 5, received());
    }

    private Entry committed(boolean heuristic) {
        return new BranchCommitted(TX, heuristic, state.placesOf(TX));
    }

    /** What became of the transaction, as its client and others see it; the same after a restart. */
    private String outcome() {
        state.uncommittedRows().endBatch(shard.logEnd());
        state.uncommittedRows().committedUpTo(shard.logEnd());
        String now = outcome(state);
        assertThat(outcome(shard.replayed())).isEqualTo(now);
        shard.checkpoint();
        assertThat(outcome(shard.restored())).isEqualTo(now);
        return now;
    }

    private String outcome(ShardState of) {
        Lane lane = of.destination(to.id()).lane(4);
        Cursor cursor = of.destination(from.id()).onlySubscription().logged(4);
        PreparedBranch branch = of.branches().find(BRANCH);
        return (lane == null ? 0 : lane.logged().endOffset()) + " published, "
                + (cursor.isSettled(0) ? "settled" : cursor.attempts(0) + " attempts") + ", "
                + of.openTransactions().of(TX).size() + " staged, " + (branch == null ? "gone" : branch.outcome());
    }

    @Test
    void aTransactionWaitsUntilItIsDecided() {
        assertThat(outcome()).isEqualTo("0 published, 0 attempts, 2 staged, gone");
        assertThat(ended).isEmpty();
    }

    @Test
    void aCommittedTransactionIsPublishedAndSettled() {
        shard.apply(new TransactionCommitted(TX, state.placesOf(TX), received()));
        assertThat(outcome()).isEqualTo("2 published, settled, 0 staged, gone");
        assertThat(ended).containsExactly(TX);
    }

    @Test
    void messagesForATemporaryQueueTakeNoOffsetsOfAnotherQueue() {
        Destination replies = state.createTemporary(DestinationKind.TEMPORARY_QUEUE, "replies");
        for (int i = 0; i < 5; i++) shard.stage(TX, replies);
        shard.apply(new TransactionCommitted(TX, state.placesOf(TX), received()));
        assertThat(TestState.waiting(replies.onlySubscription(), 4)).hasSize(5);
        assertThat(state.nextQueueOffset(from.id(), 4)).isEqualTo(2);
        assertThat(shard.replayed().emptyPlaces()).isZero();
    }

    @Test
    void aTransactionThatIsRolledBackIsForgotten() {
        shard.apply(new TransactionRolledBack(TX));
        assertThat(outcome()).isEqualTo("0 published, 0 attempts, 0 staged, gone");
        assertThat(ended).containsExactly(TX);
    }

    @Test
    void anOpenTransactionEndsWithItsBrokerAndAPreparedBranchDoesNot() {
        shard.apply(new EpochStarted(2));
        assertThat(outcome()).isEqualTo("0 published, 0 attempts, 0 staged, gone");
        stage();
        shard.apply(prepared());
        shard.apply(new EpochStarted(3));
        assertThat(outcome()).isEqualTo("0 published, 0 attempts, 1 staged, PREPARED");
    }

    @Test
    void aPreparedBranchIsKeptWithWhatItHasReceived() {
        shard.apply(prepared());
        assertThat(outcome()).isEqualTo("0 published, 0 attempts, 2 staged, PREPARED");
        for (ShardState each : List.of(state, shard.restored())) {
            AckList kept = each.branches().find(BRANCH).acknowledged();
            assertThat(kept.of(from.id(), 4).offsets()).isEqualTo(1);
        }
    }

    @Test
    void aHeuristicCommitReachesTheNextCheckpoint() {
        shard.apply(prepared());
        shard.checkpoint();
        shard.apply(committed(true));
        assertThat(outcome()).isEqualTo("2 published, settled, 0 staged, HEURISTICALLY_COMMITTED");
    }

    @Test
    void aHeuristicRollbackReachesTheNextCheckpoint() {
        shard.apply(prepared());
        shard.checkpoint();
        shard.apply(new BranchRolledBack(TX, true));
        assertThat(outcome()).isEqualTo("0 published, 1 attempts, 0 staged, HEURISTICALLY_ROLLED_BACK");
    }

    @Test
    void aPreparedBranchThatCommitsIsPublishedSettledAndGone() {
        shard.apply(prepared());
        shard.apply(committed(false));
        assertThat(outcome()).isEqualTo("2 published, settled, 0 staged, gone");
        assertThat(ended).containsExactly(TX);
    }

    @Test
    void aPreparedBranchThatIsRolledBackHasMadeAnAttempt() {
        shard.apply(prepared());
        shard.apply(new BranchRolledBack(TX, false));
        assertThat(outcome()).isEqualTo("0 published, 1 attempts, 0 staged, gone");
        assertThat(ended).containsExactly(TX);
    }

    @Test
    void whatAnAdministratorDecidesIsRememberedUntilItIsForgotten() {
        shard.apply(prepared());
        shard.apply(committed(true));
        assertThat(outcome()).isEqualTo("2 published, settled, 0 staged, HEURISTICALLY_COMMITTED");
        shard.apply(new BranchForgotten(TX));
        assertThat(outcome()).isEqualTo("2 published, settled, 0 staged, gone");
    }

    @Test
    void anAdministratorsRollbackIsRememberedToo() {
        shard.apply(prepared());
        shard.apply(new BranchRolledBack(TX, true));
        assertThat(outcome()).isEqualTo("0 published, 1 attempts, 0 staged, HEURISTICALLY_ROLLED_BACK");
        shard.apply(new EpochStarted(2));
        assertThat(outcome()).isEqualTo("0 published, 1 attempts, 0 staged, HEURISTICALLY_ROLLED_BACK");
    }

    @Test
    void aBranchThatIsPreparedOnceMoreHasReceivedWhatTheLastEntryNames() {
        shard.apply(prepared());
        AckList second = new AckList();
        second.of(from.id(), 4).add(1);
        shard.apply(new BranchPrepared(TX, BRANCH, "alice", 5, second));
        assertThat(outcome()).isEqualTo("0 published, 0 attempts, 2 staged, PREPARED");
        shard.apply(committed(false));
        assertThat(outcome()).isEqualTo("2 published, 0 attempts, 0 staged, gone");
        assertThat(from.onlySubscription().logged(4).isSettled(1)).isTrue();
    }

    @Test
    void decisionsAboutWhatIsNotThereChangeNothing() {
        String before = outcome();
        shard.apply(new BranchCommitted(99, false, List.of()));
        shard.apply(new BranchRolledBack(99, true));
        shard.apply(new BranchForgotten(99));
        shard.apply(new TransactionRolledBack(99));
        assertThat(outcome()).isEqualTo(before);
    }

    @Test
    void aCommitPublishesNothingToADestinationThatIsGone() {
        shard.apply(new DestinationDeleted(to.id()));
        assertThat(state.placesOf(TX)).allMatch(place -> place.queueOffset() == 0);
        shard.apply(new TransactionCommitted(TX, state.placesOf(TX), received()));
        assertThat(state.destination(to.id())).isNull();
        assertThat(from.onlySubscription().logged(4).isSettled(0)).isTrue();
    }

    @Test
    void aNewMessageGetsNoPlaceThatABranchHolds() {
        AckList acks = new AckList();
        acks.of(from.id(), 4).add(2); // repair has given up that message
        shard.apply(new BranchPrepared(TX, BRANCH, "alice", 5, acks));
        shard.apply(new EpochStarted(1));
        shard.store(from, 4, 1);
        shard.apply(committed(false));
        assertThat(TestState.waiting(from.onlySubscription(), 4)).hasSize(3);
    }
}
