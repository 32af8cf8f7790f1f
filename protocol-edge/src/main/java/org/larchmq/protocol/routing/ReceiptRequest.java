package org.larchmq.protocol.routing;

import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.Answer;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.ErrorCode;

/**
 * An outcome for a delivery that any session of the same user may hold. Between shards, big-endian:
 * <pre>
 * shard hash 4, holder 4, number 8, name of the action, invisibleMillis 8
 * </pre>
 */
@NullMarked
public record ReceiptRequest(ReceiptHandle handle, Action action, long invisibleMillis) {
    /** The answer if no session of the user holds the delivery. */
    public static final Answer.Refused STALE = new Answer.Refused(
            ErrorCode.CONSUMER_UNKNOWN,
            "the receipt handle has expired, so the message is delivered again; a handle ends with its invisible"
                    + " duration, or when the broker restarts or its leader changes");

    /** What happens to the delivery. */
    public enum Action {
        ACKNOWLEDGE,
        CHANGE_INVISIBLE_DURATION,
        DEAD_LETTER
    }

    public static ReceiptRequest acknowledge(ReceiptHandle handle) {
        return new ReceiptRequest(handle, Action.ACKNOWLEDGE, 0);
    }

    public static boolean isStale(Answer answer) {
        return answer instanceof Answer.Refused refused && refused.code() == STALE.code();
    }

    void encode(ByteWriter out) {
        out.putInt(handle.shardHash()).putInt(handle.holder()).putLong(handle.number());
        ProxyCodec.put(out, action).putLong(invisibleMillis);
    }

    public static ReceiptRequest decode(ByteReader in) {
        return new ReceiptRequest(
                new ReceiptHandle(in.getInt(), in.getInt(), in.getLong()),
                ProxyCodec.constant(in, Action.class),
                in.getLong());
    }
}
