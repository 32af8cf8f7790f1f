package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.journal.AckList;
import org.larchmq.broker.journal.BranchEntry.BranchPrepared;
import org.larchmq.message.BranchId;

class PreparedBranchTest {
    private static final int MESSAGES = StagedMessages.PIECE_MESSAGES + 10;
    private static final int MESSAGE_BYTES = 1 << 20;

    /** The last message is the oldest in the log, as if the others had been moved. */
    private static PreparedBranch largeBranch(boolean inPieces) {
        List<StagedMessage> staged = inPieces ? new StagedMessages(1) : new ArrayList<>();
        for (long i = MESSAGES; i > 0; i--) {
            staged.add(new StagedMessage(1, 4, false, false, i * MESSAGE_BYTES, MESSAGE_BYTES, 0, 0, 0, 0, 0));
        }
        AckList acknowledged = new AckList();
        acknowledged.of(1, 4).add(0, 3);
        var prepared = new BranchPrepared(1, new BranchId(1, new byte[] {1}, new byte[0]), "alice", 0, acknowledged);
        return new PreparedBranch(prepared, PreparedBranch.Outcome.PREPARED, staged);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aBranchOfGigabytesKnowsHowMuchLogItKeeps(boolean inPieces) {
        PreparedBranch branch = largeBranch(inPieces);
        assertThat(branch.messageBytes()).isEqualTo((long) MESSAGES * MESSAGE_BYTES);
        assertThat(branch.oldestOffset()).isEqualTo(MESSAGE_BYTES);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aHeuristicDecisionReleasesTheLogAndTheAcknowledgements(boolean inPieces) {
        PreparedBranch branch = largeBranch(inPieces);
        branch.decided(PreparedBranch.Outcome.HEURISTICALLY_COMMITTED);
        assertThat(branch.oldestOffset()).isEqualTo(Long.MAX_VALUE);
        assertThat(branch.messageBytes()).isZero();
        assertThat(branch.acknowledged().parts()).isEmpty();
    }
}
