package org.larchmq.bench.rig;

import java.util.concurrent.atomic.AtomicInteger;

/** Counts the exceptions of senders that fail over. A kill of the broker excuses one for each sender. Any thread. */
final class SenderFailures {
    private final int excused;
    private final AtomicInteger failures = new AtomicInteger();

    SenderFailures(int excused) {
        this.excused = excused;
    }

    /** @throws RigException when there are more failures than are excused */
    void add(Exception failure) {
        if (failures.incrementAndGet() <= excused) return;
        throw new RigException(
                "more sends have failed than the " + excused + " that kills excuse: " + failure, failure);
    }
}
