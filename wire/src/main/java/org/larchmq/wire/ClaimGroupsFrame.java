package org.larchmq.wire;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.message.BranchId;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;

/**
 * Moves the leases of message groups to another consumer of the same transaction. There is no reply.
 *
 * <pre>
 * consumerId 4, count 4, then per sibling: consumerId 4; hasBranch 1, then if it is 1: branch
 * </pre>
 *
 * @param siblings other consumers of the same JMS session; they must have returned their prefetched messages of the
 *     groups that the application has seen
 * @param branch the XA branch that the session has joined or resumed
 */
@NullMarked
public record ClaimGroupsFrame(
        int consumerId, List<Integer> siblings, @Nullable BranchId branch) {
    public void encode(ByteWriter out) {
        int mark = FrameType.CLAIM_GROUPS.begin(out);
        out.putInt(consumerId).putInt(siblings.size());
        siblings.forEach(out::putInt);
        out.putByte(branch == null ? 0 : 1);
        if (branch != null) branch.encode(out);
        FrameType.end(out, mark);
    }

    public static ClaimGroupsFrame decode(ByteReader in) {
        int consumerId = in.getInt();
        List<Integer> siblings = new ArrayList<>();
        for (int left = in.getSize(); left > 0; left--) siblings.add(in.getInt());
        BranchId branch = in.getByte() == 0 ? null : BranchId.decode(in);
        in.end();
        return new ClaimGroupsFrame(consumerId, siblings, branch);
    }
}
