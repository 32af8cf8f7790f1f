package org.larchmq.jms.internal.receive;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.ByteWriter;
import org.larchmq.wire.FrameType;

/**
 * Decides when an idle consumer sends ASK, which makes the broker recall messages that competing consumers have only
 * prefetched. Guarded by the inbox's lock.
 */
@NullMarked
final class IdleState {
    static final long NEVER = Long.MAX_VALUE;

    /** Idle time before an ASK. After a shorter pause the next message is usually on its way. */
    static final long ASK_AFTER_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** A consumer with only shorter pauses still asks this often, or steady traffic would hide a stuck competitor. */
    private static final long ASK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long NOT_SET = Long.MIN_VALUE;

    private long idleSinceNanos = NOT_SET;
    private long lastAskNanos = NOT_SET;
    private boolean hasAsked;

    /** Records that the consumer is idle. Returns when to ask, or {@link #NEVER} while an earlier ASK is in effect. */
    long askAtNanos(long nowNanos) {
        if (hasAsked) return NEVER;
        if (idleSinceNanos == NOT_SET) idleSinceNanos = nowNanos;
        if (lastAskNanos == NOT_SET) lastAskNanos = nowNanos;
        return nowNanos - lastAskNanos >= ASK_INTERVAL_NANOS ? nowNanos : idleSinceNanos + ASK_AFTER_NANOS;
    }

    void asked(long nowNanos) {
        hasAsked = true;
        lastAskNanos = nowNanos;
    }

    boolean hasAsked() {
        return hasAsked;
    }

    /** Starts over. The broker forgets an ASK when it delivers, revokes the credit or loses the connection. */
    void reset() {
        hasAsked = false;
        idleSinceNanos = NOT_SET;
    }

    static void encodeAsk(int consumerId, ByteWriter out) {
        int mark = FrameType.ASK.begin(out);
        out.putInt(consumerId);
        FrameType.end(out, mark);
    }
}
