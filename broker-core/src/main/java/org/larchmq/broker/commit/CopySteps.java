package org.larchmq.broker.commit;

import org.larchmq.broker.loop.ShardLoop;
import org.larchmq.store.log.CommitLog;

/**
 * Runs the steps of work that copies messages without a client asking for it, and has that work wait for the commitment of
 * the log after each portion. Every confirmation waits behind the copies before it, so a portion is twice what others have
 * appended during the last one: small beside light senders, and large enough to keep up with heavy ones (decision 47). Shard
 * thread only.
 */
public final class CopySteps {
    private static final long SMALLEST_PORTION_BYTES = 256 << 10;
    /** Twice what a few senders may put into one batch. */
    private static final long LARGEST_PORTION_BYTES = 8 << 20;

    private final ShardLoop loop;
    private final CommitLog log;
    private final CommitCycle cycle;
    private long portionBytes = LARGEST_PORTION_BYTES;
    private long portionFrom;
    private long appendedBytes;
    private boolean hurries;

    public CopySteps(ShardLoop loop, CommitLog log, CommitCycle cycle) {
        this.loop = loop;
        this.log = log;
        this.cycle = cycle;
        this.portionFrom = log.endOffset();
    }

    /** Has a step run after what the loop has at hand, unless the shard is ending by then. The step handles its own failures. */
    public void execute(Runnable step) {
        loop.execute(() -> runOrWait(step));
    }

    /** Says whether the next portions are to grow to the largest size, whatever senders lose by it. */
    public void hurry(boolean isWanted) {
        hurries = isWanted;
    }

    private void runOrWait(Runnable step) {
        if (cycle.isEnding()) return;
        if (appendedBytes >= portionBytes) {
            cycle.whenCommitted(null, () -> goOn(step)); // no client waits
            cycle.schedule();
            return;
        }
        long before = log.endOffset();
        step.run();
        appendedBytes += log.endOffset() - before;
        if (log.endOffset() > before) cycle.schedule(); // also after a step that a full disk has cut short
    }

    private void goOn(Runnable step) {
        if (appendedBytes >= portionBytes) beginPortion();
        execute(step);
    }

    /** A portion at most doubles: what others appended while there was nothing to copy says little about their pace. */
    private void beginPortion() {
        long othersBytes = log.endOffset() - portionFrom - appendedBytes;
        long wantedBytes = 2 * (othersBytes == 0 || hurries ? portionBytes : Math.min(portionBytes, othersBytes));
        portionBytes = Math.max(SMALLEST_PORTION_BYTES, Math.min(LARGEST_PORTION_BYTES, wantedBytes));
        portionFrom = log.endOffset();
        appendedBytes = 0;
    }
}
