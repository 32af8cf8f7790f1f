package org.larchmq.broker.commit;

import org.larchmq.broker.loop.ShardLoop;
import org.larchmq.store.log.CommitLog;

/**
 * Runs the steps of work that copies messages without a client asking for it, and has that work wait for the commitment of
 * the log after a few megabytes. Otherwise it would run ahead of a slow disk or a slow majority without a limit, and every
 * confirmation would wait behind its copies. Shard thread only.
 */
public final class CopySteps {
    /** Twice what a few senders may put into one batch, so that the work keeps up with them. */
    private static final long BYTES_PER_COMMITMENT = 8 << 20;

    private final ShardLoop loop;
    private final CommitLog log;
    private final CommitCycle cycle;
    private long appendedBytes;

    public CopySteps(ShardLoop loop, CommitLog log, CommitCycle cycle) {
        this.loop = loop;
        this.log = log;
        this.cycle = cycle;
    }

    /** Has a step run after what the loop has at hand, unless the shard is ending by then. The step handles its own failures. */
    public void execute(Runnable step) {
        loop.execute(() -> runOrWait(step));
    }

    private void runOrWait(Runnable step) {
        if (cycle.isEnding()) return;
        if (appendedBytes >= BYTES_PER_COMMITMENT) {
            appendedBytes = 0;
            cycle.whenCommitted(null, () -> execute(step)); // no client waits
            cycle.schedule();
            return;
        }
        long before = log.endOffset();
        step.run();
        appendedBytes += log.endOffset() - before;
    }
}
