package org.larchmq.broker;

import java.util.concurrent.TimeUnit;
import org.larchmq.broker.loop.ShardLoop;
import org.larchmq.cluster.member.Workplace;
import org.larchmq.store.io.Clock;

/**
 * Spares the founder of a shard the lease that every replica waits out after its start: the clock jumps to the first
 * election timeout. All later leases and timeouts take their real time.
 */
final class PromptElection implements Clock, ShardLoop {
    private final Workplace real;
    private volatile long skippedNanos;

    private PromptElection(Workplace real) {
        this.real = real;
    }

    static Workplace in(Workplace real) {
        PromptElection prompt = new PromptElection(real);
        return new Workplace(real.disk(), prompt, real.randomness(), prompt, real.flush(), real.files(), real.space());
    }

    @Override
    public long currentTimeMillis() {
        return real.clock().currentTimeMillis();
    }

    @Override
    public long nanoTime() {
        return real.clock().nanoTime() + skippedNanos;
    }

    @Override
    public void execute(Runnable task) {
        real.loop().execute(task);
    }

    @Override
    public void executeLater(Runnable task, long delayMillis) {
        if (skippedNanos == 0 && isQuorumTimer()) {
            skippedNanos = TimeUnit.MILLISECONDS.toNanos(delayMillis);
            execute(task);
        } else {
            real.loop().executeLater(task, delayMillis);
        }
    }

    /** All timers of a replica pass through the same wrapper, so only the caller identifies this one. */
    private static boolean isQuorumTimer() {
        return StackWalker.getInstance()
                .walk(calls -> calls.anyMatch(call -> call.getClassName().endsWith(".member.Life")
                        && call.getMethodName().equals("wake")));
    }
}
