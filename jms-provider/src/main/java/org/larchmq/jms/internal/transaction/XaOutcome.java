package org.larchmq.jms.internal.transaction;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.message.BranchId;
import org.larchmq.wire.FrameType;
import org.larchmq.wire.Frames;

/** Combines the shards' answers to a commit, rollback or forget into the answer of one resource manager. */
@NullMarked
final class XaOutcome {
    private final FrameType request;
    private final BranchId branch;
    private final List<String> details = new ArrayList<>();
    private final Set<Integer> codes = new HashSet<>();
    private @Nullable XAException failure;

    /** One shard's request. */
    interface Call {
        Frames.Reply run() throws XAException;
    }

    XaOutcome(FrameType request, BranchId branch) {
        this.request = request;
        this.branch = branch;
    }

    /** @param tookPart whether the shard had the branch, so that "unknown" means completed by an earlier request */
    void add(String shard, boolean tookPart, Call call) {
        try {
            BranchRequests.expectOk(call.run());
            completed();
        } catch (XAException e) {
            switch (e.errorCode) {
                case XAException.XAER_NOTA -> codes.add(tookPart ? XAResource.XA_OK : e.errorCode);
                case XAException.XA_HEURCOM, XAException.XA_HEURRB -> {
                    codes.add(e.errorCode);
                    details.add("shard '" + shard + "': " + e.getMessage());
                }
                default -> {
                    if (failure == null) failure = XaErrors.onShard(shard, e);
                }
            }
        }
    }

    void completed() {
        codes.add(XAResource.XA_OK);
    }

    boolean hasFailed() {
        return failure != null;
    }

    /** Returns if every shard has done as requested. */
    void check() throws XAException {
        if (failure != null) throw failure;
        if (!details.isEmpty()) throw XaErrors.of(heuristicCode(), String.join("; ", details));
        if (codes.equals(Set.of(XAException.XAER_NOTA)))
            throw XaErrors.of(XAException.XAER_NOTA, "no shard has branch " + branch);
    }

    private int heuristicCode() {
        int agreeing = request == FrameType.XA_COMMIT ? XAException.XA_HEURCOM : XAException.XA_HEURRB;
        int contrary = request == FrameType.XA_COMMIT ? XAException.XA_HEURRB : XAException.XA_HEURCOM;
        if (!codes.contains(contrary)) return agreeing;
        if (codes.contains(agreeing) || codes.contains(XAResource.XA_OK)) return XAException.XA_HEURMIX;
        // a shard that does not know the branch may have completed it before the transaction manager crashed
        return codes.contains(XAException.XAER_NOTA) ? XAException.XA_HEURHAZ : contrary;
    }
}
