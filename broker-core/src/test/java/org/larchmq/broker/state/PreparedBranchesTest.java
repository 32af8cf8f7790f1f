package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.journal.AckList;
import org.larchmq.broker.journal.BranchEntry.BranchPrepared;
import org.larchmq.broker.journal.OffsetRanges;
import org.larchmq.message.BranchId;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;

class PreparedBranchesTest {
    private final PreparedBranches branches = new PreparedBranches();

    private static BranchId id(int number) {
        return new BranchId(number, new byte[] {1}, new byte[0]);
    }

    private PreparedBranch add(int number, int messages, int ranges) {
        List<StagedMessage> staged = new ArrayList<>();
        for (int i = 0; i < messages; i++) {
            staged.add(new StagedMessage(
                    1 + i % 2,
                    4,
                    i % 3 == 0,
                    false,
                    100 + i,
                    50,
                    i,
                    2 * i,
                    i % 5 == 0 ? 7 : 0,
                    i % 5 == 0 ? 3 : 0,
                    i % 5 == 0 ? i : 0));
        }
        AckList acks = new AckList();
        for (int i = 0; i < ranges; i++) acks.of(1 + i % 2, i % 4).add(10L * i, 3);
        BranchPrepared prepared = new BranchPrepared(number, id(number), "alice", 1L << 40, acks);
        PreparedBranch branch = new PreparedBranch(prepared, PreparedBranch.Outcome.PREPARED, staged);
        branches.add(branch);
        return branch;
    }

    private static String text(PreparedBranch branch) {
        StringBuilder text = new StringBuilder();
        text.append(branch.transactionId()).append(branch.id()).append(branch.user());
        text.append(branch.preparedAtMillis()).append(branch.outcome()).append(branch.staged());
        for (AckList.Part part : branch.acknowledged().parts()) {
            OffsetRanges ranges = part.queueOffsets();
            text.append(part.subscriptionId()).append('/').append(part.priority());
            for (int i = 0; i < ranges.size(); i++) text.append(' ').append(ranges.from(i) + "+" + ranges.count(i));
        }
        return text.toString();
    }

    @Test
    void branchesOfAnySizeComeBackFromTheirSlices() {
        add(1, 0, 0);
        add(2, 2_500, 0);
        add(3, 0, 9_000);
        add(4, 1_000, 1_000).decided(PreparedBranch.Outcome.HEURISTICALLY_ROLLED_BACK);
        add(5, 1_001, 8_001);
        ByteWriter out = new ByteWriter(64);
        AtomicInteger slices = new AtomicInteger();
        branches.write(out, slices::incrementAndGet);
        PreparedBranches read = new PreparedBranches();
        ByteReader in = new ByteReader(ByteBuffer.wrap(out.toByteArray()));
        for (int i = 0; i < slices.get(); i++) read.readSlice(in);
        assertThat(in.remaining()).isZero();
        assertThat(read.all().stream().map(PreparedBranchesTest::text).toList())
                .isEqualTo(
                        branches.all().stream().map(PreparedBranchesTest::text).toList());
    }

    @Test
    void aBranchIsFoundByItsIdAndByItsTransactionUntilItIsRemoved() {
        PreparedBranch first = add(7, 1, 1);
        add(3, 1, 1);
        assertThat(branches.find(id(7))).isSameAs(first).isSameAs(branches.of(7));
        assertThat(branches.all()).extracting(PreparedBranch::transactionId).containsExactly(3L, 7L);
        branches.remove(first);
        assertThat(branches.find(id(7))).isNull();
        assertThat(branches.of(7)).isNull();
        assertThat(branches.size()).isEqualTo(1);
    }

    @Test
    void theLogIsNeededForMessagesThatAreNotDecided() {
        PreparedBranch branch = add(1, 3, 1);
        assertThat(branches.oldestNeeded(Long.MAX_VALUE)).isEqualTo(100);
        assertThat(branches.oldestNeeded(50)).isEqualTo(50);
        assertThat(branch.messageBytes()).isEqualTo(150);
        branch.decided(PreparedBranch.Outcome.HEURISTICALLY_COMMITTED);
        assertThat(branches.oldestNeeded(Long.MAX_VALUE)).isEqualTo(Long.MAX_VALUE);
        assertThat(branch.messages()).isZero();
        assertThat(branch.acknowledged().isEmpty()).isTrue();
    }

    @Test
    void messagesToDestinationsThatAreGoneGoWithThem() {
        PreparedBranch branch = add(1, 10, 0);
        branches.dropMessagesUnless(destinationId -> destinationId == 2);
        assertThat(branch.staged()).hasSize(5).allMatch(message -> message.destinationId() == 2);
    }
}
