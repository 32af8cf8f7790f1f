package org.larchmq.cluster.member;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends a broker's part in the quorum when it is told to stop. A takeover is finished first: an epoch that has begun must end in
 * order too, or the non-persistent messages that the last leader has handed over are lost. On the shard's loop.
 */
final class Leaving {
    private static final Logger LOG = LoggerFactory.getLogger(MemberLog.NAME);
    private static final long LONGEST_NANOS = 5_000_000_000L, LOOK_MILLIS = 1;
    /**
     * How long a broker stays after it has handed over. It sends late clients on, and neither its going nor the start that
     * follows takes a processor from the takeover, for which all clients wait.
     */
    private static final long LINGER_MILLIS = 500;

    private final Workplace place;
    private final Life life;
    private final Supplier<Departure> handOver;
    private final CompletableFuture<Boolean> left;

    /**
     * @param life     null while the store has not been opened
     * @param handOver begins the departure of a leader that serves
     * @param left     is told whether everything was kept
     */
    Leaving(Workplace place, Life life, Supplier<Departure> handOver, CompletableFuture<Boolean> left) {
        this.place = place;
        this.life = life;
        this.handOver = handOver;
        this.left = left;
    }

    void begin() {
        if (life == null || life.isOver()) left.complete(true);
        else afterTakeover(place.clock().nanoTime() + LONGEST_NANOS);
    }

    private void afterTakeover(long untilNanos) {
        boolean takesOver = !life.isOver() && life.quorum().isLeader() && life.shard() == null;
        if (takesOver && place.clock().nanoTime() - untilNanos < 0) {
            place.loop().executeLater(() -> afterTakeover(untilNanos), LOOK_MILLIS);
        } else if (!life.isOver() && life.shard() != null) {
            Departure departure = handOver.get();
            long lingerMillis = departure.hasSuccessor() ? LINGER_MILLIS : 0;
            departure.left().thenAccept(kept -> place.loop().executeLater(() -> left.complete(kept), lingerMillis));
        } else {
            endWithoutShard();
        }
    }

    private void endWithoutShard() {
        boolean isLoss = life.leadsWithNonPersistent();
        if (isLoss) {
            LOG.error("LMQ504 Shutting down before a majority has confirmed this broker as the new leader:"
                    + " non-persistent messages from the previous leader may be lost. Remedy: stop the brokers"
                    + " of a cluster one at a time, and let consumers drain such messages first");
        }
        left.complete(!isLoss);
        life.end(); // it must not be elected any more
    }
}
