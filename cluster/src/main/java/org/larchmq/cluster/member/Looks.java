package org.larchmq.cluster.member;

import java.util.function.BooleanSupplier;
import org.larchmq.broker.loop.ShardLoop;

/** Times a member's regular work: five looks a second while something is to be done, and one otherwise. On the shard's loop. */
final class Looks {
    static final long LOOK_MILLIS = 200, LOOKS_PER_SECOND = 5;

    private final ShardLoop loop;
    private final Runnable eachSecond;
    private final Runnable look;
    private final BooleanSupplier isCalm;
    private long count;
    private boolean isStopped;

    /** @param isCalm whether one look a second is enough; asked five times a second, so it has to be cheap */
    Looks(ShardLoop loop, Runnable eachSecond, Runnable look, BooleanSupplier isCalm) {
        this.loop = loop;
        this.eachSecond = eachSecond;
        this.look = look;
        this.isCalm = isCalm;
    }

    /** Looks now, and again and again until {@link #stop}. */
    void run() {
        if (isStopped) return;
        loop.executeLater(this::run, LOOK_MILLIS);
        boolean isNewSecond = count++ % LOOKS_PER_SECOND == 0;
        if (isNewSecond) eachSecond.run();
        if (isNewSecond || !isCalm.getAsBoolean()) look.run();
    }

    void stop() {
        isStopped = true;
    }
}
