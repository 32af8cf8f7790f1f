package org.larchmq.broker.query;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.journal.AckList;
import org.larchmq.broker.journal.BranchEntry.BranchCommitted;
import org.larchmq.broker.journal.BranchEntry.BranchPrepared;
import org.larchmq.broker.journal.HalfEntry;
import org.larchmq.broker.journal.HalfEntry.HalfStored;
import org.larchmq.broker.journal.HalfTerms;
import org.larchmq.broker.session.Views.Page;
import org.larchmq.broker.session.Views.TransactionView;
import org.larchmq.broker.state.TestState;
import org.larchmq.message.BranchId;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.MessageRef;

class BranchListingTest {
    private static final BranchId BRANCH = new BranchId(5, new byte[] {1, 2}, new byte[] {3});

    private final TestState test = new TestState();

    private List<TransactionView> list(long nowMillis) {
        return BranchListing.list(test.state, nowMillis, 0, 10).items();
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

    @Test
    void pagesGoOnFromBranchesToHalfMessages() {
        prepare("ann");
        int orders = test.queue("orders").id();
        HalfTerms terms = new HalfTerms(0, 1, 1, 0, 5, "shop", "ann");
        for (int sequence = 1; sequence <= 3; sequence++) {
            MessageRef message = TestState.message(sequence, 4, MessageLayout.FLAG_PERSISTENT, 0, 0);
            test.apply(new HalfStored(orders, HalfEntry.NEW, null, terms, message));
        }
        List<TransactionView> all = list(0);
        Page<TransactionView> first = BranchListing.list(test.state, 0, 0, 2);
        Page<TransactionView> second = BranchListing.list(test.state, 0, Integer.parseInt(first.next()), 2);
        assertThat(first.items()).isEqualTo(all.subList(0, 2));
        assertThat(second.items()).isEqualTo(all.subList(2, 4));
        assertThat(second.next()).isEmpty();
        assertThat(BranchListing.list(test.state, 0, 9, 2).items()).isEmpty();
    }
}
