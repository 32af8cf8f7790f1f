package org.larchmq.jms.internal.transaction;

import javax.transaction.xa.XAException;
import org.larchmq.message.ErrorCode;
import org.larchmq.wire.Frames;
import org.larchmq.wire.XaFrames;

/** Turns the broker's answer, or its lack, into the exceptions of the XA interface. */
final class XaErrors {
    private XaErrors() {}

    static XAException of(int code, String text, Throwable cause) {
        XAException exception = new XAException(text);
        exception.errorCode = code;
        if (cause != null) exception.initCause(cause);
        return exception;
    }

    static XAException of(int code, String text) {
        return of(code, text, null);
    }

    /** For a request whose answer was lost, so that it may or may not have been carried out. */
    static XAException lost(Exception cause) {
        return of(XAException.XAER_RMFAIL, cause.getMessage(), cause);
    }

    static XAException onShard(String shard, XAException failure) {
        return of(failure.errorCode, "shard '" + shard + "': " + failure.getMessage(), failure);
    }

    /** Returns a failure as the reason of a rollback. */
    static XAException asRollback(XAException failure) {

        int other =
                failure.errorCode == XAException.XAER_RMFAIL ? XAException.XA_RBCOMMFAIL : XAException.XA_RBROLLBACK;
        return of(isRollback(failure) ? failure.errorCode : other, failure.getMessage(), failure);
    }

    static XAException refused(Frames.Reply reply) {
        return of(code(reply), reply.code().text() + ": " + reply.text());
    }

    /** For a branch of which a part was refused, so that nothing of it may be committed. */
    static XAException rolledBack(Frames.Reply refusal) {
        if (refusal.code() == ErrorCode.XA_ROLLED_BACK) return refused(refusal);
        return of(
                XAException.XA_RBROLLBACK,
                "the branch is rolled back, because the broker has refused work for it: "
                        + refusal.code().text() + ": " + refusal.text());
    }

    private static int code(Frames.Reply reply) {
        return switch (reply.code()) {
            case XA_UNKNOWN -> XAException.XAER_NOTA;
            case XA_DUPLICATE -> XAException.XAER_DUPID;
            case XA_PROTOCOL, ILLEGAL_STATE -> XAException.XAER_PROTO;
            case XA_ROLLED_BACK ->
                reply.value() == XaFrames.TIMED_OUT ? XAException.XA_RBTIMEOUT : XAException.XA_RBROLLBACK;
            case XA_HEURISTIC -> reply.value() == XaFrames.COMMITTED ? XAException.XA_HEURCOM : XAException.XA_HEURRB;
            case STOPPING -> XAException.XAER_RMFAIL;
            default -> XAException.XAER_RMERR;
        };
    }

    static boolean isOk(Frames.Reply reply) {
        return reply.code() == ErrorCode.OK;
    }

    static boolean isRollback(XAException failure) {
        return failure.errorCode >= XAException.XA_RBBASE && failure.errorCode <= XAException.XA_RBEND;
    }
}
