package org.larchmq.jms.internal.transaction;

import jakarta.jms.JMSException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.NullMarked;
import org.larchmq.jms.internal.link.Link;
import org.larchmq.jms.internal.net.Transport;
import org.larchmq.message.CrossShardId;
import org.larchmq.message.CrossShardId.Part;
import org.larchmq.wire.CrossShardFrame;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A session's decided transactions whose sends one shard may not have committed, because it was lost. They are committed before the
 * session uses that shard again, so that later messages cannot overtake them. Thread-safe.
 */
@NullMarked
public final class PendingCommits {
    private static final Logger LOG = LoggerFactory.getLogger(PendingCommits.class);

    private final Link link;
    private final int timeoutMillis;
    private final List<CrossShardId> pending = new CopyOnWriteArrayList<>();

    public PendingCommits(Link link, int timeoutMillis) {
        this.link = link;
        this.timeoutMillis = timeoutMillis;
    }

    /** Waits for the shard as a send would. Returns false if it stays unreachable. */
    boolean commitSends(CrossShardId id) {
        pending.add(id);
        try {
            return link.repeat(on -> {
                commitOn(on);
                return true;
            });
        } catch (JMSException e) {
            LOG.warn(
                    "LMQ670 Transaction {} is committed, but its messages for shard '{}' become visible only when that shard is back: {}",
                    id.uuid(),
                    link.transport().shard(),
                    e.getMessage());
            return false;
        }
    }

    /** Must run on each new transport before the session sends. */
    public void commitOn(Transport on) throws JMSException {
        for (CrossShardId id : pending) {
            on.callOrThrow(
                    timeoutMillis,
                    (requestId, out) -> CrossShardFrame.encode(
                            requestId, CrossShardFrame.COMMIT, id, rest -> rest.putByte(Part.SENDS.code()), out));
            pending.remove(id);
        }
    }
}
