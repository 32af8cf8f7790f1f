package org.larchmq.broker.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.session.BranchStart;
import org.larchmq.broker.session.Deliveries;
import org.larchmq.broker.session.Messages;
import org.larchmq.broker.shard.Reply;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.BranchId;
import org.larchmq.message.ErrorCode;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;

/** Who works for a branch, and what becomes of it when one of them goes. */
class BranchWorkTest {
    private static final BranchId BRANCH = new BranchId(1, new byte[] {7}, new byte[0]);
    private static final Messages NONE = new Messages() {
        @Override
        public int count() {
            return 0;
        }

        @Override
        public long bytes() {
            return 0;
        }

        @Override
        public void forEach(Visitor visitor) {}
    };

    private final SimulatedBroker broker = SimulatedBroker.on(new SimulatedDisk(1), new SimulatedClock());
    private final SimulatedClient first = broker.connect();
    private final SimulatedClient second = broker.connect();
    private long sent;

    private Reply start(SimulatedClient client, boolean isJoin, long transactionId) {
        return broker.answer(then -> client.startBranch(BRANCH, isJoin, transactionId, 0, then));
    }

    private Reply end(SimulatedClient client) {
        byte[] message = SimulatedClient.message(7, ++sent, new byte[1], true, 4, 0);
        return broker.answer(
                then -> client.endBranch(BRANCH, false, List.of(client.queue("orders")), List.of(message), then));
    }

    private ErrorCode prepare(SimulatedClient client) {
        return broker.answer(then -> client.prepareBranch(BRANCH, then)).code();
    }

    private long committed() {
        broker.answer(then -> second.commitBranch(BRANCH, false, then));
        return broker.shard.state().find(false, "orders").unsettledMessages();
    }

    private void bothWork() {
        start(first, false, 1);
        end(first);
        start(second, true, 1);
        end(second);
    }

    @Test
    void aSessionThatLeavesInOrderLeavesItsWorkToTheOthers() {
        bothWork();
        broker.answer(first::leave);
        assertThat(prepare(second)).isEqualTo(ErrorCode.OK);
        assertThat(committed()).isEqualTo(2);
    }

    @Test
    void aSessionThatIsLostTakesTheWorkOfAllWithIt() {
        bothWork();
        first.disconnect();
        assertThat(prepare(second)).isEqualTo(ErrorCode.XA_ROLLED_BACK);
    }

    @Test
    void aSessionThatLeavesWithWorkUnderWayIsAsGoodAsLost() {
        bothWork();
        start(first, true, 2);
        broker.answer(first::leave);
        assertThat(prepare(second)).isEqualTo(ErrorCode.XA_ROLLED_BACK);
    }

    @Test
    void theLastSessionThatLeavesEndsIt() {
        start(first, false, 1);
        end(first);
        broker.answer(first::leave);
        assertThat(prepare(second)).isEqualTo(ErrorCode.XA_UNKNOWN);
        assertThat(broker.used("branches of distributed transactions")).isZero();
        assertThat(broker.used("messages in open transactions")).isZero();
    }

    @Test
    void interruptedWorkIsNotAtItsEnd() {
        start(first, false, 1);
        first.session().endBranch(0, BRANCH, BranchStart.End.SUSPENDED, new Deliveries(), NONE);
        assertThat(prepare(first)).isEqualTo(ErrorCode.XA_PROTOCOL);
        assertThat(end(first).code()).isEqualTo(ErrorCode.OK);
        assertThat(prepare(first)).isEqualTo(ErrorCode.OK);
    }

    @Test
    void aNumberThatStagesForALocalTransactionIsNotOneOfABranch() {
        first.send(5, first.queue("orders"), SimulatedClient.message(7, 1, new byte[1], true, 4, 0), code -> {});
        assertThat(start(first, false, 5).text()).contains("transaction id 5 is in use");
        assertThat(broker.used("branches of distributed transactions")).isZero();
        assertThat(start(first, false, 6).code()).isEqualTo(ErrorCode.OK);
    }

    @Test
    void piecesOfWorkThatAreUnderWayAreLimited() {
        start(first, false, 1);
        for (int id = 2; id <= Branches.LIMIT; id++)
            assertThat(start(first, true, id).code()).isEqualTo(ErrorCode.OK);
        assertThat(start(first, true, Branches.LIMIT + 1).code()).isEqualTo(ErrorCode.LIMIT_REACHED);
    }

    @Test
    void piecesOfWorkThatHaveEndedDoNotCount() {
        for (int id = 1; id <= Branches.LIMIT + 1; id++) {
            assertThat(start(first, id > 1, id).code()).isEqualTo(ErrorCode.OK);
            end(first);
        }
        assertThat(prepare(first)).isEqualTo(ErrorCode.OK);
        assertThat(committed()).isEqualTo(Branches.LIMIT + 1);
    }
}
