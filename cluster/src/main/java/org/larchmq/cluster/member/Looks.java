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
    /** The place of the next look within its second. */
    private long turn;

    private long newestTimer;
    private boolean isResting;
    private boolean isStopped;

    /** @param isCalm whether one look a second is enough; asked after each look */
    Looks(ShardLoop loop, Runnable eachSecond, Runnable look, BooleanSupplier isCalm) {
        this.loop = loop;
        this.eachSecond = eachSecond;
        this.look = look;
        this.isCalm = isCalm;
    }

    /** Looks now, and again and again until {@link #stop}. */
    void run() {
        if (isStopped) return;
        isResting = false;
        if (turn == 0) eachSecond.run();
        look.run();
        isResting = isCalm.getAsBoolean();
        long turns = isResting ? LOOKS_PER_SECOND - turn : 1;
        turn = (turn + turns) % LOOKS_PER_SECOND;
        runAfter(turns * LOOK_MILLIS);
    }

    /** Cuts a rest short, since something has happened that may have ended the calm. */
    void hasten() {
        if (!isResting) return;
        isResting = false;
        runAfter(LOOK_MILLIS);
    }

    private void runAfter(long millis) {
        long timer = ++newestTimer; // the loop cannot cancel a timer
        loop.executeLater(
                () -> {
                    if (timer == newestTimer) run();
                },
                millis);
    }

    void stop() {
        isStopped = true;
    }
}
