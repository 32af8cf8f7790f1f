package org.larchmq.broker.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.BranchId;
import org.larchmq.message.ErrorCode;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;

class BranchesOfSessionTest {
    private static final BranchId ID = new BranchId(1, new byte[] {1}, new byte[] {1});

    private final SimulatedBroker broker = SimulatedBroker.on(new SimulatedDisk(1), new SimulatedClock());

    private void work(SimulatedClient client, boolean joins, long number) {
        assertThat(broker.answer(then -> client.startBranch(ID, joins, number, 0, then))
                        .code())
                .isEqualTo(ErrorCode.OK);
        broker.answer(then -> client.endBranch(ID, false, List.of(), List.of(), then));
    }

    @Test
    void aDisconnectSparesALaterBranchOfTheSameId() {
        SimulatedClient earlier = broker.connect();
        work(earlier, false, 1);
        work(earlier, true, 2);
        broker.answer(then -> earlier.commitBranch(ID, true, then));
        SimulatedClient later = broker.connect();
        work(later, false, 3);
        earlier.disconnect();
        assertThat(broker.answer(then -> later.commitBranch(ID, true, then)).code())
                .isEqualTo(ErrorCode.OK);
    }
}
