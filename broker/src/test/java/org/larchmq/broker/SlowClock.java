package org.larchmq.broker;

import org.larchmq.cluster.member.Workplace;
import org.larchmq.store.io.Clock;

/** Lets a replica's monotonic time pass at a tenth of its speed, so that its leases outlast a pause of a busy machine. */
record SlowClock(Clock real) implements Clock {
    private static final int SLOWDOWN = 10;

    static Workplace in(Workplace real) {
        return new Workplace(
                real.disk(),
                new SlowClock(real.clock()),
                real.randomness(),
                real.loop(),
                real.flush(),
                real.files(),
                real.space());
    }

    @Override
    public long currentTimeMillis() {
        return real.currentTimeMillis();
    }

    @Override
    public long nanoTime() {
        return real.nanoTime() / SLOWDOWN;
    }
}
