package org.larchmq.broker.door;

import org.larchmq.broker.commit.CommitCycle;
import org.larchmq.broker.session.Client;

/**
 * What one session has of the batch that is not committed. One that adds more than a little to a batch that is large
 * already is held until it is committed, whatever its client keeps to: all others wait for the same flush. Shard thread only.
 */
final class BatchShare {
    /** The share that every session may have of a batch, however large it is. */
    private static final long SMALL_SHARE_BYTES = 64 << 10;

    private final Client client;
    private final CommitCycle cycle;
    private final BatchLimit limit;
    private long bytes;
    private long batch = -1;
    private boolean isHeld;

    BatchShare(Client client, CommitCycle cycle, BatchLimit limit) {
        this.limit = limit;
        this.client = client;
        this.cycle = cycle;
    }

    /** A request of the session has made the log longer. */
    void add(long more) {
        if (batch != cycle.batches()) {
            limit.writes(cycle.batches(), batch);
            batch = cycle.batches();
            bytes = 0;
        }
        bytes += more;
        if (bytes <= SMALL_SHARE_BYTES || cycle.bytesOfNextBatch() <= limit.bytes()) return;
        if (isHeld || client.hasEnded()) return;
        isHeld = true;
        client.output().hold();
        cycle.goOnWhenCommitted(client.output(), this::goOn);
    }

    private void goOn() {
        isHeld = false;
        if (!client.hasEnded()) client.output().goOn();
    }
}
