package org.larchmq.broker.query;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.journal.AckList;
import org.larchmq.broker.journal.BranchEntry.BranchCommitted;
import org.larchmq.broker.journal.BranchEntry.BranchPrepared;
import org.larchmq.broker.session.Views.TransactionView;
import org.larchmq.broker.state.TestState;
import org.larchmq.message.BranchId;

class BranchListingTest {
    private static final BranchId BRANCH = new BranchId(5, new byte[] {1, 2}, new byte[] {3});

    private final TestState test = new TestState();

    private List<TransactionView> list(long nowMillis) {
        return BranchListing.list(test.state, nowMillis, 10).items();
    }

    private void prepare(String user) {
        AckList acknowledged = new AckList();
        acknowledged.of(test.queue("in").onlySubscription().id(), 4).add(10, 3);
        test.apply(new BranchPrepared(77, BRANCH, user, 60_000, acknowledged));
    }

    @Test
    void withoutBranchesItIsEmpty() {
        assertThat(list(0)).isEmpty();
    }

    @Test
    void aBranchIsALineWithItsAgeUserAndWork() {
        prepare("ann");
        assertThat(list(65_999)).containsExactly(new TransactionView("5:0102:03", "prepared", 5, "ann", 0, 3, 0));
    }

    @Test
    void aClockThatWasSetBackMakesNoNegativeAge() {
        prepare("");
        assertThat(list(0)).extracting(TransactionView::ageSeconds).containsExactly(0L);
    }

    @Test
    void anAdministratorsDecisionIsShownUntilItIsForgotten() {
        prepare("");
        test.apply(new BranchCommitted(77, true, List.of()));
        assertThat(list(60_000))
                .containsExactly(new TransactionView("5:0102:03", "heuristically-committed", 0, "", 0, 0, 0));
    }
}
