package org.larchmq.broker.loop;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.larchmq.store.io.Clock;

/** Limits one kind of warning to once a minute for each subject, and to a few subjects a minute. Shard thread only. */
@NullMarked
public final class WarningPace {
    private static final long PERIOD_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int MAX_SUBJECTS = 20;

    private final Clock clock;
    private final Set<String> warned = new HashSet<>();
    private long periodStartNanos;

    public WarningPace(Clock clock) {
        this.clock = clock;
    }

    /** Returns whether to log the warning now, and counts it if so. */
    public boolean permits(String subject) {
        long now = clock.nanoTime();
        if (warned.isEmpty() || now - periodStartNanos >= PERIOD_NANOS) {
            warned.clear();
            periodStartNanos = now;
        }
        return warned.size() < MAX_SUBJECTS && warned.add(subject);
    }
}
