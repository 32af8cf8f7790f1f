package org.larchmq.jms.internal.transaction;

import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.List;
import javax.transaction.xa.XAException;
import javax.transaction.xa.Xid;
import org.larchmq.jms.internal.net.Transport;
import org.larchmq.message.BranchId;
import org.larchmq.message.ByteWriter;
import org.larchmq.wire.FrameType;
import org.larchmq.wire.Frames;
import org.larchmq.wire.XaFrames;

/** Makes the requests about branches that need no session. Stateless. */
final class BranchRequests {
    private BranchRequests() {}

    /** Writes a request, given its id. */
    interface Request {
        void encode(int requestId, ByteWriter out);
    }

    /** Sends a request to the broker and returns the answer. */
    interface Asker {
        Frames.Reply ask(Request request) throws XAException;
    }

    /** A request that says nothing but the branch: rollback, forget. */
    static Request of(FrameType type, BranchId branch) {
        return (id, out) -> XaFrames.encode(type, id, branch, out);
    }

    /** A request to prepare or commit a branch. */
    static Request of(FrameType type, BranchId branch, int flags) {
        return (id, out) -> XaFrames.encode(type, id, branch, flags, out);
    }

    /** A request to end work for a branch to which nothing is added. */
    static Request end(BranchId branch, int flags) {
        return (id, out) -> {
            int mark = FrameType.XA_END.begin(out);
            branch.encode(out.putInt(id));
            out.putByte(flags).putShort(0).putInt(0);
            FrameType.end(out, mark);
        };
    }

    static Frames.Reply call(Transport over, Request request, int timeoutMillis) throws JMSException {
        return over.call(timeoutMillis, request::encode);
    }

    /** Returns all branches of the user that are prepared, or that an administrator has decided. */
    static List<Xid> scan(Asker asker) throws XAException {
        List<Xid> found = new ArrayList<>();
        long after = 0;
        do {
            long page = after;
            Frames.Reply reply = expectOk(asker.ask((id, out) -> XaFrames.encodeRecover(id, page, out)));
            reply.name().lines().forEach(line -> found.add(new LarchXid(BranchId.parse(line))));
            after = reply.value();
        } while (after != 0);
        return found;
    }

    /** A request to commit a prepared branch, or to roll back or forget one. */
    static Request completion(FrameType type, BranchId branch) {
        return type == FrameType.XA_COMMIT ? of(type, branch, 0) : of(type, branch);
    }

    static Frames.Reply expectOk(Frames.Reply reply) throws XAException {
        if (!XaErrors.isOk(reply)) throw XaErrors.refused(reply);
        return reply;
    }

    static BranchId idOf(Xid xid) throws XAException {
        if (xid == null) throw XaErrors.of(XAException.XAER_INVAL, "the Xid is null");
        try {
            return new BranchId(xid.getFormatId(), xid.getGlobalTransactionId(), xid.getBranchQualifier());
        } catch (IllegalArgumentException e) {
            throw XaErrors.of(XAException.XAER_INVAL, e.getMessage(), e);
        }
    }
}
